#include "cli/backup/backup_folder.h"

#include <cstdlib>
#include <set>

#include "base/big_endian.h"
#include "base/fail_stop.h"
#include "base/hash.h"
#include "io/compression/zstd_file.h"
#include "io/process/files.h"
#include "types/format2_rows.h"

namespace meridian::cli {
namespace {

constexpr std::uint8_t kBackupVersion = 1;
constexpr std::uint8_t kDescribedManifestVersion = 2;

// With the checksum of the manifest that it belongs to.
using StoredDescription = std::pair<std::uint64_t, BackupDescription>;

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
      if (!types::UnwrapFromFormat2(one.row)) return false;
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

Result<Done> WriteWithChecksum(const std::string& path, const Bytes& content) {
  Bytes file;
  AppendBigEndian(file, HashOf(content));
  return WriteSecretly(path, file + content);
}

Result<Bytes> ReadWithChecksum(const std::string& path) {
  const Result<Bytes> file = io::ReadFile(path);
  if (!file) return file.failure();
  Bytes content = file->substr(std::min(file->size(), sizeof(std::uint64_t)));
  if (content.empty() || ReadBigEndian<std::uint64_t>(*file) != HashOf(content))
    return DamagedFile(path);
  return content;
}

}  // namespace

bool PartitionCopy::MatchesRoot() const {
  if (!root) return true;
  std::uint64_t sum = 0;
  for (const auto& [key, row] : rows) sum += api::RootShareOf(key, row);
  return sum == *root;
}

std::vector<crdt::PartitionKey> Manifest::Partitions() const {
  std::set<crdt::PartitionKey> all;
  if (description) {
    for (const auto& [partition, root] : description->roots) all.insert(partition);
  }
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

std::string BackupFolder::DescriptionOf(std::uint64_t number) const {
  return path_ + '/' + std::to_string(number) + "/description";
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
  const Result<Bytes> content = ReadWithChecksum(ManifestOf(number));
  if (!content) return content.failure();
  const bool is_described = static_cast<std::uint8_t>(content->front()) != kBackupVersion;
  Result<Manifest> manifest = DecodeVersioned<Manifest>(
      is_described ? kDescribedManifestVersion : kBackupVersion, *content);
  if (!manifest || (!is_described && !io::FileExists(DescriptionOf(number)))) return manifest;
  const Result<Bytes> encoded = ReadWithChecksum(DescriptionOf(number));
  if (!encoded) return encoded.failure();
  auto stored = DecodeVersioned<StoredDescription>(kBackupVersion, *encoded);
  if (!stored)
    return Fail(stored.error().code, DescriptionOf(number) + ": " + stored.error().message);
  // Release 8fd20b4 may have completed a run in the place of one that was interrupted.
  if (stored->first == HashOf(*content)) manifest->description = std::move(stored->second);
  if (is_described && !manifest->description) return DamagedFile(DescriptionOf(number));
  return manifest;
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
  if (manifest.description && manifest.description->roots.contains(partition))
    copy.root = manifest.description->roots.at(partition);
  if (copy.MatchesRoot()) return copy;
  return Fail(ErrorCode::kCorrupt,
              "the rows of partition " + std::to_string(partition.placement.value) + '-' +
                  std::to_string(partition.partition.value) + " in " + path_ +
                  " do not match its Merkle root; use an earlier backup, or make one with --full");
}

Result<std::uint64_t> BackupFolder::Add(Manifest& manifest, crdt::PartitionKey partition,
                                        const PartitionCopy& before,
                                        const PartitionCopy& now) const {
  manifest.description->roots.erase(partition);
  if (now.root) manifest.description->roots.emplace(partition, *now.root);
  if (before.seen == now.seen && before.rows == now.rows) return std::uint64_t{0};
  const Bytes content = ChangesBetween(partition, before, now);
  const Bytes frame = io::CompressFile(content);
  manifest.files.push_back({manifest.number, partition, content.size(), HashOf(frame)});
  if (auto written = WriteSecretly(PathOf(manifest.files.back()), frame); !written)
    return written.failure();
  return frame.size();
}

Result<Done> BackupFolder::Complete(const Manifest& manifest) const {
  const bool is_finalized = manifest.description->format > kOldestFormat;
  const Bytes content =
      EncodeVersioned(is_finalized ? kDescribedManifestVersion : kBackupVersion, manifest);
  const Bytes description =
      EncodeVersioned(kBackupVersion, StoredDescription{HashOf(content), *manifest.description});
  if (auto written = WriteWithChecksum(DescriptionOf(manifest.number), description); !written)
    return written;
  if (auto synced = io::SyncFiles(path_); !synced) return synced;
  if (auto written = WriteWithChecksum(ManifestOf(manifest.number), content); !written)
    return written;
  return io::SyncFiles(path_);
}

}  // namespace meridian::cli
