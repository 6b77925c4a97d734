// Looks for the damage that RocksDB would not report when it opens a store, or would make worse.
//
//     a wrong length in a log or the MANIFEST   it would drop the records that follow
//     no CURRENT                                it would begin a new store, and delete the tables
//     no log at all, a column family missing    it would go on without their rows
//     a file that changed after a clean stop    it would take a shorter log for the work of a crash
//
// Nothing is changed, and tables are not read. Requires the directory's lock.

#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "io/rocksdb/store_directory.h"

namespace meridian::io {

struct TornLog {
  std::string path;
  std::size_t intact_bytes = 0;
};

struct StoreInspection {
  std::string damage;  // for people; empty: none was found
  std::vector<TornLog> torn;
};

StoreInspection InspectStore(const StoreDirectory& directory);

// What is wrong with CURRENT or the MANIFEST; empty if nothing is. A torn MANIFEST is damaged,
// because the logs that its last record replaced may be gone.
std::string DamageOfManifest(const StoreDirectory& directory);
// Likewise when the MANIFEST lacks a column family. A store of format 1 does, too.
std::string DamageOfFamilies(const StoreDirectory& directory);

}  // namespace meridian::io
