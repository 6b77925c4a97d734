// The headers and calls that differ between the supported versions of RocksDB.

#pragma once

#include <rocksdb/db.h>
#include <rocksdb/version.h>

// Since version 8, <rocksdb/cache.h> only declares the class Cache.
#if ROCKSDB_MAJOR >= 8
#include <rocksdb/advanced_cache.h>
#endif

#include <memory>

namespace meridian::io {

// Calls `open` with the output parameter that DB::Open and its relatives take in this version.
template <class Open>
rocksdb::Status OpenInto(std::unique_ptr<rocksdb::DB>& database, const Open& open) {
#if ROCKSDB_MAJOR >= 10
  return open(&database);
#else
  rocksdb::DB* opened = nullptr;
  rocksdb::Status status = open(&opened);
  if (status.ok()) database.reset(opened);
  return status;
#endif
}

// The arguments are those of DB::Open, without the last.
template <class... Arguments>
rocksdb::Status OpenDatabase(std::unique_ptr<rocksdb::DB>& database,
                             const Arguments&... arguments) {
  return OpenInto(database, [&](auto* out) { return rocksdb::DB::Open(arguments..., out); });
}

// The arguments are those of DB::OpenForReadOnly, without the last.
template <class... Arguments>
rocksdb::Status OpenDatabaseReadOnly(std::unique_ptr<rocksdb::DB>& database,
                                     const Arguments&... arguments) {
  return OpenInto(database,
                  [&](auto* out) { return rocksdb::DB::OpenForReadOnly(arguments..., out); });
}

// Before version 9, a failed write to the MANIFEST disables the deletion of obsolete files.
inline rocksdb::Status ResumeFileDeletions(rocksdb::DB& database) {
#if ROCKSDB_MAJOR >= 9
  return database.EnableFileDeletions();
#else
  return database.EnableFileDeletions(/*force=*/true);
#endif
}

}  // namespace meridian::io
