#include "types/keys/hyperloglog_key.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <map>
#include <numbers>
#include <utility>

namespace meridian::types {
namespace {

using Registers = HyperLogLog::Registers;
using SketchFailure = HyperLogLog::Failure;

constexpr unsigned kIndexBits = 14;
constexpr std::size_t kRegisters = std::size_t{1} << kIndexBits;
constexpr std::uint8_t kRankMax = 64 - kIndexBits + 1;
constexpr std::size_t kBlockRegisters = 1024;

// The text is this mark, an encoding, three zeros, a cached count, and the registers. Dense ones
// take six bits each. Sparse ones are runs: 00nnnnnn and 01nnnnnn nnnnnnnn of zeros, 1rrrrrnn of a
// rank. Each number is written less one.
constexpr ByteView kSketchMark = "HYLL";
constexpr char kDense = 0;
constexpr char kSparse = 1;
constexpr std::size_t kSketchHeaderBytes = 16;
constexpr std::size_t kRankBits = 6;
constexpr std::size_t kDenseBytes = kSketchHeaderBytes + kRegisters * kRankBits / 8;
constexpr std::size_t kSparseBytesMax = 3000;
constexpr std::uint8_t kSparseRankMax = 32;

unsigned OctetAt(ByteView bytes, std::size_t place) {
  return place < bytes.size() ? static_cast<unsigned char>(bytes[place]) : 0U;
}

// This is Appleby's MurmurHash64A, with the seed that Redis uses.
std::uint64_t MurmurHashOf(ByteView bytes) {
  const std::uint64_t factor = 0xc6a4a7935bd1e995U;
  const auto mix = [](std::uint64_t number) { return number ^ (number >> 47); };
  std::uint64_t hash = 0xadc83b19U ^ (bytes.size() * factor);
  for (std::size_t at = 0; at < bytes.size(); at += 8) {
    std::uint64_t word = 0;
    for (std::size_t i = 0; i < 8; ++i) word |= std::uint64_t{OctetAt(bytes, at + i)} << (8 * i);
    hash = (hash ^ (at + 8 <= bytes.size() ? mix(word * factor) * factor : word)) * factor;
  }
  return mix(mix(hash) * factor);
}

// Returns the element's register and its rank.
std::pair<std::size_t, std::uint8_t> RankOfElement(ByteView element) {
  const std::uint64_t hash = MurmurHashOf(element);
  const int zeros = std::min(std::countr_zero(hash >> kIndexBits), kRankMax - 1);
  return {hash % kRegisters, static_cast<std::uint8_t>(zeros + 1)};
}

void RaiseRank(std::uint8_t& rank, unsigned to) {
  rank = std::max(rank, static_cast<std::uint8_t>(std::min<unsigned>(to, kRankMax)));
}

bool IsSketchText(ByteView text) {
  return text.size() >= kSketchHeaderBytes &&
         (text[4] == kSparse || (text[4] == kDense && text.size() == kDenseBytes)) &&
         text.starts_with(kSketchMark);
}

// Requires a sketch's text. Returns false if its runs do not add up.
bool RaiseByText(Registers& registers, ByteView text) {
  const ByteView body = text.substr(kSketchHeaderBytes);
  if (text[4] == kDense) {
    for (std::size_t i = 0, bit = 0; i < kRegisters; ++i, bit += kRankBits) {
      const unsigned two = OctetAt(body, bit / 8) | OctetAt(body, bit / 8 + 1) << 8;
      RaiseRank(registers[i], (two >> bit % 8) & 63U);
    }
    return true;
  }
  std::size_t next = 0;
  for (std::size_t at = 0; at < body.size(); ++at) {
    const unsigned code = OctetAt(body, at);
    if (code < 0x80) {
      next += 1 + (code < 0x40 ? code : (code & 63U) << 8 | OctetAt(body, ++at));
      continue;
    }
    const std::size_t end = next + 1 + (code & 3U);
    if (end > kRegisters) return false;
    for (; next < end; ++next) RaiseRank(registers[next], 1 + ((code >> 2) & 31U));
  }
  return next == kRegisters;
}

// The cached count is marked as stale.
Bytes SketchHeaderOf(char encoding) {
  Bytes header = Bytes(kSketchMark) + encoding;
  header.resize(kSketchHeaderBytes);
  header.back() = '\x80';
  return header;
}

Bytes DenseTextOf(const Registers& registers) {
  Bytes text = SketchHeaderOf(kDense);
  for (std::size_t i = 0; i < kRegisters; i += 4) {
    unsigned four = 0;
    for (std::size_t j = 0; j < 4; ++j) four |= unsigned{registers[i + j]} << (kRankBits * j);
    for (const unsigned shift : {0U, 8U, 16U}) text.push_back(static_cast<char>(four >> shift));
  }
  return text;
}

Bytes SketchTextOf(const Registers& registers) {
  Bytes text = SketchHeaderOf(kSparse);
  for (std::size_t i = 0, run = 0; i < kRegisters; i += run) {
    const std::size_t rank = registers[i];
    const std::size_t run_max = std::min(kRegisters - i, rank == 0 ? kRegisters : 4);
    for (run = 1; run < run_max && registers[i + run] == rank;) ++run;
    if (run > 64) text.push_back(static_cast<char>(0x40 | (run - 1) >> 8));
    text.push_back(static_cast<char>(rank == 0 ? run - 1 : 0x80 | (rank - 1) << 2 | (run - 1)));
    if (rank > kSparseRankMax || text.size() > kSparseBytesMax) return DenseTextOf(registers);
  }
  return text;
}

// These two are Ertl's corrections for the registers that are empty, and those that are full.
double Sigma(double share) {
  double sum = share;
  for (double weight = 1, before = -1; sum != before; weight *= 2) {
    share *= share;
    before = std::exchange(sum, sum + share * weight);
  }
  return sum;
}

double Tau(double share) {
  if (share == 0) return 0;
  double sum = 1 - share;
  for (double weight = 0.5, before = -1; sum != before; weight /= 2) {
    share = std::sqrt(share);
    before = std::exchange(sum, sum - (1 - share) * (1 - share) * weight);
  }
  return sum / 3;
}

std::int64_t EstimateOf(const Registers& registers) {
  std::array<std::size_t, kRankMax + 1> with_rank{};
  for (const std::uint8_t rank : registers) ++with_rank[rank];
  if (with_rank[0] == kRegisters) return 0;
  const auto count_of = [&](std::size_t rank) { return static_cast<double>(with_rank[rank]); };
  const double all = kRegisters;
  double sum = all * Tau(1 - count_of(kRankMax) / all);
  for (std::size_t rank = kRankMax - 1; rank > 0; --rank) sum = (sum + count_of(rank)) / 2;
  sum += all * Sigma(count_of(0) / all);
  const double estimate = all * all / (2 * std::numbers::ln2) / sum;
  return estimate < 0x1p63 ? std::llround(estimate) : INT64_MAX;
}

Bytes NameOfBlock(std::size_t index) {
  return {static_cast<char>(index / kBlockRegisters)};
}

// Returns whether the key has any block. Native clients can write anything, which is cut to size.
bool RaiseByBlocks(Registers& registers, OpenKey& key) {
  const std::vector<Item> blocks = key.ReadAll(Kind::kHyperLogLog);
  for (const Item& block : blocks) {
    const std::size_t first = OctetAt(block.name, 0) * kBlockRegisters;
    const ByteView ranks = block.text().substr(0, kBlockRegisters);
    if (block.name.size() != 1 || first >= kRegisters) continue;
    for (std::size_t i = 0; i < ranks.size(); ++i)
      RaiseRank(registers[first + i], OctetAt(ranks, i));
  }
  return !blocks.empty();
}

// What a key holds, as a whole.
struct WholeSketch {
  Registers registers{};
  bool has_text = false;
  bool has_blocks = false;
  std::optional<SketchFailure> failure{};
};

WholeSketch ReadSketch(OpenKey& key) {
  WholeSketch sketch;
  const std::optional<Item> string = key.Find(Kind::kRegister, {});
  sketch.has_text = string.has_value();
  if (string && !IsSketchText(string->text())) {
    sketch.failure = SketchFailure::kOtherString;
  } else if (string && !RaiseByText(sketch.registers, string->text())) {
    sketch.failure = SketchFailure::kCorrupt;
  } else {
    sketch.has_blocks = RaiseByBlocks(sketch.registers, key);
    if (!string && !sketch.has_blocks && key.HasOnlyOther(Shape::kString))
      sketch.failure = SketchFailure::kWrongType;
  }
  return sketch;
}

// An empty sketch has its first block, so that the key exists. The blocks go on with the life of a
// text, so they are written while that is still there.
void WriteSketch(OpenKey& key, const WholeSketch& held, const Registers& registers) {
  const std::uint64_t ttl_ms = held.has_text ? key.State().expires_in_ms : 0;
  const bool is_anew = held.has_text || !held.has_blocks;
  for (std::size_t first = 0; first < kRegisters; first += kBlockRegisters) {
    const auto block = std::span(registers).subspan(first, kBlockRegisters);
    Bytes ranks(block.begin(), block.end());
    ranks.erase(ranks.find_last_not_of('\0') + 1);
    const bool is_due = is_anew ? first == 0 || !ranks.empty()
                                : !std::equal(block.begin(), block.end(), &held.registers[first]);
    if (is_due) key.Put(Kind::kHyperLogLog, NameOfBlock(first), ranks, 0);
  }
  if (!held.has_text) return;
  key.Clear(Kind::kRegister);
  key.Expire(Kind::kHyperLogLog, ttl_ms, ttl_ms == 0 ? EndRule::kIfSome : EndRule::kAlways);
}

// This reads only the blocks that the elements fall into.
bool AddToBlocks(OpenKey& key, std::span<const Bytes> elements) {
  struct Block {
    Bytes ranks{};
    bool has_changed = false;
  };
  std::map<Bytes, Block> blocks;
  for (const Bytes& element : elements) {
    const auto [index, rank] = RankOfElement(element);
    const auto [at, is_new] = blocks.try_emplace(NameOfBlock(index));
    Block& block = at->second;
    if (is_new) block.ranks = key.Find(Kind::kHyperLogLog, at->first).value_or(Item{}).text();
    const std::size_t place = index % kBlockRegisters;
    if (OctetAt(block.ranks, place) >= rank) continue;
    block.ranks.resize(std::max(block.ranks.size(), place + 1));
    block.ranks[place] = static_cast<char>(rank);
    block.has_changed = true;
  }
  std::erase_if(blocks, [](const auto& one) { return !one.second.has_changed; });
  for (const auto& [name, block] : blocks) key.Put(Kind::kHyperLogLog, name, block.ranks, 0);
  return !blocks.empty();
}

// A script may call these often, so each whole sketch counts as so many rows of work.
constexpr std::size_t kRowsOfASketch = 32;

std::optional<SketchFailure> RaiseByKeys(Registers& registers, Slot& slot,
                                         std::span<const Bytes> names) {
  for (const Bytes& name : names) {
    if (!slot.Afford(kRowsOfASketch)) break;
    const WholeSketch sketch = ReadSketch(slot.Open(name));
    if (sketch.failure) return sketch.failure;
    for (std::size_t i = 0; i < kRegisters; ++i) RaiseRank(registers[i], sketch.registers[i]);
  }
  return std::nullopt;
}

}  // namespace

std::variant<bool, SketchFailure> HyperLogLog::Add(Slot& slot, ByteView name,
                                                   std::span<const Bytes> elements) {
  OpenKey& key = slot.Open(name);
  if (!elements.empty() && !key.Find(Kind::kRegister, {})) {
    if (key.HasOnlyOther(Shape::kString)) return Failure::kWrongType;
    return AddToBlocks(key, elements);
  }
  const WholeSketch held = ReadSketch(key);
  if (held.failure) return *held.failure;
  Registers registers = held.registers;
  for (const Bytes& element : elements) {
    const auto [index, rank] = RankOfElement(element);
    RaiseRank(registers[index], rank);
  }
  if ((held.has_text || held.has_blocks) && registers == held.registers) return false;
  WriteSketch(key, held, registers);
  return true;
}

std::variant<std::int64_t, SketchFailure> HyperLogLog::Count(Slot& slot,
                                                             std::span<const Bytes> names) {
  Registers registers{};
  if (const auto failure = RaiseByKeys(registers, slot, names)) return *failure;
  return EstimateOf(registers);
}

std::optional<SketchFailure> HyperLogLog::Merge(Slot& slot, std::span<const Bytes> names) {
  OpenKey& key = slot.Open(names[0]);
  const WholeSketch held = ReadSketch(key);
  if (held.failure) return held.failure;
  Registers registers = held.registers;
  if (const auto failure = RaiseByKeys(registers, slot, names.subspan(1))) return failure;
  if (!held.has_text || registers != held.registers) WriteSketch(key, held, registers);
  return std::nullopt;
}

// Any other string that a region has set meanwhile hides the blocks.
void HyperLogLog::ShowAsString(OpenKey& key, std::optional<Item>& plain) {
  if ((plain && !IsSketchText(plain->text())) || !key.Shows(Kind::kHyperLogLog)) return;
  const WholeSketch sketch = ReadSketch(key);
  if (!sketch.failure) plain = Item{.computed = SketchTextOf(sketch.registers)};
}

bool HyperLogLog::IsText(ByteView value) {
  return IsSketchText(value);
}

bool HyperLogLog::AreEqual(ByteView one, ByteView other) {
  if (!IsSketchText(one) || !IsSketchText(other)) return false;
  Registers first{};
  Registers second{};
  return RaiseByText(first, one) && RaiseByText(second, other) && first == second;
}

}  // namespace meridian::types
