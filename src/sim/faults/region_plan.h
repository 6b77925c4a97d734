// A region that comes into the running system, in some runs; in some of these it goes again.
//
//     7 s    region 4 starts, with a file that is not applied yet
//     8 s    applied at some node of region 1; again each second until it is decided
//            it has opened: does it hold all that the others held then?
//     later  it leaves: it is told to, ships what it has, and is removed
//            or it gives a placement up first, while clients write there, and erases it
//            or it dies: all of it at once; it is removed, returns, and is rescued
//     then   what its clients were told is written is in the other regions
//
// Unlike other faults this goes on after the healing: a region that was started is to end as a
// whole one, or as one that nobody misses.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "base/random.h"
#include "sim/checkers/held_dots.h"
#include "sim/checkers/violations.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

struct RegionChanges {
  enum class Then : std::uint8_t { kStays, kLeaves, kDies, kGivesUp };

  std::optional<Duration> joins_after;  // none: no region comes
  Then then = Then::kStays;

  bool is_on() const { return joins_after.has_value(); }
  std::string ToString() const;
};

RegionChanges DrawRegionChanges(Random& random);

class RegionPlan {
 public:
  // Both outlive this.
  RegionPlan(SimCluster& cluster, RegionChanges changes, Random random, Violations& violations)
      : cluster_(cluster), changes_(changes), random_(random), violations_(violations) {}

  void Start();
  // The faults are over: a region that has gone may be forgotten by the checkers.
  void Heal() { is_healed_ = true; }
  // Whether every region has all that it is to hold; what is missing, else.
  std::optional<std::string> Complaint() const;
  // Whether what the region had acknowledged before it went is elsewhere.
  void Check();

 private:
  enum class Phase : std::uint8_t {
    kComing,
    kServing,
    kLeaving,
    kDead,
    kReturned,
    kGone,
    kOver,
    kGivingUp,
    kErasing
  };

  void Begin();
  void Step();
  Phase Next();
  Phase Come();
  Phase Serve();
  Phase GiveUp();
  Phase Erase();
  Phase Leave();
  Phase Return();
  Phase Rescue();
  Phase Forget();
  void CheckItIsWhole();
  void Write();
  void Apply(topology::Topology next);
  void ApplyRemoval(bool for_good);
  std::vector<ProcessId> Processes() const;
  // What its gateway says of it; nothing when that is down.
  std::optional<wan::RegionLifeFigures> Life() const;

  SimCluster& cluster_;
  RegionChanges changes_;
  Random random_;
  Violations& violations_;
  Phase phase_ = Phase::kComing;
  RegionId comer_;
  bool is_healed_ = false;
  std::optional<HeldDots> held_elsewhere_;  // when the order to join was first given
  std::set<Bytes> promised_;                // values that the region acknowledged
  int writes_ = 0;
};

}  // namespace meridian::sim
