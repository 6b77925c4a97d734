#include "cli/backup/backup_folder.h"

#include <cstdlib>
#include <set>

#include "base/big_endian.h"
#include "base/hash.h"
#include "io/process/files.h"

namespace meridian::cli {
namespace {

constexpr std::uint8_t kDescribedManifestVersion = 2;

// With the checksum of the manifest that it belongs to.
using StoredDescription = std::pair<std::uint64_t, BackupDescription>;

Result<Done> WriteSecretly(const std::string& path, ByteView content) {
  if (auto made = io::MakeDirectories(io::ParentOf(path)); !made) return made;
  return io::WriteFile(path, content, 0600);
}

Result<Done> WriteWithChecksum(const std::string& path, const Bytes& content) {
  Bytes file;
  AppendBigEndian(file, HashOf(content));
  return WriteSecretly(path, file + content);
}

Result<Bytes> ReadWithChecksum(const std::string& path) {
  if (!io::FileExists(path)) return MissingFile(path);
  const Result<Bytes> file = io::ReadFile(path);
  if (!file) return file.failure();
  Bytes content = file->substr(std::min(file->size(), sizeof(std::uint64_t)));
  if (content.empty() || ReadBigEndian<std::uint64_t>(*file) != HashOf(content))
    return DamagedFile(path);
  return content;
}

}  // namespace

Failure DamagedFile(const std::string& path) {
  return Fail(ErrorCode::kCorrupt,
              path + " is damaged; use an earlier backup, or make one with --full");
}

Failure MissingFile(const std::string& path) {
  return Fail(ErrorCode::kCorrupt,
              path + " is missing; use an earlier backup, or make one with --full");
}

std::vector<BackupFile> Manifest::FilesOf(crdt::PartitionKey partition) const {
  std::vector<BackupFile> chain;
  for (const BackupFile& file : files) {
    if (file.partition == partition) chain.push_back(file);
  }
  return chain;
}

std::optional<std::uint64_t> Manifest::RootOf(crdt::PartitionKey partition) const {
  if (!description || !description->roots.contains(partition)) return std::nullopt;
  return description->roots.at(partition);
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

std::string BackupFolder::PathOfHome(std::uint64_t backup, PlacementId home) const {
  return path_ + '/' + std::to_string(backup) + '/' + std::to_string(home.value) + "-home.zst";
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
  // Release 0.2 may have completed a run in the place of one that was interrupted.
  if (stored->first == HashOf(*content)) manifest->description = std::move(stored->second);
  if (is_described && !manifest->description) return DamagedFile(DescriptionOf(number));
  return manifest;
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
