#include "disk/own_disk.h"

#include <atomic>
#include <cstdlib>
#include <mutex>
#include <utility>

#include "base/capability.h"
#include "base/fail_stop.h"
#include "io/process/files.h"
#include "io/process/restart.h"
#include "io/rocksdb/damaged_store.h"
#include "io/rocksdb/store_inspection.h"
#include "local/salvage/disk_identity.h"
#include "local/salvage/salvage.h"
#include "local/salvage/salvage_rule.h"

namespace meridian::apps {
namespace {

constexpr const char* kRunbook = "docs/runbooks/a-disk-is-damaged.md";

// The machine of this thread reads that disk.
thread_local OwnDisk* disk_of_thread = nullptr;
std::atomic<bool> stays_down = false;
std::mutex ending;

}  // namespace

OwnDisk::OwnDisk(DiskSetup setup, Log& log)
    : setup_(std::move(setup)), log_(log), directory_(setup_.options.path) {
  setup_.options.on_damage = [this](const Error& error) { Stop(error); };
  disk_of_thread = this;
  static std::once_flag is_handled;
  std::call_once(is_handled, [] {
    OnDiskError() = [](const Error& error) {
      if (disk_of_thread != nullptr) disk_of_thread->OnDamage(error);
    };
  });
}

void OwnDisk::Stop(const Error& error) {
  OnDamage(error);
  StopOnDiskError(error);
}

OwnDisk::~OwnDisk() {
  storage_.reset();
  disk_of_thread = nullptr;
}

void OwnDisk::StayDown() {
  stays_down = true;
}

// In whichever thread has met the damage. Only a written note leads to a restart, and a start that
// finds one either keeps one more damaged store or ends. So there is no endless loop.
void OwnDisk::OnDamage(const Error& error) {
  if (!is_open_ || error.code == ErrorCode::kIo) return;
  ending.lock();  // A second thread waits here for the end of the process.
  log_.Write(Severity::kError, "this disk is damaged: " + error.message);
  const Result<Done> noted = io::WriteFile(directory_.NotePath(), error.message + '\n');
  if (!noted) {
    log_.Write(Severity::kError, "stopping: " + noted.error().message);
  } else if (!stays_down) {
    const Error failed = io::RestartThisProcess(setup_.command_line);
    log_.Write(Severity::kError, "stopping: " + failed.message);
  }
  std::_Exit(1);
}

Result<Done> OwnDisk::Open() {
  if (auto examined = Examine(); !examined) return examined;
  Result<Done> opened = OpenStore();
  if (opened || opened.error().code != ErrorCode::kCorrupt || was_salvaged_) return opened;
  {
    const auto lock = directory_.Lock();
    if (!lock) return opened;
    if (auto salvaged = SalvageOrRefuse(opened.error().message); !salvaged) return salvaged;
  }
  return OpenStore();
}

Result<Done> OwnDisk::Refusal(const Result<Done>& own) const {
  return Fail(own.error().code, directory_.path() + ' ' + own.error().message);
}

// Opening a store rewrites some of its files, so it is first judged without being touched. If it
// cannot be read that way, it is missing, in use or damaged, and what follows says which.
Result<Done> OwnDisk::RequireOwnUntouched() const {
  const auto untouched = io::RocksdbStorage::OpenReadOnly(directory_.path(), {Column::kMeta});
  if (!untouched) return Done{};
  const Result<Done> own = local::RequireOwnDisk(**untouched, setup_.owner);
  if (own || own.error().code == ErrorCode::kIo) return Done{};
  return own.error().code == ErrorCode::kInvalidArgument ? Refusal(own) : own;
}

Result<Done> OwnDisk::Examine() {
  const auto lock = directory_.Lock();
  if (!lock) {
    Result<Done> own = RequireOwnUntouched();
    if (!own && own.error().code == ErrorCode::kInvalidArgument) return own;
    return Done{};
  }
  if (auto installed = directory_.Install(); !installed) return installed;
  io::StoreInspection found = io::InspectStore(directory_);
  if (found.damage.empty()) {
    Result<Done> own = RequireOwnUntouched();
    if (own) {
      found.damage = io::DamageOfFamilies(directory_);
    } else if (own.error().code != ErrorCode::kInvalidArgument) {
      found.damage = "its owner: " + own.error().message;
    } else if (io::FileExists(directory_.OwnerPath())) {
      // A store without an owner looks like one of format 1, but that never has the copy. Another
      // node's store is refused before a salvage.
      found.damage = "its owner is missing";
    } else {
      return own;
    }
  }
  if (found.damage.empty() && io::FileExists(directory_.NotePath())) {
    const std::vector<std::string> note = io::LastLines(directory_.NotePath(), 1);
    found.damage = directory_.NotePath() + " says so: " + (note.empty() ? "" : note.front());
  }
  if (!found.damage.empty()) {
    return SalvageOrRefuse("data directory " + directory_.path() + " is damaged (" + found.damage +
                           ')');
  }
  if (found.torn.empty()) return Done{};
  const local::DiskIdentity identity = IdentityOf(io::DamagedStore(directory_));
  if (!identity.is_own()) return Refusal(identity.is_own());
  for (const io::TornLog& torn : found.torn) {
    if (auto cut = io::TruncateFile(torn.path, torn.intact_bytes); !cut) return cut;
    log_.Write(Severity::kInfo, "dropped the torn last record of " + torn.path);
  }
  return Done{};
}

Result<Done> OwnDisk::OpenStore() {
  is_open_ = true;  // A compaction may begin before Open returns.
  auto opened = io::RocksdbStorage::Open(setup_.options);
  if (!opened) {
    is_open_ = false;
    return opened.failure();
  }
  storage_ = std::move(*opened);
  Result<Done> own = local::RequireOwnDisk(*storage_, setup_.owner);
  if (own) {
    FollowIdentity(*storage_);
    return own;
  }
  storage_.reset();
  is_open_ = false;
  if (own.error().code == ErrorCode::kInvalidArgument) return Refusal(own);
  return own;
}

local::DiskIdentity OwnDisk::IdentityOf(const io::DamagedStore& store) const {
  local::DiskIdentity identity(setup_.owner);
  store.Read(Column::kMeta, [&](const Entry& entry) { identity.Offer(entry); });
  if (const auto copy = io::ReadFile(directory_.OwnerPath())) identity.OfferCopy(*copy);
  return identity;
}

Result<Done> OwnDisk::SalvageOrRefuse(const std::string& damage) {
  const auto refuse = [&](const std::string& why) {
    return Fail(ErrorCode::kCorrupt,
                damage + ". Nothing was discarded: " + why + ". See " + kRunbook);
  };
  {
    const io::DamagedStore store(directory_);
    const local::DiskIdentity identity = IdentityOf(store);
    if (!identity.is_own()) return Refusal(identity.is_own());
    const auto obstacle = local::ObstacleToSalvage(
        {.is_ordered = setup_.is_salvage_ordered,
         .has_owner = identity.has_owner(),
         .sole_placements = local::SolePlacements(setup_.topology, identity),
         .stores_kept = directory_.DamagedStores().size(),
         .bytes_needed = directory_.StoreBytes() + setup_.reserve_bytes,
         .bytes_free = directory_.FreeBytes()});
    if (obstacle && !obstacle->yields_to_order) return refuse(obstacle->why);
    if (obstacle) {
      return refuse(obstacle->why + ". To continue with the rows that can still be read, run `" +
                    setup_.salvage_command + '`');
    }
    log_.Write(Severity::kError, damage + "; salvaging what can be read");
    Result<Done> built = Build(store, identity);
    if (built) built = io::WriteFile(directory_.NotePath(), damage + '\n');
    if (!built) {
      (void)io::Remove(directory_.BuildingPath());  // The next start tries that again.
      return refuse("salvaging it failed: " + built.error().message);
    }
  }
  if (auto committed = directory_.Commit(); !committed) return committed;
  was_salvaged_ = true;
  log_.Write(Severity::kWarning, "the damaged files are kept in " +
                                     directory_.DamagedStores().back() + "; see " + kRunbook);
  return Done{};
}

Result<Done> OwnDisk::Build(const io::DamagedStore& store, const local::DiskIdentity& identity) {
  const auto fresh = io::RocksdbStorage::Open({.path = directory_.BuildingPath()});
  if (!fresh) return fresh.failure();
  io::RocksdbStorage& disk = **fresh;
  local::Salvage salvage(setup_.topology, identity, disk,
                         [&](const WriteBatch& batch) { return disk.Apply(batch); });
  store.Read(Column::kData, [&](const Entry& entry) { salvage.TakeRow(entry); });
  store.Read(Column::kHint, [&](const Entry& entry) { salvage.TakeHint(entry); });
  const Result<local::SalvageCounts> counts = salvage.Finish();
  if (!counts) return counts.failure();
  if (auto closed = disk.Close(); !closed) return closed;
  log_.Write(Severity::kWarning, "salvaged " + std::to_string(counts->rows) + " row states and " +
                                     std::to_string(counts->hints) + " hints; " +
                                     std::to_string(counts->undecodable) + " did not decode");
  return Done{};
}

void OwnDisk::OnApplied(const WriteBatch& batch, const Storage& disk) {
  if (local::ChangesIdentity(batch)) FollowIdentity(disk);
}

// An old disk gets no blob files while its own release can still be started on it.
void OwnDisk::FollowIdentity(const Storage& disk) {
  CopyIdentity(disk);
  if (local::FormatOfDisk(disk) < kOldestRunningFormat) return;
  const Result<Done> used = storage_->UseBlobFiles();
  if (!used) log_.Write(Severity::kWarning, used.error().message);
}

// The store is the original, so the node runs without the copy as well.
void OwnDisk::CopyIdentity(const Storage& disk) {
  const Bytes copy = OrStop(local::CopyOfIdentity(disk));
  const Result<Bytes> kept = io::ReadFile(directory_.OwnerPath());
  if (kept && *kept == copy) return;
  const Result<Done> written = io::WriteFile(directory_.OwnerPath(), copy);
  if (!written) log_.Write(Severity::kWarning, written.error().message);
}

void OwnDisk::Describe(api::Report& report) const {
  report.Gauge("damaged_stores",
               "Stores that were found damaged and salvaged, and are kept in the data directory.",
               CountDamagedStores());
  storage_->Describe(report);
}

}  // namespace meridian::apps
