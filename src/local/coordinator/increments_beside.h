// The increments beside a value or a field, which Redis reads with it as one number
// (types/string.h). Most values have none, and requests for those need only their own row.

#pragma once

#include "local/replica/replica.h"

namespace meridian::local {

// Whether all interfaces show that number in this namespace.
bool JoinsIncrements(const topology::Ring& ring, NamespaceId space);

// Whether this copy may have any that are not deleted. `key` names the value or the field. With
// `counts_ttl`, so does a TTL that a later increment would get, which EXPIRE leaves beside a
// number.
bool MayHoldIncrements(Replica& replica, const crdt::RowKey& key, bool counts_ttl = false);

// Whether increments would change what this row of a value or field shows.
bool IsOpenToIncrements(ByteView element, const crdt::Row& row, std::uint64_t now_ms);

}  // namespace meridian::local
