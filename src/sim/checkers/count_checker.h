// Checks counts and locks across the loss of a region's disks.
//
//     a count          includes every acknowledged increment, and at most the uncertain ones too
//     an id or a lock  is never given twice, unless its region had to serve without its past

#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "base/bytes.h"
#include "base/ids.h"
#include "sim/checkers/violations.h"

namespace meridian::sim {

class CountChecker {
 public:
  // `violations` must outlive this object.
  explicit CountChecker(Violations& violations) : violations_(violations) {}

  // An increment is uncertain from when it is sent until it is acknowledged or refused.
  void OnIncrementSent(const Bytes& counter) { ++counts_[counter].uncertain; }
  void OnIncrementEnded(const Bytes& counter, bool is_acknowledged);
  // The region has given a client something that only one may have: a lock, or a counter's value.
  void OnPromised(RegionId region, const Bytes& what);
  void ForgivePromisesOf(RegionId region) { forgiven_.insert(region); }
  // Call this at rest.
  void CheckCount(RegionId region, const Bytes& counter, std::int64_t found);

 private:
  struct Count {
    std::int64_t acknowledged = 0;
    std::int64_t uncertain = 0;
  };

  Violations& violations_;
  std::map<Bytes, Count> counts_;
  std::set<std::pair<RegionId, Bytes>> promised_;
  std::set<RegionId> forgiven_;
};

}  // namespace meridian::sim
