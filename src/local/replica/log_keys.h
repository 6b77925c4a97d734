// Keys and values of the `log` and `dead` columns and of the seen vectors' checkpoints in `meta`.
//
//     log   placement (2) | partition (2) | actor (8) | sequence (8)
//           -> version (1) | the row's storage key without placement and token
//     dead  placement (2) | partition (2) | expires, ms (8) | actor (8) | sequence (8)
//           -> as in `log`
//     meta  "seen" | placement (2) | partition (2)  ->  version (1) | seen vector
//           "floor" | placement (2) | partition (2)  ->  version (1) | seen vector
//           "filling" | placement (2) | partition (2)  ->  nothing: the partition lacks rows
//
// Big endian, so a partition's log is contiguous and an actor's dots are in order. The token is
// left out of the value: it is a function of the rest.

#pragma once

#include <vector>

#include "base/bytes.h"
#include "base/result.h"
#include "crdt/dot.h"
#include "crdt/row.h"
#include "topology/ring.h"

namespace meridian::local {

Bytes LogKey(crdt::PartitionKey partition, const crdt::Dot& dot);
// The first key after every dot of the partition.
Bytes LogEnd(crdt::PartitionKey partition);
// Requires a key made by LogKey.
crdt::Dot DotOfLogKey(ByteView log_key);

Bytes LogValue(ByteView storage_key);
// The row's storage key; kCorrupt when `value` is no log value.
Result<Bytes> StorageKeyOfLog(crdt::PartitionKey partition, ByteView value);

// Where it is noted when a version expires: those of a partition in that order. A note of a timer,
// a mark or a carried deadline has actor 0, and the hash of the storage key for its sequence.
struct Expiry {
  std::uint64_t expires_ms = 0;
  crdt::Dot dot;

  friend auto operator<=>(const Expiry&, const Expiry&) = default;
};
// Returns the entries that the expiry index has for this row, in ascending order.
std::vector<Expiry> ExpiriesOf(ByteView storage_key, const crdt::Row& row);
Bytes ExpiryKey(crdt::PartitionKey partition, const Expiry& expiry);
// Requires a key made by ExpiryKey.
Expiry ExpiryOfKey(ByteView key);

Bytes SeenCheckpointKey(crdt::PartitionKey partition);
Bytes FloorKey(crdt::PartitionKey partition);
Bytes IncompleteKey(crdt::PartitionKey partition);

}  // namespace meridian::local
