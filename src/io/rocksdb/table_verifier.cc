#include "io/rocksdb/table_verifier.h"

#include <rocksdb/env.h>
#include <rocksdb/sst_file_reader.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "io/rocksdb/damage_status.h"

namespace meridian::io {
namespace {

rocksdb::Status VerifyTable(const std::string& path) {
  rocksdb::SstFileReader table{rocksdb::Options()};
  const rocksdb::Status opened = table.Open(path);
  return opened.ok() ? table.VerifyChecksum() : opened;
}

}  // namespace

TableVerifier::TableVerifier(const RocksdbStorage& disk, Options options, OnDamage on_damage)
    : disk_(disk),
      options_(options),
      on_damage_(std::move(on_damage)),
      thread_([this] { Run(); }) {}

TableVerifier::~TableVerifier() {
  {
    const std::scoped_lock lock(mutex_);
    is_stopping_ = true;
  }
  woken_.notify_one();
  thread_.join();
}

bool TableVerifier::Wait(std::chrono::milliseconds duration) {
  std::unique_lock lock(mutex_);
  return !woken_.wait_for(lock, duration, [this] { return is_stopping_; });
}

void TableVerifier::Run() {
  for (auto pause = options_.first; Wait(pause);) {
    const std::optional<std::uint64_t> bytes = Pass();
    if (!bytes) return;
    const std::chrono::seconds by_size(static_cast<std::int64_t>(*bytes >> 20));
    pause =
        std::clamp<std::chrono::seconds>(by_size, std::chrono::seconds(30), std::chrono::days(1));
  }
}

std::optional<std::uint64_t> TableVerifier::Pass() {
  std::uint64_t all_bytes = 0;
  for (const std::string& path : disk_.Tables()) {
    const rocksdb::Status status = VerifyTable(path);
    // A compaction may have replaced the file since.
    if (MeansDamage(status) && std::ranges::count(disk_.Tables(), path) != 0) {
      on_damage_({ErrorCode::kCorrupt, "verifying " + path + ": " + status.ToString()});
      return std::nullopt;
    }
    std::uint64_t bytes = 0;
    rocksdb::Env::Default()->GetFileSize(path, &bytes).PermitUncheckedError();
    all_bytes += bytes;
    const auto rest = static_cast<std::int64_t>(1000 * bytes / options_.bytes_per_second);
    if (!Wait(std::chrono::milliseconds(rest))) return std::nullopt;
  }
  return all_bytes;
}

}  // namespace meridian::io
