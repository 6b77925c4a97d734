#include "sim/redis_mix.h"

#include <array>
#include <span>
#include <string>
#include <vector>

#include "redis/resp_parser.h"
#include "sim/checkers/redis_history.h"
#include "sim/checkers/redis_model.h"

namespace meridian::sim {
namespace {

// A pattern that is listed twice is drawn twice as often. RedisMix::Expand fills in the $ words.
constexpr ByteView kTextPatterns[] = {"GET $key",           "GET $key",
                                      "GET $key",           "SET $key $text",
                                      "SET $key $text NX",  "SET $key $text XX",
                                      "SET $key $text GET", "SET $key $text EX $ttl",
                                      "APPEND $key $text",  "APPEND $key $text",
                                      "GETDEL $key",        "EVAL $script 2 $key $other $text",
                                      "SETBIT $key 7 1"};
constexpr ByteView kNumberPatterns[] = {"GET $key",         "GET $key",
                                        "INCR $key",        "INCR $key",
                                        "INCRBY $key -1",   "INCRBY $key $number",
                                        "SET $key $number", "EVAL $script 2 $key $other $number"};
constexpr ByteView kHashPatterns[] = {"HGETALL $key",
                                      "HGETALL $key",
                                      "HGET $key $name",
                                      "HSET $key $name $text",
                                      "HSET $key $name $number",
                                      "HINCRBY $key $name $number",
                                      "HINCRBY $key $name 1",
                                      "HDEL $key $name",
                                      "HEXPIRE $key $ttl FIELDS 1 $name",
                                      "HPERSIST $key FIELDS 1 $name"};
constexpr ByteView kSetPatterns[] = {"SMEMBERS $key",   "SCARD $key",      "SADD $key $name",
                                     "SADD $key $name", "SADD $key $text", "SREM $key $name"};
constexpr ByteView kSortedSetPatterns[] = {"ZRANGE $key 0 -1 WITHSCORES",
                                           "ZRANGE $key 1 -1 WITHSCORES",
                                           "ZRANK $key $name",
                                           "ZSCORE $key $name",
                                           "ZADD $key $number $name",
                                           "ZADD $key $number $text",
                                           "ZADD $key 0 $text",
                                           "ZINCRBY $key $number $name",
                                           "ZINCRBY $key -1 $name",
                                           "ZREM $key $name",
                                           "ZPOPMIN $key",
                                           "GEOADD $key 13.361389 38.115556 $name"};
constexpr ByteView kAnyTypePatterns[] = {"DEL $key",         "DEL $key",    "EXISTS $key",
                                         "TYPE $key",        "TTL $key",    "EXPIRE $key $ttl",
                                         "EXPIRE $key $ttl", "PERSIST $key"};

constexpr std::array<std::span<const ByteView>, 5> kPatternFamilies{
    kTextPatterns, kNumberPatterns, kHashPatterns, kSetPatterns, kSortedSetPatterns};

constexpr std::uint64_t kFiveYearsInSeconds = std::uint64_t{5} * 365 * 24 * 3600;

}  // namespace

RedisMix::RedisMix(Random random) : random_(random) {}

RedisWords RedisMix::Draw(const Bytes& tag) {
  std::vector<Bytes> keys = KeysOfTag(tag);
  random_.Shuffle(keys);
  RedisWords words = redis::SplitWords(DrawPattern(keys[0])).value();
  for (Bytes& word : words) word = Expand(word, keys[0], keys[1]);
  if (words[0] == "DEL" || words[0] == "GETDEL") families_.erase(keys[0]);
  return words;
}

RedisWords RedisMix::DrawWithShortTtls(const Bytes& tag) {
  RedisWords words = Draw(tag);
  if (words[0] == "EVAL" || !random_.OneIn(5)) return words;
  std::uint64_t ttl_ms = random_.Between(2, random_.OneIn(2) ? 50 : 1000);
  while (!short_ttls_.emplace(words[1], ttl_ms).second) ++ttl_ms;
  if (words[0] == "SET") return {"SET", words[1], words[2], "PX", std::to_string(ttl_ms)};
  return {"PEXPIRE", words[1], std::to_string(ttl_ms)};
}

ByteView RedisMix::DrawPattern(const Bytes& key) {
  const std::size_t any = random_.Below(kPatternFamilies.size());
  const std::size_t own = families_.try_emplace(key, any).first->second;
  std::span<const ByteView> patterns = kPatternFamilies.at(random_.OneIn(10) ? any : own);
  if (random_.OneIn(4)) patterns = kAnyTypePatterns;
  return patterns[random_.Below(patterns.size())];
}

Bytes RedisMix::Expand(const Bytes& word, const Bytes& key, const Bytes& other_key) {
  if (word == "$key") return key;
  if (word == "$other") return other_key;
  if (word == "$text") return 'r' + std::to_string(++last_value_);
  if (word == "$number") return std::to_string(++last_value_ * 100);
  if (word == "$name") return random_.OneIn(2) ? "m" : "n";
  if (word == "$ttl") return std::to_string(kFiveYearsInSeconds);
  if (word == "$script") return Bytes(kShiftScript);
  return word;
}

}  // namespace meridian::sim
