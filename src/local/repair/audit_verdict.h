// Judges one row by what its replicas show: which copy is wrong, and which replica can repair it. A
// pure function.
//
//     1: ctx {A:3} [A:3 "x"]    2: ctx {A:3} [A:3 "y"]    3: ctx {A:3} [A:3 "x"]
//     nobody's disk deviates from his tree: two against one, 2 is wrong (content), 1 mends it
//
// A version that is missing where its dot has not been seen is in flight, and no finding. Neither
// is a version that a replica has overwritten: then its context covers the dot, and covers more
// than the context of the replica that still has the version. (A replica whose context covers
// another's, and that has seen the same dots of it, knows every overwriting the other knows; if it
// still has the version, the other lost it.) Nor is a row or a tombstone that a replica has
// collected: that lies below the stable cut, which everybody holds. Who does not hold it in what it
// lists has listed its rows earlier, or was away, and says nothing about what was collected since.
//
// Nor is a version that has expired by the clock of the replica that lacks it, or of the one that
// has it: it is erased only when all clocks have passed its expiry. No third clock has a say, so
// one that is far ahead does not keep the other replicas from being compared.

#pragma once

#include <optional>
#include <vector>

#include "crdt/seen_vector.h"
#include "local/messages/audit_messages.h"

namespace meridian::local {

// What one replica shows of the row.
struct Copy {
  NodeId node;
  const RowPrint* row = nullptr;  // null: it has none
  const crdt::SeenVector* seen = nullptr;
  bool deviates = false;  // its leaf is not what its tree says: its disk is in doubt
  const crdt::SeenVector* cut = nullptr;  // below it rows were collected; null: none were
  std::uint64_t now_ms = 0;               // Its clock when it listed the row.
};

struct Finding {
  NodeId wrong;
  AuditCause cause = AuditCause::kMissingRow;
  std::optional<NodeId> source;  // who can mend it; none: reported and left alone
  bool replaces = false;
};

// Returns at most one finding for each copy. Requires that all copies are of one row.
std::vector<Finding> Judge(const std::vector<Copy>& copies);

}  // namespace meridian::local
