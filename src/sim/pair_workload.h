// Runs the table of concurrent pairs (checkers/pair_checker.h) in two regions, through all faults.
//
//     set the key up in one region ──> wait until the other shows it ──> both commands at once
//
// The key's rows are held up between the regions for a while, so most races are concurrent. A race
// with a refused command, or one of unknown outcome, is not judged.

#pragma once

#include <deque>
#include <functional>

#include "base/random.h"
#include "sim/checkers/pair_checker.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

class PairWorkload {
 public:
  // The cluster must outlive this object.
  PairWorkload(SimCluster& cluster, Random random) : cluster_(cluster), random_(random) {}

  void Start();
  void Stop() { is_on_ = false; }
  // Requires a cluster at rest, and lets it run. Returns how many races were judged.
  std::size_t Check(Violations& violations);

 private:
  using Described = std::function<void(const std::string& before, const std::string& after)>;

  void Race();
  void AwaitSetup(PairRace& race, RegionId first, RegionId second, int tries);
  // Calls back only if the transaction was done.
  void Transact(RegionId region, const Bytes& key, ByteView commands, Described described);

  SimCluster& cluster_;
  Random random_;
  std::vector<RegionId> regions_;
  std::deque<PairRace> races_;
  bool is_on_ = false;
};

}  // namespace meridian::sim
