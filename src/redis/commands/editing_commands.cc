// APPEND, INCRBYFLOAT, HSETNX and their kin: a new value is made of the old one, in one ordered
// step.

#include <algorithm>
#include <cerrno>
#include <cmath>
#include <cstdio>
#include <cstdlib>

#include "redis/command_table.h"
#include "types/keys/hash_key.h"
#include "types/keys/string_key.h"

namespace meridian::redis {
namespace {

void AppendText(Words words, Slot& slot, Reply& reply) {
  std::optional<types::String> string = types::String::Open(slot, words[1]);
  if (!string) return reply.Error(kWrongType);
  const Bytes text = Bytes(string->text()) + words[2];
  string->Edit(text);
  reply.Count(text.size());
}

void SetRange(Words words, Slot& slot, Reply& reply) {
  const std::optional<std::int64_t> offset = IntegerIn(words[2]);
  if (!offset) return reply.Error(kNoInteger);
  if (*offset < 0) return reply.Error("ERR offset is out of range");
  std::optional<types::String> string = types::String::Open(slot, words[1]);
  if (!string) return reply.Error(kWrongType);
  const Bytes& part = words[3];
  if (part.empty()) return reply.Count(string->text().size());
  const auto at = static_cast<std::size_t>(*offset);
  if (at > kLargestValueBytes)
    return reply.Error("ERR string exceeds maximum allowed size (proto-max-bulk-len)");
  Bytes text(string->text());
  text.resize(std::max(text.size(), at + part.size()));
  part.copy(&text[at], part.size());
  string->Edit(text);
  reply.Count(text.size());
}

std::optional<long double> FloatIn(ByteView word) {
  const Bytes text(word);
  char* end = nullptr;
  errno = 0;
  const long double number = std::strtold(text.c_str(), &end);
  if (errno == ERANGE && (std::isinf(number) || number == 0)) return std::nullopt;
  const bool is_whole = !text.empty() && text[0] > ' ' && end == text.data() + text.size();
  return is_whole && !std::isnan(number) ? std::optional(number) : std::nullopt;
}

// As Redis writes it: 17 places, without the zeros at their end.
Bytes FloatText(long double number) {
  char digits[5120];
  std::snprintf(digits, sizeof digits, "%.17Lf", number);
  Bytes text = digits;
  text.erase(text.find_last_not_of('0') + 1);
  if (text.back() == '.') text.pop_back();
  return text == "-0" ? "0" : text;
}

// Replies with the sum and returns it, or replies with an error.
std::optional<Bytes> AddFloat(const std::optional<Item>& before, ByteView amount, Reply& reply) {
  const std::optional<long double> base = before ? FloatIn(before->text()) : 0;
  const std::optional<long double> by = FloatIn(amount);
  if (!base || !by || !std::isfinite(*base + *by)) {
    reply.Error(base && by ? "ERR increment would produce NaN or Infinity" : kNoFloat);
    return std::nullopt;
  }
  Bytes text = FloatText(*base + *by);
  reply.Text(text);
  return text;
}

void AddFloatToString(Words words, Slot& slot, Reply& reply) {
  std::optional<types::String> string = types::String::Open(slot, words[1]);
  if (!string) return reply.Error(kWrongType);
  if (const auto sum = AddFloat(string->item(), words[2], reply)) string->IncreaseTo(*sum);
}

void AddFloatToField(Words words, Slot& slot, Reply& reply) {
  const std::optional<long double> by = FloatIn(words[3]);
  if (!by || std::isinf(*by)) return reply.Error(by ? "ERR value is NaN or Infinity" : kNoFloat);
  std::optional<types::Hash> hash = types::Hash::Open(slot, words[1]);
  if (!hash) return reply.Error(kWrongType);
  const std::optional<Item> before = hash->Find(words[2]);
  if (before && !FloatIn(before->text())) return reply.Error("ERR hash value is not a float");
  if (const auto sum = AddFloat(before, words[3], reply)) hash->IncreaseTo(words[2], *sum);
}

void SetFieldIfAbsent(Words words, Slot& slot, Reply& reply) {
  std::optional<types::Hash> hash = types::Hash::Open(slot, words[1]);
  if (!hash) return reply.Error(kWrongType);
  reply.Flag(!hash->Find(words[2]) && hash->Set(words[2], words[3]));
}

constexpr ByteView kLastEditStays = "atomic in a region; across regions the last writer wins";
constexpr ByteView kFloatsAddUp = "increments from all regions add up, within 64 bits";

constexpr RedisCommand kEditingCommands[] = {
    {"append", 3, Use::kWrites, 1, 1, 1, AppendText, "string",
     "Appends a string to the value of a key.", kLastEditStays, kOneWinner | kOneStep},
    {"hincrbyfloat", 4, Use::kWrites, 1, 1, 1, AddFloatToField, "hash",
     "Increments the floating point value of a field.", kFloatsAddUp, kOneStep},
    {"hsetnx", 4, Use::kWrites, 1, 1, 1, SetFieldIfAbsent, "hash",
     "Sets a field only when it doesn't exist.", kOneWins, kOneWinner | kOneStep},
    {"incrbyfloat", 3, Use::kWrites, 1, 1, 1, AddFloatToString, "string",
     "Increments the floating point value of a key.", kFloatsAddUp, kOneStep},
    {"setrange", 4, Use::kWrites, 1, 1, 1, SetRange, "string",
     "Overwrites a part of a string value.", kLastEditStays, kOneWinner | kOneStep},
};

}  // namespace

std::span<const RedisCommand> EditingCommands() {
  return kEditingCommands;
}

}  // namespace meridian::redis
