// Has a region that joins compared with another one, row by row where sums differ, before it opens.
//
//     proof.Advance(now, {eu_west, us_east})    each second, once nothing is missing here
//     true ─> a whole comparison with one of them has ended; what was wrong has been mended
//
// That nothing is missing is what seen vectors say. This is what the rows say
// (wan/audit/region_audit.h).

#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "wan/audit/region_audit.h"

namespace meridian::wan {

class JoinProof {
 public:
  // `audit` outlives this.
  explicit JoinProof(RegionAudit& audit) : audit_(audit) {}

  // `others`: regions that hold the same and can be heard, the best to ask first.
  bool Advance(Moment now, const std::vector<RegionId>& others);
  void Reset();

 private:
  RegionAudit& audit_;
  std::optional<std::uint64_t> comparison_;  // that is under way
  std::size_t tries_ = 0;
  bool is_proven_ = false;
};

}  // namespace meridian::wan
