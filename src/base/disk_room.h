// How much room a disk has, as far as it matters to who decides what is written.
//
//     plenty    everything
//     low       no new values of clients; deletes, copies of other nodes' writes, repair go on
//     scarce    no copies of new values either; ballots, deletes and compaction go on
//     none      nothing is written; reads go on
//
// A driver answers from a cached figure: cheap enough to ask for each request.

#pragma once

#include <cstddef>
#include <cstdint>

namespace meridian {

enum class DiskRoom : std::uint8_t { kPlenty, kLow, kScarce, kNone };

// Status pages, metrics and gossip have three levels, of which the last stands for scarce and none.
constexpr std::uint8_t LevelOf(DiskRoom room) {
  return static_cast<std::uint8_t>(room == DiskRoom::kNone ? DiskRoom::kScarce : room);
}

inline const char* NameOf(DiskRoom room) {
  constexpr const char* kNames[] = {"plenty", "low", "none"};
  return kNames[LevelOf(room)];
}

struct DiskSpace {
  std::uint64_t free_bytes = 0;  // for this process
  std::uint64_t all_bytes = 0;   // 0: unknown
};

class DiskGauge {
 public:
  virtual ~DiskGauge() = default;
  virtual DiskRoom Room() const = 0;
  virtual DiskSpace Space() const { return {}; }
  // Whether so many writes wait for flushes or compactions that no more are to be taken on.
  virtual bool IsStalled() const { return false; }
};

}  // namespace meridian
