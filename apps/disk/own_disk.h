// How meridiand comes by its disk, and what it does when that is damaged
// (docs/adr/0031-damaged-disks.md).
//
//     start ─> inspect ─> open ─> run ── damage ──> write DAMAGED ─> exec ─> start
//                 └── damage ──┴─> the rule ─> salvage ─> open ─> run, and be filled by peers
//                                      └─> refuse; every file stays as it is

#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "api/report.h"
#include "base/ports.h"
#include "base/result.h"
#include "io/rocksdb/rocksdb_storage.h"
#include "io/rocksdb/store_directory.h"
#include "local/transfer/disk_owner.h"
#include "topology/topology.h"

namespace meridian::io {
class DamagedStore;
}
namespace meridian::local {
class DiskIdentity;
}

namespace meridian::apps {

struct DiskSetup {
  topology::Topology topology;
  local::DiskOwner owner;
  io::RocksdbStorage::Options options;
  std::uint64_t reserve_bytes = 0;  // that a salvage must leave free
  bool is_salvage_ordered = false;
  std::string salvage_command;  // that orders one, for people
  std::vector<std::string> command_line;
};

class OwnDisk {
 public:
  // Each shard has one, which its thread makes and opens. `log` outlives it.
  OwnDisk(DiskSetup setup, Log& log);
  ~OwnDisk();
  OwnDisk(const OwnDisk&) = delete;
  OwnDisk& operator=(const OwnDisk&) = delete;

  // After a success, StopOnDiskError on this thread restarts the process if the error is damage.
  Result<Done> Open();
  // The same as StopOnDiskError, for any other thread.
  [[noreturn]] void Stop(const Error& error);
  bool was_salvaged() const { return was_salvaged_; }
  io::RocksdbStorage& storage() { return *storage_; }

  // Call this when the batch can be read from `disk`.
  void OnApplied(const WriteBatch& batch, const Storage& disk);
  // The process was told to stop. Damage is still noted, but it does not start again.
  static void StayDown();

  // For /status and /metrics.
  std::size_t CountDamagedStores() const { return directory_.DamagedStores().size(); }
  void Describe(api::Report& report) const;

 private:
  void OnDamage(const Error& error);
  Result<Done> Refusal(const Result<Done>& own) const;
  Result<Done> RequireOwnUntouched() const;
  Result<Done> Examine();
  Result<Done> OpenStore();
  Result<Done> SalvageOrRefuse(const std::string& damage);
  Result<Done> Build(const io::DamagedStore& store, const local::DiskIdentity& identity);
  local::DiskIdentity IdentityOf(const io::DamagedStore& store) const;
  void FollowIdentity(const Storage& disk);
  void CopyIdentity(const Storage& disk);

  DiskSetup setup_;
  Log& log_;
  io::StoreDirectory directory_;
  std::unique_ptr<io::RocksdbStorage> storage_;
  bool was_salvaged_ = false;
  std::atomic<bool> is_open_ = false;
};

}  // namespace meridian::apps
