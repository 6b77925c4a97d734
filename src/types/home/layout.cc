#include "types/home/layout.h"

#include <vector>

#include "base/big_endian.h"
#include "base/check.h"
#include "base/cluster_slot.h"
#include "base/hash.h"
#include "base/joined.h"

namespace meridian::types {
namespace {

constexpr std::uint64_t kSlotsLeast = 4;

Bytes WithHashTag(std::uint16_t number, ByteView name) {
  return Joined("{", BigEndian(number), "}", name);
}

// A slot's tag is the lowest number that leads to it, and has no closing brace among its bytes. The
// CRC maps two bytes one to one, so each slot has four candidates.
const std::vector<std::uint16_t>& TagNumbersBySlot() {
  static const std::vector<std::uint16_t> kNumbers = [] {
    std::vector<std::uint16_t> numbers(std::size_t{1} << kSlotBits);
    for (int number = UINT16_MAX; number >= 0; --number) {
      const Bytes tag = WithHashTag(static_cast<std::uint16_t>(number), {});
      if (tag.find('}') + 1 == tag.size())
        numbers[SlotOf(tag)] = static_cast<std::uint16_t>(number);
    }
    return numbers;
  }();
  return kNumbers;
}

}  // namespace

HomeLayout::HomeLayout(PartitionId partition, unsigned partition_bits)
    : slots_(std::uint64_t{1} << (kSlotBits - partition_bits)),
      first_slot_(partition.value * slots_) {
  MERIDIAN_CHECK(slots_ >= kSlotsLeast);
}

Bytes HomeLayout::Tagged(std::uint64_t slot, ByteView name) const {
  return WithHashTag(TagNumbersBySlot()[first_slot_ + slot], name);
}

PositionRange HomeLayout::Between(std::uint64_t from, std::uint64_t to) const {
  const unsigned shift = 64 - kSlotBits - PositionRange::kShift;
  return {(first_slot_ + from) << shift, (first_slot_ + to) << shift};
}

Bytes HomeLayout::ReceiptRow(ProcessId sender, std::uint32_t lane) const {
  Bytes row = Tagged(0, "r");
  AppendBigEndian(row, sender.region.value);
  AppendBigEndian(row, sender.number);
  AppendBigEndian(row, lane);
  return row;
}

Bytes HomeLayout::PageRow(std::uint64_t page) const {
  Bytes row = Tagged(1 + page % (slots_ / 2 - 1), {});
  AppendBigEndian(row, page);
  return row;
}

Bytes HomeLayout::KeyRow(ByteView name) const {
  return Tagged(slots_ / 2 + HashOf(name) % (slots_ / 2), name);
}

bool HomeLayout::IsInFirstSlot(ByteView row) const {
  return SlotOf(row) == first_slot_;
}

std::optional<Bytes> HomeLayout::RowFrom(const HomeLayout& other, ByteView row) const {
  const ByteView name = NameIn(row);
  if (row == other.KeyRow(name)) return KeyRow(name);
  if (row == other.Tagged(0, name)) return Tagged(0, name);
  if (name.size() != sizeof(std::uint64_t)) return std::nullopt;
  const auto page = ReadBigEndian<std::uint64_t>(name);
  return row == other.PageRow(page) ? std::optional(PageRow(page)) : std::nullopt;
}

Bytes HomeLayout::LogRow(ByteView name) const {
  return Tagged(1 + HashOf(name) % (slots_ / 2 - 1), name);
}

}  // namespace meridian::types
