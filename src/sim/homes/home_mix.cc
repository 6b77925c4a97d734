#include "sim/homes/home_mix.h"

#include <algorithm>
#include <span>
#include <string>

#include "redis/resp_parser.h"
#include "sim/checkers/redis_rest_checker.h"

namespace meridian::sim {
namespace {

// A word that begins with a colon is a key of the group, and HomeMix::ExpandWord fills in the $
// words. Commands with a comma between them are a transaction.
struct HomePattern {
  std::uint64_t weight;
  ByteView text;
  std::size_t times = 1;  // It is repeated so often within a transaction.
};

// Only pops that can be put back take elements out, so that each can be accounted for.
constexpr HomePattern kQueuePatterns[] = {
    {5, "RPUSH :q $element"},
    {1, "LPUSH :q $element"},
    {1, "RPUSH :q $element $element $element"},
    {1, "RPUSH :r $element , ZADD :z $score $element"},
    {3, "LPOP :q"},
    {2, "RPOP :r"},
    {1, "LPOP :q 2"},
    {4, "BLPOP :q :r $wait"},
    {1, "BRPOP :r $wait"},
    {1, "LMOVE :q :r LEFT LEFT"},
    {1, "BLMOVE :q :r LEFT RIGHT $wait"},
    {1, "LLEN :q"},
    {1, "LRANGE :q 0 -1 , LRANGE :r 0 -1"},
    {3, "ZADD :z $score $element"},
    {2, "ZPOPMIN :z"},
    {2, "BZPOPMIN :z $wait"},
    {3, "XADD :s * field $entry"},
    {2, "XREADGROUP GROUP all one COUNT 1 STREAMS :s >"},
    {1, "XREADGROUP GROUP all two COUNT 1 BLOCK 1500 STREAMS :s >"},
    {1, "XLEN :s"},
};

constexpr HomePattern kBulkPatterns[] = {
    {4, "RPUSH :q $large", 8},
    {4, "ZADD :z 0 $large", 8},
    {3, "SADD :m $large", 6},
    {3, "HSET :h $large $score", 6},
    {1, "LTRIM :q 9 -1"},
    {1, "LTRIM :q 0 2"},
    {1, "ZPOPMIN :z", 6},
    {1, "LPOP :q", 6},
    {1, "DEL :q"},
    {1, "DEL :z"},
    {1, "DEL :m , DEL :h"},
    {1, "PEXPIRE :z $ttl"},
    {1, "PEXPIRE :m $ttl"},
    {1, "FLUSHDB"},
    {2, "LLEN :q , SCARD :m"},
    {2, "LRANGE :q 3 8"},
    {1, "ZRANGE :z 0 -1 WITHSCORES"},
};

const HomePattern& DrawHomePattern(std::span<const HomePattern> patterns, Random& random) {
  std::uint64_t all = 0;
  for (const HomePattern& pattern : patterns) all += pattern.weight;
  std::uint64_t left = random.Below(all);
  const HomePattern* pattern = patterns.data();
  for (; left >= pattern->weight; ++pattern) left -= pattern->weight;
  return *pattern;
}

// "{g1}a" becomes "g1:a".
Bytes WithoutHashTag(Bytes word) {
  if (!word.starts_with('{')) return word;
  std::ranges::replace(word, '}', ':');
  return word.substr(1);
}

}  // namespace

void HomeMix::Draw(HomeOp& op) {
  if (op.topic == HomeTopic::kValues) return DrawOnValues(op);
  if (op.topic == HomeTopic::kCounter) return Expand("INCR :n", op);
  if (op.topic == HomeTopic::kMessages) {
    op.commands = {{"PUBLISH", Bytes(kHomeChannel), std::to_string(op.id)}};
    op.is_transaction = random_.OneIn(4);
    return;
  }
  using Patterns = std::span<const HomePattern>;
  const HomePattern& pattern = DrawHomePattern(
      op.topic == HomeTopic::kQueues ? Patterns(kQueuePatterns) : Patterns(kBulkPatterns), random_);
  if (pattern.text.ends_with("$ttl") && !gives_short_ttls_) return Draw(op);
  for (std::size_t i = 0; i < pattern.times; ++i) Expand(pattern.text, op);
}

void HomeMix::DrawOnValues(HomeOp& op) {
  op.is_transaction = op.watch || random_.OneIn(4);
  op.commands.resize(op.is_transaction ? random_.Between(2, 3) : 1);
  for (RedisWords& words : op.commands) {
    words = gives_short_ttls_ ? values_.DrawWithShortTtls(op.tag) : values_.Draw(op.tag);
    for (Bytes& word : words) word = WithoutHashTag(std::move(word));
    // By itself it could be put back, into a key that has another type by then.
    op.is_transaction |= words[0] == "ZPOPMIN";
  }
}

void HomeMix::DrawWatch(HomeOp& op) {
  Expand(random_.OneIn(2) ? "WATCH :a" : "WATCH :b", op);
}

void HomeMix::Feed(const Bytes& queue, HomeOp& op) {
  Expand(queue.ends_with(":z") ? "ZADD " + queue + " 0 $element" : "RPUSH " + queue + " $element",
         op);
}

void HomeMix::Open(HomeOp& op) {
  op.commands = {{"XGROUP", "CREATE", op.tag + ":s", "all", "0", "MKSTREAM"}};
}

void HomeMix::ReadAll(HomeOp& op) {
  op.is_transaction = op.is_final = true;
  const Bytes& tag = op.tag;
  if (op.topic == HomeTopic::kCounter) {
    op.commands = {{"GET", tag + ":n"}};
  } else if (op.topic == HomeTopic::kValues) {
    op.commands = ReadsOfKey(tag + ":a");
    for (RedisWords& read : ReadsOfKey(tag + ":b")) op.commands.push_back(std::move(read));
  } else {
    op.commands = {{"LRANGE", tag + ":q", "0", "-1"},
                   {"LRANGE", tag + ":r", "0", "-1"},
                   {"ZRANGE", tag + ":z", "0", "-1", "WITHSCORES"},
                   {"XRANGE", tag + ":s", "-", "+"},
                   {"SMEMBERS", tag + ":m"},
                   {"HGETALL", tag + ":h"}};
  }
}

void HomeMix::Expand(ByteView pattern, HomeOp& op) {
  op.commands.emplace_back();
  const RedisWords words = redis::SplitWords(pattern).value();
  for (const Bytes& word : words) {
    word == "," ? void(op.commands.emplace_back())
                : op.commands.back().push_back(ExpandWord(word, op));
  }
  op.is_transaction = op.commands.size() > 1;
}

Bytes HomeMix::ExpandWord(const Bytes& word, const HomeOp& op) {
  if (word.starts_with(':')) return op.tag + word;
  if (word == "$element") return (random_.OneIn(4) ? "~e" : "e") + std::to_string(++last_name_);
  if (word == "$entry") return (random_.OneIn(4) ? "~x" : "x") + std::to_string(++last_name_);
  if (word == "$large") return "~b" + std::to_string(++last_name_);
  if (word == "$score") return std::to_string(random_.Below(5));
  if (word == "$ttl") return std::to_string(last_ttl_ms_ += random_.Between(1, 200));
  if (word == "$wait") return random_.Pick(std::vector<Bytes>{"0", "0.05", "0.4", "1.2", "2.5"});
  return word;
}

}  // namespace meridian::sim
