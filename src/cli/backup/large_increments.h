// Adds amounts of any size to counters, although one native increment adds at most 2^53.
//
// An amount is first tried as one INCRBY or HINCRBY, which takes 64 bits. Redis' rules refuse that
// before an upgrade is finalized, and beside a text or another type. It is then added in steps, of
// which there are at most 1,024.

#pragma once

#include <cstdint>
#include <vector>

#include "cli/backup/restore_lock.h"
#include "cli/data/session.h"

namespace meridian::cli {

inline constexpr std::int64_t kIncrementStepMax = std::int64_t{1} << 53;

inline bool FitsOneIncrement(std::int64_t amount) {
  return amount >= -kIncrementStepMax && amount <= kIncrementStepMax;
}

// Requires distinct counters that exist, so that each keeps its TTL. Returns an answer for each.
// After a failure, a part of that amount may have been added.
std::vector<api::ClientAnswer> AddLargeAmounts(const Session& session, const RestoreLock& lock,
                                               std::vector<api::Increment> increments);

}  // namespace meridian::cli
