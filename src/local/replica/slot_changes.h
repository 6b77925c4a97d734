// When each hash slot last took a write that its partition's sequencer may not know of.
//
// Times are counts of PartitionLog::changes(). Placements share the slots, which only makes a slot
// seem to change more often.

#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "base/big_endian.h"
#include "base/cluster_slot.h"
#include "base/ids.h"

namespace meridian::local {

inline std::uint16_t SlotOfToken(Token token) {
  return static_cast<std::uint16_t>(token.value >> (64 - kSlotBits));
}

class SlotChanges {
 public:
  // `is_regional` says that this region has minted the dot.
  void Note(ByteView storage_key, bool is_regional, std::uint64_t at) {
    if (storage_key.size() < sizeof(PlacementId) + sizeof(Token)) return NoteAll(at);
    const Token token{ReadBigEndian<std::uint64_t>(storage_key.substr(sizeof(PlacementId)))};
    Times& times = slots_[SlotOfToken(token)];
    times.any = at;
    if (is_regional) times.regional = at;
  }
  // Dots have come whose rows are not known.
  void NoteAll(std::uint64_t at) { all_ = at; }

  std::uint64_t ChangedAt(std::uint16_t slot) const { return std::max(all_, Of(slot).any); }
  // Only these changes can be the work of another sequencer.
  std::uint64_t ChangedInRegionAt(std::uint16_t slot) const {
    return std::max(all_, Of(slot).regional);
  }

 private:
  struct Times {
    std::uint64_t any = 0;
    std::uint64_t regional = 0;
  };
  const Times& Of(std::uint16_t slot) const { return slots_[slot % slots_.size()]; }

  std::vector<Times> slots_ = std::vector<Times>(std::size_t{1} << kSlotBits);
  std::uint64_t all_ = 0;
};

}  // namespace meridian::local
