// When a whole set, map or counter ends: one row beside its elements, however many they are.
//
//     milk, eggs added at 12:00     ends at 12:30     tea added at 12:40
//     read at 12:29: eggs milk      at 12:31: nothing       at 12:41: tea, which has no end
//
// An element belongs to the life in which its stamp lies, so a write reads no quorum to find its
// life. Readers hide what is stamped before the *horizon*: the latest end that their clock has
// passed. Nothing is destroyed by that, so a clock that is ahead takes nothing from other readers.
// What has ended for everybody is erased later (local/collection/life_sweep.h).
//
// Of ends that were given concurrently the longest wins, and "never" is longest.
//
// Only format 2 wrote lives. They are read as a part of the header (crdt/types/header.h).

#pragma once

#include <cstdint>
#include <vector>

#include "crdt/row.h"
#include "crdt/types/write_request.h"

namespace meridian::crdt {

struct Life {
  std::vector<std::uint64_t> ended_ms;  // of the last lives before this one, ascending
  std::uint64_t ends_ms = 0;            // milliseconds since 1970; 0: never

  // 0: nothing has ended.
  std::uint64_t HorizonAt(std::uint64_t now_ms) const;
  // The end of the present life; 0: it has none.
  std::uint64_t EndAt(std::uint64_t now_ms) const { return ends_ms > now_ms ? ends_ms : 0; }
  std::uint64_t LeftAt(std::uint64_t now_ms) const {
    return ends_ms > now_ms ? ends_ms - now_ms : 0;
  }
  // Writes are stamped above this, so that a slow clock puts none into a life that is over.
  Stamp Begin() const { return {ended_ms.empty() ? 0 : ended_ms.back() << 16}; }

  friend bool operator==(const Life&, const Life&) = default;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(ended_ms, ends_ms);
  }
};

// What the versions of a life's row say together.
Life LifeOf(const Row& row);
Life Merged(const std::vector<Life>& all);

inline bool HasEnded(const Version& version, std::uint64_t horizon_ms) {
  return static_cast<std::uint64_t>(version.stamp.milliseconds()) < horizon_ms;
}
// A member's or a field's row as its readers see it.
Row WithoutEnded(Row row, std::uint64_t horizon_ms);

}  // namespace meridian::crdt
