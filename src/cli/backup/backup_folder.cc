#include "cli/backup/backup_folder.h"

#include <cstdlib>
#include <set>

#include "base/big_endian.h"
#include "base/fail_stop.h"
#include "base/hash.h"
#include "io/compression/zstd_file.h"
#include "io/process/files.h"

namespace meridian::cli {
namespace {

constexpr std::uint8_t kBackupVersion = 1;

// Pages of changed rows, so that no decoder meets more than it is bounded to. An empty row is gone.
void AppendPage(Bytes& content, api::BackupPage& page) {
  const Bytes encoded = EncodeVersioned(kBackupVersion, page);
  AppendBigEndian(content, static_cast<std::uint32_t>(encoded.size()));
  content += encoded;
  page.rows.clear();
}

Bytes ChangesBetween(crdt::PartitionKey partition, const PartitionCopy& before,
                     const PartitionCopy& now) {
  Bytes content;
  api::BackupPage page{partition, now.seen, {}, {}, {}};
  std::size_t bytes = 0;
  const auto add = [&](const Bytes& key, const crdt::Row& row) {
    page.rows.push_back({OrStop(crdt::ParseStorageKey(key)), row, {}});
    bytes += page.rows.back().ApproximateBytes();
    if (bytes < api::BackupPage::kBytes) return;
    AppendPage(content, page);
    bytes = 0;
  };
  for (const auto& [key, row] : before.rows) {
    if (!now.rows.contains(key)) add(key, {});
  }
  for (const auto& [key, row] : now.rows) {
    if (!before.rows.contains(key) || before.rows.at(key) != row) add(key, row);
  }
  AppendPage(content, page);
  return content;
}

bool ApplyChanges(ByteView content, PartitionCopy& copy) {
  while (content.size() > sizeof(std::uint32_t)) {
    const ByteView encoded =
        content.substr(sizeof(std::uint32_t), ReadBigEndian<std::uint32_t>(content));
    content.remove_prefix(sizeof(std::uint32_t) + encoded.size());
    auto page = DecodeVersioned<api::BackupPage>(kBackupVersion, encoded);
    if (!page) return false;
    copy.seen = std::move(page->seen);
    for (crdt::RowUpdate& one : page->rows) {
      copy.rows.erase(StorageKey(one.key));
      if (!one.row.context.empty()) copy.rows.emplace(StorageKey(one.key), std::move(one.row));
    }
  }
  return content.empty();
}

Result<Done> WriteSecretly(const std::string& path, ByteView content) {
  if (auto made = io::MakeDirectories(io::ParentOf(path)); !made) return made;
  return io::WriteFile(path, content, 0600);
}

Failure DamagedFile(const std::string& path) {
  return Fail(ErrorCode::kCorrupt,
              path + " is damaged; use an earlier backup, or make one with --full");
}

}  // namespace

std::vector<crdt::PartitionKey> Manifest::Partitions() const {
  std::set<crdt::PartitionKey> all;
  for (const BackupFile& file : files) all.insert(file.partition);
  return {all.begin(), all.end()};
}

std::string BackupFolder::PathOf(const BackupFile& file) const {
  return path_ + '/' + std::to_string(file.backup) + '/' +
         std::to_string(file.partition.placement.value) + '-' +
         std::to_string(file.partition.partition.value) + ".zst";
}

std::string BackupFolder::ManifestOf(std::uint64_t number) const {
  return path_ + '/' + std::to_string(number) + "/manifest";
}

std::vector<std::uint64_t> BackupFolder::Numbers() const {
  std::set<std::uint64_t> numbers;
  for (const std::string& name : io::FilesIn(path_)) {
    const std::uint64_t number = std::strtoull(name.c_str(), nullptr, 10);
    if (io::FileExists(ManifestOf(number))) numbers.insert(number);
  }
  return {numbers.begin(), numbers.end()};
}

Result<Manifest> BackupFolder::Open(std::uint64_t number) const {
  const Result<Bytes> file = io::ReadFile(ManifestOf(number));
  if (!file) return file.failure();
  const ByteView content = ByteView(*file).substr(std::min(file->size(), sizeof(std::uint64_t)));
  if (content.empty() || ReadBigEndian<std::uint64_t>(*file) != HashOf(content))
    return DamagedFile(ManifestOf(number));
  return DecodeVersioned<Manifest>(kBackupVersion, content);
}

Result<PartitionCopy> BackupFolder::Read(const Manifest& manifest,
                                         crdt::PartitionKey partition) const {
  PartitionCopy copy;
  for (const BackupFile& file : manifest.files) {
    if (file.partition != partition) continue;
    const Result<Bytes> frame = io::ReadFile(PathOf(file));
    if (!frame) return frame.failure();
    if (HashOf(*frame) != file.checksum) return DamagedFile(PathOf(file));
    const Result<Bytes> content = io::DecompressFile(*frame, file.bytes);
    if (!content || !ApplyChanges(*content, copy)) return DamagedFile(PathOf(file));
  }
  return copy;
}

Result<std::uint64_t> BackupFolder::Add(Manifest& manifest, crdt::PartitionKey partition,
                                        const PartitionCopy& before,
                                        const PartitionCopy& now) const {
  if (before.seen == now.seen && before.rows == now.rows) return std::uint64_t{0};
  const Bytes content = ChangesBetween(partition, before, now);
  const Bytes frame = io::CompressFile(content);
  manifest.files.push_back({manifest.number, partition, content.size(), HashOf(frame)});
  if (auto written = WriteSecretly(PathOf(manifest.files.back()), frame); !written)
    return written.failure();
  return frame.size();
}

Result<Done> BackupFolder::Complete(const Manifest& manifest) const {
  const Bytes content = EncodeVersioned(kBackupVersion, manifest);
  Bytes file;
  AppendBigEndian(file, HashOf(content));
  if (auto synced = io::SyncFiles(path_); !synced) return synced;
  if (auto written = WriteSecretly(ManifestOf(manifest.number), file + content); !written)
    return written;
  return io::SyncFiles(path_);
}

}  // namespace meridian::cli
