// A partition as it travels between a node and a backup.
//
//     {seen A:1-900, after "", rows ..., to k1}      {after k1, rows ..., to ""}
//
// The rows of all pages hold at least what the first page's `seen` names: what is in that and not
// among them was overwritten or deleted. So a backup needs no pause and no snapshot.

#pragma once

#include "crdt/partition_key.h"
#include "crdt/row_update.h"
#include "crdt/seen_vector.h"

namespace meridian::api {

struct BackupPage {
  crdt::PartitionKey partition;
  crdt::SeenVector seen;
  Bytes after;  // storage keys; empty: from the partition's beginning
  Bytes to;     // inclusive; empty: to its end
  std::vector<crdt::RowUpdate> rows;

  static constexpr std::size_t kBytes = 256 << 10;  // and one row more

  template <class Archive>
  void serialize(Archive& archive) {
    archive(partition, seen, after, to, rows);
  }
};

}  // namespace meridian::api
