// A reader that keeps a copy of the namespace "last" by its change feed, as docs/changes.md says,
// through all faults. At rest its copy must be what the store shows.
//
//     store: cart has milk       copy: cart has nothing       "unmirrored"
//
// The copy may keep what it was told to expire during the run. After a 410 it begins again, and
// so it does once an upgrade has made one number of a value and its counter.

#pragma once

#include <map>
#include <set>

#include "api/pages.h"
#include "base/random.h"
#include "sim/checkers/violations.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

class FeedChecker {
 public:
  // The cluster must outlive this object.
  FeedChecker(SimCluster& cluster, Random random) : cluster_(cluster), random_(random) {}

  void Start();
  void Stop() { is_on_ = false; }
  // Requires a cluster at rest whose clocks agree, and lets it run.
  void Check(Violations& violations);

 private:
  using Copy = std::map<api::ChangedRow, std::string>;

  void Follow();
  bool AreNumbersWhole() const;
  void ReadPage();
  // Returns false if a row of the page could not be read.
  bool Take(const api::ChangePage& page, const std::vector<Bytes>& reads);
  void TakeRow(const api::ChangedRow& row, const api::ClientAnswer& read);
  Copy ReadStore() const;

  SimCluster& cluster_;
  Random random_;
  RegionId region_;
  Bytes cursor_;
  Copy copy_;
  std::set<std::pair<Bytes, crdt::Kind>> expiring_;
  std::uint64_t page_ = 0;  // Only the answer to the last request counts.
  std::uint64_t ends_reached_ = 0;
  bool is_on_ = false;
  bool has_halves_ = false;  // The copy may have values without their increments.
};

}  // namespace meridian::sim
