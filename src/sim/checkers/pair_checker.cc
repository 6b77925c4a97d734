#include "sim/checkers/pair_checker.h"

#include "redis/resp_parser.h"
#include "redis/text.h"

namespace meridian::sim {
namespace {

constexpr std::int64_t kSecondsOfAYear = std::int64_t{365} * 24 * 3600;
constexpr Capability kCommuting = Capability::kCommutingUpdates;

// A side that shortens a TTL has a setup of one row, because it must have seen what it shortens.
constexpr ConcurrentPair kConcurrentPairs[] = {
    {"SET $k a EX $5y", "DEL $k", "EXPIRE $k $7y", "none"},
    {"SET $k a EX $5y", "DEL $k", "PERSIST $k", "none"},
    {"INCR $k", "DEL $k", "EXPIRE $k $7y", "none"},
    {"SADD $k a b c d, EXPIRE $k $5y", "DEL $k", "EXPIRE $k $7y", "none"},
    {"SADD $k a b c d, EXPIRE $k $5y", "DEL $k", "SADD $k e", "set e, 5y"},
    {"HSET $k a 1, EXPIRE $k $5y", "DEL $k", "HSET $k b 2", "hash b 2, 5y"},
    {"HSET $k a 1, EXPIRE $k $5y", "HDEL $k a", "HSET $k b 2", "hash b 2, 5y"},
    {"INCRBY $k 12, EXPIRE $k $5y", "INCR $k", "DEL $k", "string 1, 5y"},
    {"HSET $k a 1 b 2 c 3, HINCRBY $k n 12", "HINCRBY $k n 1", "DEL $k", "hash n 1, no TTL"},
    {"SET $k 10 EX $5y", "SET $k 20 EX $3y", "INCR $k", "string 21, 5y"},
    {"SET $k a", "EXPIRE $k $3y", "SET $k b", "string b, no TTL"},
    {"HSET $k a 1", "EXPIRE $k $3y", "DEL $k, HSET $k b 2", "hash b 2, no TTL"},
    {"INCR $k", "EXPIRE $k $3y", "DEL $k, INCRBY $k 7", "string 7, no TTL"},
    {"SET $k a EX $5y", "EXPIRE $k $2y", "EXPIRE $k $3y", "string a, 3y"},
    {"SET $k a EX $5y", "PERSIST $k", "EXPIRE $k $3y", "string a, no TTL"},
    {"SADD $k a", "EXPIRE $k $7y", "EXPIRE $k $3y", "set a, 7y"},
    {"SADD $k a", "EXPIRE $k $3y", "SADD $k b", "set a b, 3y"},
    {"SET $k 100", "EXPIRE $k $3y", "DECRBY $k 30", "string 70, 3y"},
    {"SET $k 100 EX $5y", "DECRBY $k 30", "EXPIRE $k $3y", "string 70, 3y"},
    {"ZADD $k 1 a 2 b", "ZREM $k a", "ZADD $k 3 a", "zset b 2 a 3, no TTL"},
    {"ZADD $k 10 a 12 b", "ZINCRBY $k 2.5 a", "ZINCRBY $k 0.25 a", "zset b 12 a 12.75, no TTL"},
    {"ZADD $k 10 a, ZINCRBY $k 1 a", "ZADD $k 20 a", "ZINCRBY $k 2 a", "zset a 22, no TTL"},
    {"ZADD $k 1 a 2 b 3 c, ZINCRBY $k 1.5 n", "ZINCRBY $k 0.5 n", "DEL $k", "zset n 0.5, no TTL"},
    {"ZADD $k 1 a", "EXPIRE $k $3y", "ZINCRBY $k 2 b", "zset a 1 b 2, 3y"},
    {"SET $k 10.50", "INCRBYFLOAT $k 0.25", "INCRBYFLOAT $k -2", "string 8.75, no TTL", kCommuting},
    {"SET $k 10", "INCRBYFLOAT $k 0.5", "INCR $k", "string 11.5, no TTL", kCommuting},
    {"INCRBYFLOAT $k 7.5", "INCRBYFLOAT $k 0.25", "DEL $k", "string 0.25, no TTL", kCommuting},
    {"SET $k 1.5", "INCRBYFLOAT $k 0.25", "SET $k 20.5", "string 20.75, no TTL", kCommuting},
    {"SET $k 1.5", "INCRBYFLOAT $k 1", "EXPIRE $k $3y", "string 2.5, 3y", kCommuting},
    {"HSET $k a 1", "HINCRBYFLOAT $k a 0.5", "HINCRBYFLOAT $k a 0.25", "hash a 1.75, no TTL",
     kCommuting},
    {"HSETEX $k EX $5y FIELDS 1 a 1", "HINCRBY $k a 2", "HINCRBY $k a 4", "hash a 7, no TTL",
     kCommuting},
    {"HINCRBY $k a 1", "HINCRBY $k a 2, HEXPIRE $k $3y FIELDS 1 a",
     "HINCRBY $k a 4, HEXPIRE $k $3y FIELDS 1 a", "hash a 7, no TTL", kCommuting},
    {"HSET $k a old", "HSET $k a new", "HEXPIRE $k $3y FIELDS 1 a", "hash a new, no TTL",
     kCommuting},
    {"HSETEX $k EX $5y FIELDS 1 a old", "HDEL $k a", "HPERSIST $k FIELDS 1 a", "none", kCommuting},
    {"HINCRBY $k a 5", "HDEL $k a", "HGETEX $k EX $3y FIELDS 1 a", "none", kCommuting},
    {"ZADD $k 1 a", "ZADD $k GT 900 a", "ZADD $k GT 5 a", "zset a 900, no TTL", kCommuting},
    {"ZADD $k 1 a", "ZADD $k LT 5 b", "ZADD $k LT 900 b", "zset a 1 b 5, no TTL", kCommuting},
};

std::string TextIn(ByteView reply) {
  const std::size_t begin = reply[0] == '$' ? reply.find('\n') + 1 : 1;
  return std::string(reply.substr(begin, reply.size() - 2 - begin));
}

}  // namespace

std::span<const ConcurrentPair> ConcurrentPairs() {
  return kConcurrentPairs;
}

std::vector<RedisWords> CommandsOf(ByteView text, const Bytes& key) {
  std::vector<RedisWords> commands;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find(',', begin), text.size());
    commands.push_back(redis::SplitWords(text.substr(begin, end - begin)).value());
    begin = end + 1;
    for (Bytes& word : commands.back()) {
      if (word == "$k") {
        word = key;
      } else if (word.starts_with('$')) {
        word = std::to_string((word[1] - '0') * kSecondsOfAYear);
      }
    }
  }
  return commands;
}

std::string DescribeKey(std::span<const Bytes> replies) {
  std::string text = TextIn(replies[0]);
  if (text == "none") return text;
  if (text == "string") {
    text += ' ' + TextIn(replies[1]);
  } else {
    for (const Bytes& one : ElementsOfReply(replies[text == "hash" ? 2 : text == "set" ? 3 : 5]))
      text += ' ' + TextIn(one);
  }
  const std::int64_t ttl = redis::IntegerIn(TextIn(replies[4])).value();
  if (ttl < 0) return text + ", no TTL";
  return text + ", " + std::to_string((ttl + kSecondsOfAYear / 2) / kSecondsOfAYear) + 'y';
}

void CheckPair(const PairRace& race, const std::string& outcome, Violations& violations) {
  const ConcurrentPair& pair = *race.pair;
  if (!race.WasConcurrent() || outcome == pair.outcome) return;
  violations.Add("wrong pair: after " + Bytes(pair.setup) + ", " + Bytes(pair.first) + " beside " +
                 Bytes(pair.second) + " has left " + race.key + " as " + outcome + ", and not as " +
                 Bytes(pair.outcome));
}

}  // namespace meridian::sim
