// What moves of keys (topology/key_moves.h) mean for backups and restores.
//
// Namespaces are saved at different times, so no backup may overlap a move. A saved key whose
// prefix has moved since would be hidden in its former namespace, so no restore may put it there.

#pragma once

#include <string>
#include <vector>

#include "api/restore_plan.h"
#include "base/result.h"
#include "topology/topology.h"

namespace meridian::cli {

// The second is for the end of a backup, and also fails if a move may have come and gone.
Result<Done> RequireNoMove(const topology::Topology& topology);
Result<Done> RequireNoMoveSince(const topology::Topology& began, const topology::Topology& now);

// A prefix that a namespace had only in the backup, or has only now.
struct MovedPrefix {
  std::string text;  // This is a clause such as `prefix "sess:" belongs to namespace app now`.
  const topology::Namespace* other = nullptr;  // It has the prefix now, or had it in the backup.
};

// The namespaces of the first are the target's, and those of the second are saved ones.
std::vector<MovedPrefix> PrefixesLostSince(const api::SavedRegion& saved,
                                           const topology::Topology& target,
                                           const api::NamespaceMatch& match);
std::vector<MovedPrefix> PrefixesGainedSince(const api::SavedRegion& saved,
                                             const topology::Topology& target,
                                             const api::NamespaceMatch& match);

// Fails if the namespace may have keys that were moved into it, and that the backup cannot tell
// from new ones.
Result<Done> RequireSameKeyRange(const api::SavedRegion& saved, const topology::Topology& target,
                                 const api::NamespaceMatch& match);

// Returns why the snapshot of a home cannot replace the keys of that namespace, or an empty text.
std::string ObjectionToSnapshot(const api::SavedRegion& saved, const topology::Topology& target,
                                const api::NamespaceMatch& match);

}  // namespace meridian::cli
