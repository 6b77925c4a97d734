#include "io/rocksdb/lasting_storage.h"

#include <algorithm>
#include <filesystem>
#include <thread>

#include "base/overlaid_scan.h"

namespace meridian::io {
namespace {

std::size_t BytesOf(const Write& write) {
  return write.key.size() + (write.value ? write.value->size() : 0);
}

template <class Waiting>
std::vector<OverlaidWrite> OverlayOf(const Waiting& waiting, Direction direction) {
  std::vector<OverlaidWrite> over;
  for (const auto& [key, value] : waiting) over.push_back({key, &value});
  if (direction == Direction::kBackward) std::ranges::reverse(over);
  return over;
}

}  // namespace

LastingStorage::LastingStorage(RocksdbStorage& disk, std::string path, Options options)
    : disk_(disk), path_(std::move(path)), options_(options) {}

Result<Done> LastingStorage::Apply(const WriteBatch& batch) {
  is_applying_ = true;
  const Result<Done> applied = ApplyOrKeep(batch);
  is_applying_ = false;
  if (is_starved_) is_applying_.notify_all();
  return applied;
}

// Nothing is written beside a recovery: it would not outlast a second failure.
Result<Done> LastingStorage::ApplyOrKeep(const WriteBatch& batch) {
  using Applied = RocksdbStorage::Applied;
  while (batch.needs_handover && IsWaiting() && !is_starved_) {
    std::this_thread::sleep_for(std::chrono::milliseconds(1));  // The topology has just changed.
  }
  if (IsWaiting() || is_starved_) {
    KeepWaiting(batch, is_starved_);
  } else if (batch.needs_handover) {
    const Result<bool> written = disk_.TryApply(batch);
    if (!written) return written.failure();
    if (!*written) KeepWaiting(batch, true);
  } else {
    const Result<Applied> applied = disk_.ApplyAtOnce(batch);
    if (!applied) return applied.failure();
    if (*applied != Applied::kYes) KeepWaiting(batch, *applied == Applied::kNoRoom);
  }
  return Done{};
}

void LastingStorage::KeepWaiting(const WriteBatch& batch, bool lacks_room) {
  const std::scoped_lock lock(mutex_);
  if (!IsWaiting()) waiting_since_ = std::chrono::steady_clock::now();
  for (const Write& write : batch.writes) {
    waiting_[static_cast<std::size_t>(write.column)][write.key] = write.value;
    waiting_bytes_ += BytesOf(write);
  }
  last_ = batch.id;
  if (lacks_room) is_starved_ = true;
  is_waiting_.store(true, std::memory_order_release);
}

WriteBatch LastingStorage::GatherWaiting() const {
  WriteBatch batch{last_, {}};
  for (std::size_t i = 0; i < kColumnCount; ++i) {
    for (const auto& [key, value] : waiting_[i]) {
      batch.writes.push_back({static_cast<Column>(i), key, value});
    }
  }
  return batch;
}

void LastingStorage::DropWritten(const WriteBatch& written) {
  for (const Write& write : written.writes) {
    Waiting& column = waiting_[static_cast<std::size_t>(write.column)];
    const auto at = column.find(write.key);
    if (at->second == write.value) column.erase(at);
  }
  waiting_bytes_ = 0;
  for (const Write& write : GatherWaiting().writes) waiting_bytes_ += BytesOf(write);
  waiting_since_ = std::chrono::steady_clock::now();
  const bool is_empty = std::ranges::all_of(waiting_, &Waiting::empty);
  is_waiting_.store(!is_empty, std::memory_order_release);
}

// The write that may take long is made without the mutex, so reads and new batches go on. What has
// come meanwhile is then written under it, if that takes no waiting, or by the next Sync.
Result<bool> LastingStorage::WriteWaiting() {
  std::unique_lock lock(mutex_);
  WriteBatch batch = GatherWaiting();
  lock.unlock();
  const Result<bool> written = disk_.TryApply(batch);
  if (!written || !*written) return written;
  lock.lock();
  DropWritten(batch);
  if (!IsWaiting()) return true;
  batch = GatherWaiting();
  const Result<RocksdbStorage::Applied> rest = disk_.ApplyAtOnce(batch);
  if (!rest) return rest.failure();
  if (*rest == RocksdbStorage::Applied::kYes) DropWritten(batch);
  return *rest != RocksdbStorage::Applied::kNoRoom;
}

Result<bool> LastingStorage::TryAll() {
  if (is_starved_) {
    is_applying_.wait(true);
    const Result<bool> resumed = disk_.Recover();
    if (!resumed || !*resumed) return resumed;
  }
  if (IsWaiting()) {
    const Result<bool> written = WriteWaiting();
    if (!written || !*written) return written;
  }
  return disk_.TrySync();
}

Result<Done> LastingStorage::Sync() {
  while (true) {
    const Result<bool> done = TryAll();
    if (!done) return done.failure();
    is_starved_ = !*done;
    if (*done) return Done{};
    std::unique_lock lock(mutex_);
    woken_.wait_for(lock, options_.retry, [&] { return given_up_; });
    if (given_up_) return Fail(ErrorCode::kIo, "the disk of " + path_ + " is full");
  }
}

void LastingStorage::GiveUp() {
  const std::scoped_lock lock(mutex_);
  given_up_ = true;
  woken_.notify_all();
}

DiskRoom LastingStorage::Room() const {
  if (is_starved_) return DiskRoom::kNone;
  const auto now = std::chrono::steady_clock::now();
  if (now - measured_at_ < options_.retry) return measured_;
  measured_at_ = now;
  // The reserve is there for reclaiming. If that made the disk low again, it would never end.
  const bool borrows = measured_ == DiskRoom::kPlenty && disk_.IsReclaiming();
  std::error_code unknown;
  const std::uint64_t free = std::filesystem::space(path_, unknown).available;
  measured_ = unknown                                 ? DiskRoom::kPlenty
              : free < options_.none_bytes            ? DiskRoom::kNone
              : free < options_.scarce_bytes          ? DiskRoom::kScarce
              : free < options_.low_bytes && !borrows ? DiskRoom::kLow
                                                      : DiskRoom::kPlenty;
  if (!unknown) disk_.NoteFreeSpace(free, measured_ != DiskRoom::kPlenty);
  return measured_;
}

DiskSpace LastingStorage::Space() const {
  std::error_code unknown;
  const std::filesystem::space_info space = std::filesystem::space(path_, unknown);
  return unknown ? DiskSpace{} : DiskSpace{space.available, space.capacity};
}

bool LastingStorage::IsStalled() const {
  if (!IsWaiting() || is_starved_) return false;
  const std::scoped_lock lock(mutex_);
  return IsWaiting() &&
         (waiting_bytes_ >= options_.stalled_bytes ||
          std::chrono::steady_clock::now() - waiting_since_ >= options_.stalled_after);
}

bool LastingStorage::FindWaiting(Column column, ByteView key, std::optional<Bytes>& value) const {
  if (!IsWaiting()) return false;
  const std::scoped_lock lock(mutex_);
  const auto found = Of(column).find(key);
  if (found == Of(column).end()) return false;
  value = found->second;
  return true;
}

Result<std::optional<Bytes>> LastingStorage::Get(Column column, ByteView key) const {
  std::optional<Bytes> value;
  if (FindWaiting(column, key, value)) return value;
  return disk_.Get(column, key);
}

bool LastingStorage::GetCached(Column column, ByteView key, std::optional<Bytes>& value) const {
  return FindWaiting(column, key, value) || disk_.GetCached(column, key, value);
}

Result<std::vector<std::optional<Bytes>>> LastingStorage::MultiGet(
    Column column, const std::vector<Bytes>& keys) const {
  // Looked at before the disk: what waits there now is in the one or the other.
  std::map<std::size_t, std::optional<Bytes>> waiting;
  if (IsWaiting()) {
    const std::scoped_lock lock(mutex_);
    for (std::size_t i = 0; i < keys.size(); ++i) {
      const auto found = Of(column).find(keys[i]);
      if (found != Of(column).end()) waiting.emplace(i, found->second);
    }
  }
  auto values = disk_.MultiGet(column, keys);
  if (!values) return values;
  for (auto& [i, value] : waiting) (*values)[i] = std::move(value);
  return values;
}

LastingStorage::Waiting LastingStorage::WaitingBetween(Column column, ByteView from,
                                                       ByteView to) const {
  if (!to.empty() && from >= to) return {};
  const std::scoped_lock lock(mutex_);
  const auto end = to.empty() ? Of(column).end() : Of(column).lower_bound(to);
  return {Of(column).lower_bound(from), end};
}

Result<Done> LastingStorage::Scan(Column column, ByteView from, ByteView to,
                                  const std::function<bool(const Entry&)>& visit) const {
  if (!IsWaiting()) return disk_.Scan(column, from, to, visit);
  const Waiting waiting = WaitingBetween(column, from, to);
  return ScanOverlaid(
      OverlayOf(waiting, Direction::kForward), Direction::kForward,
      [&](const auto& shown) { return disk_.Scan(column, from, to, shown); }, visit);
}

Result<Done> LastingStorage::ScanBack(Column column, ByteView from, ByteView to,
                                      const std::function<bool(const Entry&)>& visit) const {
  if (!IsWaiting()) return disk_.ScanBack(column, from, to, visit);
  const Waiting waiting = WaitingBetween(column, from, to);
  return ScanOverlaid(
      OverlayOf(waiting, Direction::kBackward), Direction::kBackward,
      [&](const auto& shown) { return disk_.ScanBack(column, from, to, shown); }, visit);
}

bool LastingStorage::ScanCached(Column column, ByteView from, ByteView to, Direction direction,
                                const std::function<bool(const Entry&)>& visit) const {
  if (!IsWaiting()) return disk_.ScanCached(column, from, to, direction, visit);
  const Waiting waiting = WaitingBetween(column, from, to);
  return ScanCachedOverlaid(OverlayOf(waiting, direction), disk_, column, from, to, direction,
                            visit);
}

}  // namespace meridian::io
