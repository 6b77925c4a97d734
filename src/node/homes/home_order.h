// Runs a request to a home as an ordered batch, on the sequencer's copy of the home's partition.

#pragma once

#include <memory>

#include "api/command.h"
#include "local/membership/shortage.h"
#include "local/ordered/ordered_batch.h"
#include "node/requests/machine_options.h"
#include "topology/ring.h"

namespace meridian::homelog {
class Member;
}

namespace meridian::node {

class AwaitedDatabases;
class ChangeTracker;
class RowJournal;
class WatchedKeys;

struct HomeOrderTerms {
  std::shared_ptr<const homelog::Member> member;  // This is null unless the home has a log.
  std::shared_ptr<const RowJournal> journal;      // This is null unless it reads for a backup.
  const AwaitedDatabases& awaited;
  WatchedKeys& watched;
  ChangeTracker& changes;
  local::Shortage shortage;
  Instant arrived_at;
};

// Returns why the home refuses new values, or an empty text. `member` is null without a log.
std::string WhyHomeHasNoRoom(Instant now, const topology::Ring& ring, local::Shortage shortage,
                             const homelog::Member* member);

// The order has neither ticket nor times. Requires a namespace of a home. All that is referred to
// outlives it.
local::BatchOrder OrderOfHomeStep(const api::Transact& step, const topology::Namespace& space,
                                  const topology::Ring& ring, const RingNodeOptions& options,
                                  HomeOrderTerms given);

}  // namespace meridian::node
