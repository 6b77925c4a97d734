// A set or map that loses its last entry loses its TTL too, or the next entry would get that.
//
// A plain request that removes an entry cannot tell whether it was the last. So where there is a
// TTL, a second request follows before the answer, and removes the TTL if the key is empty.

#pragma once

#include <optional>

#include "local/replica/replica.h"
#include "node/requests/key_request.h"

namespace meridian::node {

// Whether the request removes one member or field, and the above applies to it.
bool MayEmptyItsKey(const topology::Ring& ring, const KeyRequest& request);

// Returns the second request, unless this node's copy shows that the entry's key has no TTL.
std::optional<KeyRequest> RemovalOfTtl(Moment now, local::Replica& replica,
                                       const crdt::RowKey& entry);

}  // namespace meridian::node
