// A partition as it travels between a node and a backup.
//
//     {seen A:1-900, after "", rows ..., to k1}      {after k1, rows ..., to ""}
//
// The rows of all pages hold at least what the first page's `seen` names: what is in that and not
// among them was overwritten or deleted. So a backup needs no pause and no snapshot.

#pragma once

#include "base/format.h"
#include "crdt/merkle_tree.h"
#include "crdt/partition_key.h"
#include "crdt/row_update.h"
#include "crdt/seen_vector.h"
#include "topology/view.h"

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

// What a row adds to the root that a backup records. This is its sum in a Merkle tree that covers
// values with a TTL, whatever the format in force, so backups of all formats are checked alike.
inline std::uint64_t RootShareOf(ByteView storage_key, const crdt::Row& row) {
  std::uint64_t share = 0;
  for (const crdt::Version& version : row.versions) {
    if (version.value) share += crdt::PrintOf(storage_key, version);
  }
  return share;
}

struct RootedPage {
  BackupPage page;
  // What its rows add to the root, with the values that were left out. The node sends the last page
  // only if the rows of all pages match its Merkle tree.
  std::uint64_t root_share = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(page, root_share);
  }
};

// What a region is to go by while it is restored without its gateways.
struct RestoredLayout {
  topology::Layout layout;
  Format format = kOldestFormat;
  // Whether another region goes by it. Only then may it follow a view that the region has already.
  bool is_in_force = false;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(layout, format, is_in_force);
    codec::Require(IsKnownFormat(format), "unknown format");
  }
};

}  // namespace meridian::api
