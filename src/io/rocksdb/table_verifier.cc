#include "io/rocksdb/table_verifier.h"

#include <rocksdb/env.h>
#include <rocksdb/file_checksum.h>
#include <rocksdb/sst_file_reader.h>

#include <algorithm>
#include <memory>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "io/rocksdb/damage_status.h"

namespace meridian::io {
namespace {

constexpr std::size_t kVerifiedBytesAtOnce = 256 << 10;

rocksdb::Status VerifyBlocks(const std::string& path) {
  rocksdb::SstFileReader table{rocksdb::Options()};
  const rocksdb::Status opened = table.Open(path);
  return opened.ok() ? table.VerifyChecksum() : opened;
}

rocksdb::Status VerifyTable(const RocksdbStorage::Table& table) {
  if (table.crc32c.empty()) return VerifyBlocks(table.path);
  std::unique_ptr<rocksdb::SequentialFile> file;
  rocksdb::Status status = rocksdb::Env::Default()->NewSequentialFile(table.path, &file, {});
  const auto sum = rocksdb::GetFileChecksumGenCrc32cFactory()->CreateFileChecksumGenerator({});
  std::vector<char> buffer(kVerifiedBytesAtOnce);
  for (rocksdb::Slice read; status.ok();) {
    status = file->Read(buffer.size(), &read, buffer.data());
    if (!status.ok() || read.empty()) break;
    sum->Update(read.data(), read.size());
  }
  sum->Finalize();
  if (!status.ok() || sum->GetChecksum() == table.crc32c) return status;
  return rocksdb::Status::Corruption("file checksum mismatch");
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
  // A pass over a large store takes hours. In a fixed order, restarts would keep it from the end.
  std::vector<RocksdbStorage::Table> tables = disk_.Tables();
  std::ranges::shuffle(tables, std::minstd_rand(std::random_device()()));
  for (const RocksdbStorage::Table& table : tables) {
    const std::string& path = table.path;
    const rocksdb::Status status = VerifyTable(table);
    // A compaction may have replaced the file since.
    if (MeansDamage(status) &&
        std::ranges::count(disk_.Tables(), path, &RocksdbStorage::Table::path) != 0) {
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
