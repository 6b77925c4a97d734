// The incarnations of one node. None is used twice, even if the disk is lost or replaced by an old
// copy, and no peer remembers the node.
//
//     clock         100          101          102
//     first run     starts ───── uses 101 ─── uses 102, and loses its disk
//     second run                              starts ───── uses 103
//
// An incarnation counts seconds since 1970, and is used only once the clock has reached it. A start
// waits for the next second, so it is above all earlier ones without knowing them. Further ones
// follow without gaps, so a node that has run for a while never waits for them.
//
// Two starts do not wait. A disk that was last started over a minute ago takes the present second
// and the one before. That is wrong only if it is a copy, and another start was just now. And a
// clock that is behind what the disk or the peers remember proves nothing, so a random step is
// added instead. A node with an empty disk also goes by its peers' clocks (transfer/peer_clocks.h).
//
// A clock can repeat itself unnoticed. So a node also asks who remembers it, in its own region
// (transfer/disk_check.h) and in the others (node/region_loading.h).

#pragma once

#include <cstdint>
#include <optional>

#include "base/turn.h"
#include "crdt/seen_vector.h"
#include "local/part.h"

namespace meridian::local {

// The seconds since 1970, within the range that leaves room for incarnations above them.
std::uint32_t IncarnationAt(WallTime wall);

// Returns 0 if the node has minted none of these dots.
std::uint32_t HighestIncarnationIn(const crdt::SeenVector& dots, ProcessId node);

class Incarnations final : public Part {
 public:
  // The turn must outlive this object.
  explicit Incarnations(Turn& turn) : turn_(turn) {}

  // Reads the stored incarnation. Call this once, before anything else.
  void Load();
  // The process has the disk, so every earlier run has ended. Later steps of the wall clock are
  // ignored. Without this call, there is no clock to go by.
  void StartClock(Moment now);
  bool MayBegin(Instant now) const { return lowest_ <= ReachedAt(now); }
  // Chooses and stores the first incarnation of this start. It is above the stored one, and above
  // `known`, which peers remember. `chance` differs at every start.
  std::uint32_t Begin(Instant now, std::uint32_t known, std::uint64_t chance);

  // The batch after which `number` may be used, or nothing while the clock has not reached it. A
  // batch is written when it has, so callers can try again whenever one becomes durable.
  std::optional<BatchId> Claim(std::uint32_t number);
  // An earlier disk has used this one. If the clock has not reached it, the clock proves nothing.
  void Pass(std::uint32_t used);
  // The highest one that was stored on this disk; 0 on an empty one.
  std::uint32_t latest() const { return latest_; }

  void Tick(Moment now) override;
  Instant NextDeadline() const override;

 private:
  std::uint32_t ReachedAt(Instant now) const;
  Instant TimeOf(std::uint32_t number) const;
  void Store(std::uint32_t number);

  Turn& turn_;
  std::uint32_t latest_ = 0;
  BatchId latest_in_;
  std::uint32_t lowest_ = 0;  // that this start may take
  // A second of the wall clock, and when it began. Nothing while the clock proves nothing.
  std::uint32_t second_ = 0;
  std::optional<Instant> second_began_;
  std::uint32_t reached_ = UINT32_MAX;
  std::optional<std::uint32_t> awaited_;
};

}  // namespace meridian::local
