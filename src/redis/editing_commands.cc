// APPEND, INCRBYFLOAT, HSETNX and their kin: a new value is made of the old one, in one ordered
// step.

#include <algorithm>
#include <cerrno>
#include <cmath>
#include <cstdio>
#include <cstdlib>

#include "redis/command_table.h"
#include "redis/lookups.h"
#include "redis/program.h"
#include "redis/replacing.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

constexpr ByteView kNoFloat = "ERR value is not a valid float";

// Replies, and returns the new value; nothing: the old one stays.
using Edit = std::function<std::optional<Bytes>(Call&, const std::optional<Bytes>&)>;

void EditString(Call& call, const Edit& edit) {
  if (SendInOrder(call)) return;
  LookAtOne(call, call.words[1], [edit](Call& looked, const KeyState& state) {
    if (state.HasOnlyOther(Shape::kString)) return looked.Fail(kWrongType);
    const std::optional<Bytes> text = edit(looked, state.text);
    if (text) ReplaceStrings(looked, {{looked.words[1], *text}}, EndOf(state), [](Call&) {});
  });
}

void EditField(Call& call, const Edit& edit) {
  if (SendInOrder(call)) return;
  ReadFields(call, call.words[1], {call.words[2]}, [edit](Call& read, const Texts& texts) {
    const std::optional<Bytes> text = edit(read, texts[0]);
    if (!text) return;
    const Bytes field = api::FieldElement(read.words[2]);
    std::vector<api::Command> writes;
    if (!read.KnowsSizes())
      writes.emplace_back(ClearOf(read, read.words[1], api::Kind::kMap, field));
    writes.emplace_back(PutOf(read, read.words[1], field, *text));
    read.Ask(std::move(writes), [](Call&) {});
  });
}

void AppendText(Call& call) {
  EditString(call, [](Call& read, const std::optional<Bytes>& before) {
    Bytes text = before.value_or("") + read.words[2];
    read.reply.Integer(std::ssize(text));
    return text;
  });
}

void SetRange(Call& call) {
  const std::optional<std::int64_t> offset = IntegerIn(call.words[2]);
  if (!offset) return call.Fail(kNoInteger);
  if (*offset < 0) return call.Fail("ERR offset is out of range");
  const auto at = static_cast<std::size_t>(*offset);
  EditString(call, [at](Call& read, const std::optional<Bytes>& before) -> std::optional<Bytes> {
    const Bytes& part = read.words[3];
    if (!part.empty() && at > api::Transact::kBytesMax) {
      read.Fail("ERR string exceeds maximum allowed size (proto-max-bulk-len)");
      return std::nullopt;
    }
    Bytes text = before.value_or("");
    if (!part.empty()) {
      text.resize(std::max(text.size(), at + part.size()));
      part.copy(&text[at], part.size());
    }
    read.reply.Integer(std::ssize(text));
    return part.empty() ? std::nullopt : std::optional(text);
  });
}

std::optional<long double> FloatIn(const Bytes& text) {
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

std::optional<Bytes> AddFloat(Call& call, const std::optional<Bytes>& before) {
  const auto base = FloatIn(before.value_or("0"));
  const auto by = FloatIn(call.words.back());
  if (!base || !by || !std::isfinite(*base + *by)) {
    call.Fail(base && by ? "ERR increment would produce NaN or Infinity" : kNoFloat);
    return std::nullopt;
  }
  Bytes text = FloatText(*base + *by);
  call.reply.Text(text);
  return text;
}

void AddFloatToString(Call& call) {
  EditString(call, AddFloat);
}

void AddFloatToField(Call& call) {
  const std::optional<long double> by = FloatIn(call.words[3]);
  if (!by || std::isinf(*by)) return call.Fail(by ? "ERR value is NaN or Infinity" : kNoFloat);
  EditField(call, [](Call& read, const std::optional<Bytes>& before) -> std::optional<Bytes> {
    if (!before || FloatIn(*before)) return AddFloat(read, before);
    read.Fail("ERR hash value is not a float");
    return std::nullopt;
  });
}

void SetFieldIfAbsent(Call& call) {
  EditField(call, [](Call& read, const std::optional<Bytes>& before) {
    read.reply.Integer(before ? 0 : 1);
    return before ? std::nullopt : std::optional(read.words[3]);
  });
}

constexpr ByteView kLastEditStays = "atomic in a region; across regions the last writer wins";

constexpr RedisCommand kEditingCommands[] = {
    {"append", 3, Use::kWrites, 1, 1, 1, AppendText, "string",
     "Appends a string to the value of a key.", kLastEditStays},
    {"hincrbyfloat", 4, Use::kWrites, 1, 1, 1, AddFloatToField, "hash",
     "Increments the floating point value of a field.", kLastEditStays},
    {"hsetnx", 4, Use::kWrites, 1, 1, 1, SetFieldIfAbsent, "hash",
     "Sets a field only when it doesn't exist.", kOneWins},
    {"incrbyfloat", 3, Use::kWrites, 1, 1, 1, AddFloatToString, "string",
     "Increments the floating point value of a key.", kLastEditStays},
    {"setrange", 4, Use::kWrites, 1, 1, 1, SetRange, "string",
     "Overwrites a part of a string value.", kLastEditStays},
};

}  // namespace

std::span<const RedisCommand> EditingCommands() {
  return kEditingCommands;
}

}  // namespace meridian::redis
