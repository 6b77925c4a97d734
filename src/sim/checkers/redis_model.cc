#include "sim/checkers/redis_model.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <optional>
#include <utility>

#include "base/check.h"
#include "redis/text.h"

namespace meridian::sim {
namespace {

using ValueType = RedisValue::Type;

constexpr ByteView kWrongTypeReply =
    "-WRONGTYPE Operation against a key holding the wrong kind of value\r\n";
constexpr ByteView kNoIntegerReply = "-ERR value is not an integer or out of range\r\n";
constexpr ByteView kNoIntegerFieldReply = "-ERR hash value is not an integer\r\n";
constexpr ByteView kNullReply = "$-1\r\n";
constexpr std::array<ByteView, 5> kValueTypeNames{"none", "string", "hash", "set", "zset"};

Bytes IntegerReply(std::int64_t number) {
  return ':' + std::to_string(number) + "\r\n";
}
Bytes FlagReply(bool flag) {
  return IntegerReply(flag ? 1 : 0);
}
Bytes TextReply(const Bytes& text) {
  return '$' + std::to_string(text.size()) + "\r\n" + text + "\r\n";
}
Bytes TypeNameOf(const RedisValue& value) {
  return Bytes(kValueTypeNames.at(static_cast<std::size_t>(value.type)));
}

Bytes ModelGet(const RedisWords&, RedisValue& value) {
  return value.type == ValueType::kNone ? Bytes(kNullReply) : TextReply(value.text);
}

Bytes ModelSet(const RedisWords& words, RedisValue& value) {
  const auto has = [&](ByteView option) {
    return std::find(words.begin() + 3, words.end(), option) != words.end();
  };
  const bool exists = value.type != ValueType::kNone;
  if (has("GET") && exists && value.type != ValueType::kString) return Bytes(kWrongTypeReply);
  const bool is_met = !has(exists ? "NX" : "XX");
  Bytes reply = has("GET") ? ModelGet(words, value) : Bytes(is_met ? "+OK\r\n" : kNullReply);
  if (!is_met) return reply;
  value = {.type = ValueType::kString,
           .text = words[2],
           .has_ttl = has("EX") || has("PX"),
           .short_ttl_ms = ShortTtlOf(words)};
  return reply;
}

Bytes ModelGetDel(const RedisWords& words, RedisValue& value) {
  Bytes reply = ModelGet(words, value);
  value = {};
  return reply;
}

// Returns nothing if the text is no integer. The workload's numbers are too small to overflow.
std::optional<std::int64_t> AddToText(Bytes& text, ByteView amount) {
  const std::optional<std::int64_t> before = redis::IntegerIn(text);
  if (!before) return std::nullopt;
  const std::int64_t sum = *before + redis::IntegerIn(amount).value();
  text = std::to_string(sum);
  return sum;
}

Bytes ModelIncr(const RedisWords& words, RedisValue& value) {
  if (value.type == ValueType::kNone) value = {.type = ValueType::kString, .text = "0"};
  const auto sum = AddToText(value.text, words.size() > 2 ? words[2] : "1");
  return sum ? IntegerReply(*sum) : Bytes(kNoIntegerReply);
}

Bytes ModelAppend(const RedisWords& words, RedisValue& value) {
  value.type = ValueType::kString;
  value.text += words[2];
  return IntegerReply(std::ssize(value.text));
}

// The words are SETBIT, the key, an offset within the first byte, and the bit.
Bytes ModelSetBit(const RedisWords& words, RedisValue& value) {
  if (value.type == ValueType::kNone) value = {.type = ValueType::kString, .text = Bytes(1, '\0')};
  const int mask = 0x80 >> redis::IntegerIn(words[2]).value();
  const bool was_set = (value.text.at(0) & mask) != 0;
  if (was_set != (words[3] == "1")) value.text[0] = static_cast<char>(value.text[0] ^ mask);
  return FlagReply(was_set);
}

Bytes ModelDel(const RedisWords&, RedisValue& value) {
  return FlagReply(std::exchange(value, {}).type != ValueType::kNone);
}
Bytes ModelExists(const RedisWords&, RedisValue& value) {
  return FlagReply(value.type != ValueType::kNone);
}
Bytes ModelType(const RedisWords&, RedisValue& value) {
  return '+' + TypeNameOf(value) + "\r\n";
}

Bytes ModelExpire(const RedisWords& words, RedisValue& value) {
  value.short_ttl_ms = ShortTtlOf(words);
  value.has_ttl = value.type != ValueType::kNone;
  return FlagReply(value.has_ttl);
}
Bytes ModelPersist(const RedisWords&, RedisValue& value) {
  value.short_ttl_ms = 0;
  return FlagReply(std::exchange(value.has_ttl, false));
}
Bytes ModelTtl(const RedisWords&, RedisValue& value) {
  if (value.type == ValueType::kNone) return IntegerReply(-2);
  return IntegerReply(value.has_ttl ? 1 : -1);
}

Bytes ModelHSet(const RedisWords& words, RedisValue& value) {
  value.type = ValueType::kHash;
  value.timed_fields.erase(words[2]);
  return FlagReply(value.elements.insert_or_assign(words[2], words[3]).second);
}
Bytes ModelHGet(const RedisWords& words, RedisValue& value) {
  const auto field = value.elements.find(words[2]);
  return field == value.elements.end() ? Bytes(kNullReply) : TextReply(field->second);
}
Bytes ModelHIncrBy(const RedisWords& words, RedisValue& value) {
  value.type = ValueType::kHash;
  const auto sum = AddToText(value.elements.try_emplace(words[2], "0").first->second, words[3]);
  return sum ? IntegerReply(*sum) : Bytes(kNoIntegerFieldReply);
}

// The field is the last word of these two.
Bytes ModelHExpire(const RedisWords& words, RedisValue& value) {
  if (!value.elements.contains(words.back())) return "*1\r\n" + IntegerReply(-2);
  value.timed_fields.insert(words.back());
  return "*1\r\n" + IntegerReply(1);
}
Bytes ModelHPersist(const RedisWords& words, RedisValue& value) {
  if (!value.elements.contains(words.back())) return "*1\r\n" + IntegerReply(-2);
  return "*1\r\n" + IntegerReply(value.timed_fields.erase(words.back()) != 0 ? 1 : -1);
}

Bytes ModelSAdd(const RedisWords& words, RedisValue& value) {
  value.type = ValueType::kSet;
  return FlagReply(value.elements.try_emplace(words[2]).second);
}
Bytes ModelSCard(const RedisWords&, RedisValue& value) {
  return IntegerReply(std::ssize(value.elements));
}

// A key ends with its last element, and its TTL with it.
Bytes ModelRemove(const RedisWords& words, RedisValue& value) {
  const bool was_there = value.elements.erase(words[2]) != 0;
  value.timed_fields.erase(words[2]);
  if (value.elements.empty()) value = {};
  return FlagReply(was_there);
}

Bytes ModelList(const RedisWords&, RedisValue& value) {
  RedisWords texts;
  for (const auto& [name, text] : value.elements) {
    texts.push_back(name);
    if (value.type == ValueType::kHash) texts.push_back(text);
  }
  return EncodeRedisCommand(texts);
}

using ModelRanking = std::vector<std::pair<std::int64_t, Bytes>>;

ModelRanking RankingOfModel(const RedisValue& value) {
  ModelRanking ranking;
  for (const auto& [name, score] : value.elements)
    ranking.emplace_back(redis::IntegerIn(score).value(), name);
  std::ranges::sort(ranking);
  return ranking;
}

Bytes RankingReply(const ModelRanking& ranking) {
  RedisWords texts;
  for (const auto& [score, name] : ranking)
    texts.insert(texts.end(), {name, std::to_string(score)});
  return EncodeRedisCommand(texts);
}

Bytes ModelZAdd(const RedisWords& words, RedisValue& value) {
  value.type = ValueType::kSortedSet;
  return FlagReply(value.elements.insert_or_assign(words[3], words[2]).second);
}

// The model knows one position, and the score that Redis gives it.
Bytes ModelGeoAdd(const RedisWords& words, RedisValue& value) {
  MERIDIAN_CHECK(words[2] == "13.361389" && words[3] == "38.115556");
  return ModelZAdd({"ZADD", words[1], "3479099956230698", words[4]}, value);
}

Bytes ModelZIncrBy(const RedisWords& words, RedisValue& value) {
  value.type = ValueType::kSortedSet;
  Bytes& score = value.elements.try_emplace(words[3], "0").first->second;
  AddToText(score, words[2]);
  return TextReply(score);
}

// The words are ZRANGE, the key, the first rank, -1 and WITHSCORES.
Bytes ModelZRange(const RedisWords& words, RedisValue& value) {
  ModelRanking ranking = RankingOfModel(value);
  const std::int64_t first = std::min(redis::IntegerIn(words[2]).value(), std::ssize(ranking));
  ranking.erase(ranking.begin(), ranking.begin() + first);
  return RankingReply(ranking);
}

Bytes ModelZRank(const RedisWords& words, RedisValue& value) {
  const ModelRanking ranking = RankingOfModel(value);
  const auto at = std::ranges::find(ranking, words[2], &ModelRanking::value_type::second);
  return at == ranking.end() ? Bytes(kNullReply) : IntegerReply(at - ranking.begin());
}

Bytes ModelZPopMin(const RedisWords& words, RedisValue& value) {
  ModelRanking ranking = RankingOfModel(value);
  ranking.resize(std::min<std::size_t>(ranking.size(), 1));
  if (!ranking.empty()) ModelRemove({"ZREM", words[1], ranking.front().second}, value);
  return RankingReply(ranking);
}

struct ModelCommand {
  ByteView name;
  ValueType needs;  // It is kNone if the command takes a key of any type.
  bool writes;
  Bytes (*run)(const RedisWords&, RedisValue&);
};

constexpr ModelCommand kModelCommands[] = {
    {"GET", ValueType::kString, false, ModelGet},
    {"SET", ValueType::kNone, true, ModelSet},
    {"GETDEL", ValueType::kString, true, ModelGetDel},
    {"INCR", ValueType::kString, true, ModelIncr},
    {"INCRBY", ValueType::kString, true, ModelIncr},
    {"APPEND", ValueType::kString, true, ModelAppend},
    {"SETBIT", ValueType::kString, true, ModelSetBit},
    {"DEL", ValueType::kNone, true, ModelDel},
    {"EXISTS", ValueType::kNone, false, ModelExists},
    {"TYPE", ValueType::kNone, false, ModelType},
    {"EXPIRE", ValueType::kNone, true, ModelExpire},
    {"PEXPIRE", ValueType::kNone, true, ModelExpire},
    {"PERSIST", ValueType::kNone, true, ModelPersist},
    {"TTL", ValueType::kNone, false, ModelTtl},
    {"HSET", ValueType::kHash, true, ModelHSet},
    {"HGET", ValueType::kHash, false, ModelHGet},
    {"HDEL", ValueType::kHash, true, ModelRemove},
    {"HINCRBY", ValueType::kHash, true, ModelHIncrBy},
    {"HGETALL", ValueType::kHash, false, ModelList},
    {"HEXPIRE", ValueType::kHash, true, ModelHExpire},
    {"HPERSIST", ValueType::kHash, true, ModelHPersist},
    {"SADD", ValueType::kSet, true, ModelSAdd},
    {"SREM", ValueType::kSet, true, ModelRemove},
    {"SCARD", ValueType::kSet, false, ModelSCard},
    {"SMEMBERS", ValueType::kSet, false, ModelList},
    {"ZADD", ValueType::kSortedSet, true, ModelZAdd},
    {"GEOADD", ValueType::kSortedSet, true, ModelGeoAdd},
    {"ZINCRBY", ValueType::kSortedSet, true, ModelZIncrBy},
    {"ZREM", ValueType::kSortedSet, true, ModelRemove},
    {"ZPOPMIN", ValueType::kSortedSet, true, ModelZPopMin},
    {"ZSCORE", ValueType::kSortedSet, false, ModelHGet},
    {"ZRANK", ValueType::kSortedSet, false, ModelZRank},
    {"ZRANGE", ValueType::kSortedSet, false, ModelZRange},
};

const ModelCommand& ModelCommandOf(const RedisWords& words) {
  const auto* const command = std::ranges::find(kModelCommands, words[0], &ModelCommand::name);
  MERIDIAN_CHECK(command != std::end(kModelCommands));
  return *command;
}

// The words are EVAL, the script, 2, both keys and the argument.
Bytes ModelShift(const RedisWords& words, RedisState& state) {
  MERIDIAN_CHECK(words[1] == kShiftScript);
  Bytes reply = RunInModel({"GET", words[3]}, state);
  if (reply == kWrongTypeReply) return reply;
  if (reply == kNullReply) {
    RunInModel({"DEL", words[4]}, state);
  } else {
    RunInModel({"SET", words[4], state.at(words[3]).text}, state);
  }
  RunInModel({"SET", words[3], words[5]}, state);
  return reply;
}

}  // namespace

Bytes RunInModel(const RedisWords& words, RedisState& state) {
  if (words[0] == "EVAL") return ModelShift(words, state);
  const ModelCommand& command = ModelCommandOf(words);
  RedisValue& value = state[words[1]];
  const bool fits = command.needs == ValueType::kNone || value.type == ValueType::kNone ||
                    value.type == command.needs;
  Bytes reply = fits ? command.run(words, value) : Bytes(kWrongTypeReply);
  if (value.type == ValueType::kNone) state.erase(words[1]);
  return reply;
}

std::int64_t ShortTtlOf(const RedisWords& words) {
  const bool is_short = words[0] == "PEXPIRE" || (words.size() == 5 && words[3] == "PX");
  return is_short ? redis::IntegerIn(words.back()).value() : 0;
}

Bytes InModelTerms(const RedisWords& words, const Bytes& reply) {
  const bool shows_ttl = words[0] == "TTL" && reply.starts_with(':') && !reply.starts_with(":-");
  return shows_ttl ? IntegerReply(1) : reply;
}

bool IsRefusal(ByteView reply) {
  return reply.starts_with('-') && reply != kWrongTypeReply && reply != kNoIntegerReply &&
         reply != kNoIntegerFieldReply;
}

bool IsReadOnly(const RedisWords& words) {
  return words[0] != "EVAL" && !ModelCommandOf(words).writes;
}

std::string ToString(const RedisState& state) {
  std::string text;
  for (const auto& [key, value] : state) {
    text += (text.empty() ? "" : ", ") + key + " = " + TypeNameOf(value);
    if (value.type == ValueType::kString) text += ' ' + value.text;
    for (const auto& [name, field] : value.elements) {
      text += ' ' + name;
      if (value.type != ValueType::kSet) text += ':' + field;
    }
    if (value.has_ttl) text += " with a TTL";
    if (value.short_ttl_ms != 0) text += " of " + std::to_string(value.short_ttl_ms) + " ms";
  }
  return text.empty() ? "no keys" : text;
}

}  // namespace meridian::sim
