// Whose wall clocks are far from the others' (docs/adr/0072-honest-figures.md).
//
//     asked at 10.00, answered at 10.08, it said 3610.04     it is 3599.96 to 3600.04 s ahead
//
// A reading is an interval that surely holds the offset. Delay widens it and never moves it off the
// truth, so a slow link or a long queue is not taken for skew. The clocks that are right are the
// largest group that agrees, where every region has the same weight.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/time.h"
#include "topology/topology.h"

namespace meridian::api {

// Clocks that are surely further apart than this disagree. The alerts have the same limit.
inline constexpr Duration kClockSkewMax = std::chrono::seconds(2);

// How far a clock is ahead of the observer's. Both are negative if it is behind.
struct ClockOffset {
  Duration least{};
  Duration most{};

  // The value nearest to zero that it may have.
  Duration Proven() const;
  ClockOffset operator+(const ClockOffset& other) const {
    return {least + other.least, most + other.most};
  }
};

// The clock showed `clock_ms` at some moment between the two others, which are the observer's.
ClockOffset OffsetOfClock(std::uint64_t clock_ms, WallTime asked, WallTime answered);

struct ClockReading {
  std::string process;
  RegionId region;
  ClockOffset offset;
};

class ClockComparison {
 public:
  // All readings are of one observer. Of several of one process, the narrowest counts.
  explicit ClockComparison(const std::vector<ClockReading>& readings);

  std::size_t size() const { return clocks_.size(); }
  // No two clocks are further apart than this.
  Duration SpreadAtMost() const;
  // Whether a greater part of this region's clocks is off than of the other's. Both must have been
  // read. So some region is always worse than no other.
  bool IsWorse(RegionId region, RegionId other) const;
  // Whole sentences that say who is off, and by how much. There are none if all agree.
  std::vector<std::string> Findings(const topology::Topology& topology) const;

 private:
  struct Clock {
    ClockReading reading;
    double weight = 0;
    Duration ahead{};  // This is zero unless it is off; otherwise it is off by at least so much.
  };

  void FindWhoIsOff();
  std::vector<const Clock*> ClocksOf(RegionId region) const;

  std::vector<Clock> clocks_;
  bool is_tied_ = false;
};

}  // namespace meridian::api
