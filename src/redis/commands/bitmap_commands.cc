// SETBIT, BITCOUNT, BITFIELD and their kin. A bitmap is a string, and each change writes all of it.

#include <algorithm>
#include <functional>

#include "redis/bitmap.h"
#include "redis/command_table.h"
#include "types/keys/any_key.h"
#include "types/keys/string_key.h"

namespace meridian::redis {
namespace {

constexpr std::int64_t kBitOffsetMax = (std::int64_t{1} << 32) - 1;  // This is Redis' own limit.
constexpr std::size_t kBitSourcesBytesMax = std::size_t{64} << 20;
constexpr std::size_t kBitmapBytesOfARow = 256;

constexpr ByteView kNoBitOffset = "ERR bit offset is not an integer or out of range";

// The word counts units of so many bits.
std::optional<std::uint64_t> BitOffsetIn(ByteView word, unsigned unit_bits = 1) {
  const std::int64_t units = IntegerIn(word).value_or(-1);
  if (units < 0 || units > kBitOffsetMax / unit_bits) return std::nullopt;
  return static_cast<std::uint64_t>(units) * unit_bits;
}

// Returns a copy of the text that has at least so many bits. Otherwise the command has failed.
std::optional<Bytes> GrownBitmap(ByteView text, std::uint64_t bits, Slot& slot, Reply& reply) {
  const std::size_t size = std::max(text.size(), (bits + 7) / 8);
  if (size > kLargestValueBytes) {
    reply.Error("ERR string exceeds maximum allowed size (proto-max-bulk-len)");
    return std::nullopt;
  }
  if (!slot.Afford(size / kBitmapBytesOfARow)) return std::nullopt;
  Bytes grown(text);
  grown.resize(size);
  return grown;
}

void GetBit(Words words, Slot& slot, Reply& reply) {
  const std::optional<std::uint64_t> offset = BitOffsetIn(words[2]);
  if (!offset) return reply.Error(kNoBitOffset);
  const std::optional<types::String> string = types::String::Open(slot, words[1]);
  string ? reply.Count(BitsAt(string->text(), *offset, 1)) : reply.Error(kWrongType);
}

// As in Redis, WATCH does not notice a bit that is set to what it was.
void SetBit(Words words, Slot& slot, Reply& reply) {
  const std::optional<std::uint64_t> offset = BitOffsetIn(words[2]);
  if (!offset) return reply.Error(kNoBitOffset);
  if (words[3] != "0" && words[3] != "1")
    return reply.Error("ERR bit is not an integer or out of range");
  std::optional<types::String> string = types::String::Open(slot, words[1]);
  if (!string) return reply.Error(kWrongType);
  const std::uint64_t bit = words[3] == "1" ? 1 : 0;
  const std::uint64_t before = BitsAt(string->text(), *offset, 1);
  if (bit != before || *offset / 8 >= string->text().size()) {
    std::optional<Bytes> text = GrownBitmap(string->text(), *offset + 1, slot, reply);
    if (!text) return;
    WriteBits(*text, *offset, 1, bit);
    string->Edit(*text);
  }
  reply.Count(before);
}

// Returns the bits of the unit that this word names, if there is such a word.
std::optional<unsigned> UnitBitsAt(Words words, std::size_t place) {
  if (place >= words.size() || IsWord(words[place], "byte")) return 8;
  return IsWord(words[place], "bit") ? std::optional(1U) : std::nullopt;
}

bool MayScanBits(Slot& slot, BitSpan span) {
  return slot.Afford((span.last - span.first) / 8 / kBitmapBytesOfARow);
}

// Redis looks at the other words only if the key exists. The same holds for BITPOS.
void CountBits(Words words, Slot& slot, Reply& reply) {
  const std::optional<types::String> string = types::String::Open(slot, words[1]);
  if (!string) return reply.Error(kWrongType);
  if (!string->item()) return reply.Count(0);
  if (words.size() == 3 || words.size() > 5) return reply.Error(kSyntax);
  const std::optional<std::int64_t> first = words.size() > 2 ? IntegerIn(words[2]) : 0;
  const std::optional<std::int64_t> last = words.size() > 2 ? IntegerIn(words[3]) : -1;
  if (!first || !last) return reply.Error(kNoInteger);
  if (*first < 0 && *first > *last) return reply.Count(0);
  const std::optional<unsigned> unit_bits = UnitBitsAt(words, 4);
  if (!unit_bits) return reply.Error(kSyntax);
  const std::optional<BitSpan> span = BitSpanOf(string->text(), *first, *last, *unit_bits);
  reply.Count(span && MayScanBits(slot, *span) ? CountOnes(string->text(), *span) : 0);
}

void FindFirstBit(Words words, Slot& slot, Reply& reply) {
  const std::optional<std::int64_t> bit = IntegerIn(words[2]);
  if (!bit) return reply.Error(kNoInteger);
  if (*bit != 0 && *bit != 1) return reply.Error("ERR The bit argument must be 1 or 0.");
  const std::optional<types::String> string = types::String::Open(slot, words[1]);
  if (!string) return reply.Error(kWrongType);
  if (!string->item()) return reply.Integer(*bit == 0 ? 0 : -1);
  if (words.size() > 6) return reply.Error(kSyntax);
  const bool has_end = words.size() > 4;
  const std::optional<std::int64_t> first = words.size() > 3 ? IntegerIn(words[3]) : 0;
  const std::optional<std::int64_t> last = has_end ? IntegerIn(words[4]) : -1;
  const std::optional<unsigned> unit_bits = UnitBitsAt(words, 5);
  if (first && !unit_bits) return reply.Error(kSyntax);
  if (!first || !last) return reply.Error(kNoInteger);
  const std::optional<BitSpan> span = BitSpanOf(string->text(), *first, *last, *unit_bits);
  if (!span || !MayScanBits(slot, *span)) return reply.Integer(-1);
  if (const auto found = FindBit(string->text(), *span, *bit == 1)) return reply.Count(*found);
  *bit == 0 && !has_end ? reply.Count(span->last + 1) : reply.Integer(-1);
}

template <class Operation>
void CombineBytes(Bytes& result, ByteView source) {
  std::transform(source.begin(), source.end(), result.begin(), result.begin(), Operation());
}

void CombineBitmaps(Words words, Slot& slot, Reply& reply) {
  const bool is_and = IsWord(words[1], "and");
  const bool is_or = IsWord(words[1], "or");
  const bool is_not = IsWord(words[1], "not");
  if (!is_and && !is_or && !is_not && !IsWord(words[1], "xor")) return reply.Error(kSyntax);
  if (is_not && words.size() != 4)
    return reply.Error("ERR BITOP NOT must be called with a single source key.");
  std::vector<types::String> sources;
  std::size_t shortest = SIZE_MAX;
  std::size_t longest = 0;
  std::size_t bytes = 0;
  for (const Bytes& key : words.subspan(3)) {
    std::optional<types::String> source = types::String::Open(slot, key);
    if (!source) return reply.Error(kWrongType);
    const std::size_t size = sources.emplace_back(*std::move(source)).text().size();
    shortest = std::min(shortest, size);
    longest = std::max(longest, size);
    bytes += size;
  }
  if (bytes > kBitSourcesBytesMax)
    return reply.Error(OverLimit("ERR the sources have more than 64 MiB"));
  if (!slot.Afford(bytes / kBitmapBytesOfARow)) return;
  // NOT is XOR with ones. Beyond the shortest source, AND gives zeros.
  Bytes result(is_and ? shortest : is_not ? longest : 0, '\xff');
  result.resize(longest);
  const auto combine = is_and  ? CombineBytes<std::bit_and<char>>
                       : is_or ? CombineBytes<std::bit_or<char>>
                               : CombineBytes<std::bit_xor<char>>;
  for (const types::String& source : sources) combine(result, source.text());
  if (result.empty()) {
    types::AnyKey(slot, words[2]).Delete();
  } else {
    types::String::Set(slot, words[2], result, 0);
  }
  reply.Count(result.size());
}

struct BitFieldStep {
  enum class Action : std::uint8_t { kGet, kSet, kAdd };

  std::int64_t ReadFrom(ByteView text) const { return type.Wrap(BitsAt(text, offset, type.width)); }

  Action action = Action::kGet;
  BitOverflow overflow = BitOverflow::kWrap;
  BitFieldType type{};
  std::uint64_t offset = 0;
  std::int64_t number = 0;
};

// Reads the type, the offset and any number. Returns an error, or nothing.
ByteView ReadBitFieldStep(Words arguments, BitFieldStep& step) {
  const ByteView type = arguments[0];
  const bool is_signed = type.starts_with('i');
  const std::int64_t width =
      is_signed || type.starts_with('u') ? IntegerIn(type.substr(1)).value_or(0) : 0;
  if (width < 1 || width > (is_signed ? 64 : 63)) {
    return "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported "
           "but i64 is.";
  }
  step.type = {static_cast<unsigned>(width), is_signed};
  const ByteView place = arguments[1];
  const std::optional<std::uint64_t> offset =
      place.starts_with('#') ? BitOffsetIn(place.substr(1), step.type.width) : BitOffsetIn(place);
  if (!offset) return kNoBitOffset;
  step.offset = *offset;
  const std::optional<std::int64_t> number = arguments.size() > 2 ? IntegerIn(arguments[2]) : 0;
  step.number = number.value_or(0);
  return number ? ByteView() : kNoInteger;
}

// Returns an error, or nothing.
ByteView ReadBitFieldSteps(Words rest, std::vector<BitFieldStep>& steps) {
  BitFieldStep step;
  while (!rest.empty()) {
    if (IsWord(rest[0], "overflow") && rest.size() > 1) {
      const bool saturates = IsWord(rest[1], "sat");
      const bool fails = IsWord(rest[1], "fail");
      if (!saturates && !fails && !IsWord(rest[1], "wrap"))
        return "ERR Invalid OVERFLOW type specified";
      step.overflow = saturates ? BitOverflow::kSaturate
                      : fails   ? BitOverflow::kFail
                                : BitOverflow::kWrap;
      rest = rest.subspan(2);
      continue;
    }
    const bool gets = IsWord(rest[0], "get");
    const bool sets = IsWord(rest[0], "set");
    const std::size_t arguments = gets ? 2 : 3;
    if ((!gets && !sets && !IsWord(rest[0], "incrby")) || rest.size() <= arguments) return kSyntax;
    using enum BitFieldStep::Action;
    step.action = gets ? kGet : sets ? kSet : kAdd;
    const ByteView error = ReadBitFieldStep(rest.subspan(1, arguments), step);
    if (!error.empty()) return error;
    steps.push_back(step);
    rest = rest.subspan(1 + arguments);
  }
  return {};
}

void RunBitFieldStep(const BitFieldStep& step, Bytes& text, Reply& reply) {
  const std::int64_t before = step.ReadFrom(text);
  if (step.action == BitFieldStep::Action::kGet) return reply.Integer(before);
  const bool sets = step.action == BitFieldStep::Action::kSet;
  const std::optional<std::int64_t> after = sets
                                                ? step.type.Set(step.number, step.overflow)
                                                : step.type.Add(before, step.number, step.overflow);
  if (!after) return reply.Null();
  WriteBits(text, step.offset, step.type.width, static_cast<std::uint64_t>(*after));
  reply.Integer(sets ? before : *after);
}

// As in Redis, a write that fails by overflow still makes the string long enough for it.
template <bool kMayWrite>
void UseBitFields(Words words, Slot& slot, Reply& reply) {
  std::vector<BitFieldStep> steps;
  const ByteView error = ReadBitFieldSteps(words.subspan(2), steps);
  if (!error.empty()) return reply.Error(error);
  std::uint64_t written_end = 0;
  for (const BitFieldStep& step : steps) {
    if (step.action != BitFieldStep::Action::kGet)
      written_end = std::max(written_end, step.offset + step.type.width);
  }
  if (!kMayWrite && written_end != 0)
    return reply.Error("ERR BITFIELD_RO only supports the GET subcommand");
  std::optional<types::String> string = types::String::Open(slot, words[1]);
  if (!string) return reply.Error(kWrongType);
  if (written_end == 0) {
    reply.Array(steps.size());
    for (const BitFieldStep& step : steps) reply.Integer(step.ReadFrom(string->text()));
    return;
  }
  std::optional<Bytes> text = GrownBitmap(string->text(), written_end, slot, reply);
  if (!text) return;
  reply.Array(steps.size());
  for (const BitFieldStep& step : steps) RunBitFieldStep(step, *text, reply);
  if (*text != string->text()) string->Edit(*text);
}

constexpr ByteView kLastBitmapStays = "atomic in a region; across regions the last writer wins";

constexpr RedisCommand kBitmapCommands[] = {
    {"bitcount", -2, Use::kReads, 1, 1, 1, CountBits, "bitmap",
     "Counts the bits of a string that are 1.", "", kMayFallBack},
    {"bitfield", -2, Use::kWrites, 1, 1, 1, UseBitFields<true>, "bitmap",
     "Reads, sets and increments integers of any width within a string.", kLastBitmapStays,
     kOneWinner | kOneStep},
    {"bitfield_ro", -2, Use::kReads, 1, 1, 1, UseBitFields<false>, "bitmap",
     "Reads integers of any width within a string.", "", kMayFallBack},
    {"bitop", -4, Use::kWrites, 2, -1, 1, CombineBitmaps, "bitmap",
     "Combines strings bit by bit, and stores the result.", kKeysOfOneSlot, kOneWinner},
    {"bitpos", -3, Use::kReads, 1, 1, 1, FindFirstBit, "bitmap",
     "Finds the first 0 or 1 in a string.", "", kMayFallBack},
    {"getbit", 3, Use::kReads, 1, 1, 1, GetBit, "bitmap", "Returns one bit of a string.", "",
     kMayFallBack},
    {"setbit", 4, Use::kWrites, 1, 1, 1, SetBit, "bitmap", "Sets one bit of a string.",
     kLastBitmapStays, kOneWinner | kOneStep},
};

}  // namespace

std::span<const RedisCommand> BitmapCommands() {
  return kBitmapCommands;
}

}  // namespace meridian::redis
