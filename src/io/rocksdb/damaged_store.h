// Reads what is left of a damaged store, without changing any file.
//
//     the logs     every intact record, also behind damage; the last write of each key counts
//     the store    opened read-only, so that deletions count; a scan skips what it cannot read
//     the tables   one by one, for the ranges that the scan skipped, or all if the store won't
//                  open; their references to blob files are followed
//
// Only bytes with a correct checksum are shown. But a key may be shown in several states, in an old
// state alone, or although it was deleted, so the reader must merge (local/salvage/salvage.h).

#pragma once

#include <array>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "base/bytes.h"
#include "base/ports.h"
#include "io/rocksdb/store_directory.h"

namespace rocksdb {
class ColumnFamilyHandle;
class DB;
}  // namespace rocksdb

namespace meridian::io {

class DamagedStore {
 public:
  using Visit = std::function<void(const Entry&)>;

  explicit DamagedStore(StoreDirectory directory);
  ~DamagedStore();
  DamagedStore(const DamagedStore&) = delete;
  DamagedStore& operator=(const DamagedStore&) = delete;

  void Read(Column column, const Visit& visit) const;

 private:
  using LastWrites = std::map<Bytes, std::optional<Bytes>, std::less<>>;
  class LogCollector;

  void ReadLogs();
  void OpenReadOnly();

  StoreDirectory directory_;
  std::array<LastWrites, kColumnCount> logged_;
  std::unique_ptr<rocksdb::DB> db_;  // null: it does not open
  std::vector<rocksdb::ColumnFamilyHandle*> families_;
};

}  // namespace meridian::io
