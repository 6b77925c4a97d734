// Judges one row by what the replicas of two regions show of it: which region is wrong, and whether
// the other can mend it. A pure function.
//
//     us-east: x x x    eu-west: - - -    each of them has seen it      eu-west lost the row
//     us-east: x x x    eu-west: x - x                                  eu-west mends that itself
//     us-east: x x x    eu-west: - - -    none of them has seen it      it is on its way
//
// The judge is that of the ring's own audit (local/repair/audit_verdict.h) with the copies of both
// regions before it, so what it needs to know of collected rows it needs to know once.

#pragma once

#include <optional>
#include <vector>

#include "local/repair/audit_verdict.h"

namespace meridian::wan {

struct RegionFinding {
  std::size_t wrong = 0;  // which of the two regions
  local::AuditCause cause = local::AuditCause::kMissingRow;
  std::optional<NodeId> source;   // of the other region, whose copy is right; none: left alone
  std::vector<Fixed64> expected;  // digests of the wrong copies, each once; 0: there is none
  bool replaces = false;          // the wrong copies are worth nothing
};

struct RowVerdict {
  // The replicas of a region differ from each other, and its own audit will mend them.
  bool left_to_ring = false;
  std::vector<RegionFinding> findings;  // at most one a region
};

// `first` and `second` are the copies of the same row in the two regions; node ids are those of
// each. Requires a copy in each.
RowVerdict JudgeRegions(const std::vector<local::Copy>& first,
                        const std::vector<local::Copy>& second);

}  // namespace meridian::wan
