// How RocksDB 7.8.3 is set up for a node; the reasons stand next to each option.

#pragma once

#include <rocksdb/db.h>

#include <vector>

#include "io/rocksdb/rocksdb_storage.h"

namespace meridian::io {

// All rows of one key begin with its placement and token (crdt/row_key.h). The Bloom filters of
// `data` hold these prefixes as well as whole row keys.
inline constexpr std::size_t kKeyPrefixBytes = 10;

rocksdb::DBOptions DatabaseOptions(const RocksdbStorage::Options& options);

// The options of every read. An iterator made with others may end early and report no error.
rocksdb::ReadOptions CheckedReadOptions();

// One a Column, in its order, then RocksDB's `default`, which has nothing of ours.
std::vector<rocksdb::ColumnFamilyDescriptor> ColumnFamilies(const RocksdbStorage::Options& options);

}  // namespace meridian::io
