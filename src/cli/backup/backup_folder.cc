#include "cli/backup/backup_folder.h"

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

#include "base/big_endian.h"
#include "base/capability.h"
#include "base/hash.h"
#include "cli/backup/folder_store.h"
#include "io/archive/sealed_file.h"

namespace meridian::cli {
namespace {

constexpr std::uint8_t kDescribedManifestVersion = 2;
// It has the same fields, and keeps out release 0.5, which cannot decode all rows of format 6.
constexpr std::uint8_t kFormat6ManifestVersion = 3;

constexpr const char* kRevocationsFile = "revocations";

std::uint8_t ManifestVersionFor(Format format) {
  if (Supports(format, Capability::kCommutingUpdates)) return kFormat6ManifestVersion;
  return format > kOldestFormat ? kDescribedManifestVersion : kBackupVersion;
}

bool IsNameOfBackups(std::string_view name) {
  const auto strip = [&](std::string_view suffix) {
    const bool has_it = name.ends_with(suffix);
    if (has_it) name.remove_suffix(suffix.size());
    return has_it;
  };
  strip(io::OpenFile::kDraftSuffix);
  if (strip("-home.zst") || strip(".zst"))
    return name.find_first_not_of("0123456789-") == std::string_view::npos;
  return name == kManifestFile || name == kDescriptionFile || name == kRevocationsFile ||
         name == kClaimFile;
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

std::string NameIn(std::uint64_t backup, const std::string& file) {
  return std::to_string(backup) + '/' + file;
}

std::string NameOfFile(const BackupFile& file) {
  return NameIn(file.backup, std::to_string(file.partition.placement.value) + '-' +
                                 std::to_string(file.partition.partition.value) + ".zst");
}

std::string NameOfSnapshot(std::uint64_t backup, PlacementId home) {
  return NameIn(backup, std::to_string(home.value) + "-home.zst");
}

BackupFolder::BackupFolder(const std::string& path)
    : BackupFolder(path, MakeFolderStore(path), std::make_shared<io::RateCap>(), false) {}

BackupFolder::BackupFolder(std::string path, std::unique_ptr<BackupStore> store,
                           std::shared_ptr<io::RateCap> cap, bool is_encrypted)
    : path_(std::move(path)),
      cap_(std::move(cap)),
      store_(std::move(store)),
      is_encrypted_(is_encrypted) {}

Result<std::vector<StoredFile>> BackupFolder::FilesOf(std::uint64_t number) const {
  Result<std::vector<StoredFile>> files = store_->List(std::to_string(number));
  if (files) std::erase_if(*files, [](const auto& file) { return !IsNameOfBackups(file.name); });
  return files;
}

Result<bool> BackupFolder::IsComplete(std::uint64_t number) const {
  const Result<std::vector<StoredFile>> files = FilesOf(number);
  if (!files) return files.failure();
  return std::ranges::count(*files, kManifestFile, &StoredFile::name) != 0;
}

Result<std::vector<std::uint64_t>> BackupFolder::Numbers() const {
  const Result<std::vector<std::uint64_t>> directories = NumberedDirectoriesOf(*store_);
  if (!directories) return directories.failure();
  std::vector<std::uint64_t> numbers;
  for (const std::uint64_t number : *directories) {
    const Result<bool> is_complete = IsComplete(number);
    if (!is_complete) return is_complete.failure();
    if (*is_complete) numbers.push_back(number);
  }
  return numbers;
}

Result<std::uint64_t> BackupFolder::Latest() const {
  const Result<std::vector<std::uint64_t>> directories = NumberedDirectoriesOf(*store_);
  if (!directories) return directories.failure();
  for (const std::uint64_t number : std::views::reverse(*directories)) {
    const Result<bool> is_complete = IsComplete(number);
    if (!is_complete) return is_complete.failure();
    if (*is_complete) return number;
  }
  return std::uint64_t{0};
}

Result<io::SharedFile> BackupFolder::Fetch(const std::string& name, std::uint64_t checksum) const {
  Result<io::SharedFile> file = store_->Get(name);
  if (!file) return file;
  if (!*file) return MissingFile(PathOf(name));
  const Result<std::uint64_t> hash = (*file)->Hash();
  if (!hash) return hash.failure();
  if (*hash != checksum) return DamagedFile(PathOf(name));
  return file;
}

Result<std::uint64_t> BackupFolder::Keep(const std::string& name, io::OpenFile& draft) const {
  if (const auto put = store_->Put(name, draft); !put) return put.failure();
  return draft.Hash();
}

Result<std::optional<Bytes>> BackupFolder::ReadWithChecksum(const std::string& name) const {
  const Result<io::SharedFile> file = store_->Get(name);
  if (!file) return file.failure();
  if (!*file) return std::optional<Bytes>();
  const Result<Bytes> all = (*file)->ReadAt(0, (*file)->size());
  if (!all) return all.failure();
  if (io::IsSealed(*all))
    return Fail(ErrorCode::kInvalidArgument, PathOf(name) + " is encrypted; pass --encryption-key");
  Bytes content = all->substr(std::min(all->size(), sizeof(std::uint64_t)));
  if (content.empty() || ReadBigEndian<std::uint64_t>(*all) != HashOf(content))
    return DamagedFile(PathOf(name));
  return std::optional(std::move(content));
}

Result<Done> BackupFolder::WriteWithChecksum(const std::string& name, const Bytes& content) const {
  const Result<io::SharedFile> draft = store_->Draft(name);
  if (!draft) return draft.failure();
  Bytes checksum;
  AppendBigEndian(checksum, HashOf(content));
  const Result<Done> written = (*draft)->Append(checksum + content);
  return written ? store_->Put(name, **draft) : written;
}

template <class Content>
Result<std::optional<Content>> BackupFolder::ReadCompanion(const std::string& name,
                                                           std::uint64_t checksum,
                                                           bool is_required) const {
  const Result<std::optional<Bytes>> encoded = ReadWithChecksum(name);
  if (!encoded) return encoded.failure();
  if (!*encoded && is_required) return MissingFile(PathOf(name));
  if (!*encoded) return std::optional<Content>();
  auto stored = DecodeVersioned<std::pair<std::uint64_t, Content>>(kBackupVersion, **encoded);
  if (!stored) return Fail(stored.error().code, PathOf(name) + ": " + stored.error().message);
  if (stored->first == checksum) return std::optional(std::move(stored->second));
  // An earlier release may have completed a run in the place of one that was interrupted.
  if (is_required) return DamagedFile(PathOf(name));
  return std::optional<Content>();
}

// No earlier release encrypts, so a file that an encrypted backup lacks was taken away.
Result<Manifest> BackupFolder::Open(std::uint64_t number) const {
  const Result<std::optional<Bytes>> read = ReadWithChecksum(NameIn(number, kManifestFile));
  if (!read) {
    if (read.error().code != ErrorCode::kCorrupt) return read.failure();
    // A damaged manifest must not let a backup with another key, or none, into this place.
    const auto beside = ReadWithChecksum(NameIn(number, kDescriptionFile));
    return !beside && beside.error().code != ErrorCode::kCorrupt ? beside.failure()
                                                                 : read.failure();
  }
  if (!*read) return MissingFile(PathOf(NameIn(number, kManifestFile)));
  const Bytes& content = **read;
  const std::uint8_t version = std::clamp(static_cast<std::uint8_t>(content.front()),
                                          kBackupVersion, kFormat6ManifestVersion);
  const bool is_described = version != kBackupVersion;
  Result<Manifest> manifest = DecodeVersioned<Manifest>(version, content);
  if (!manifest) return manifest;
  auto description = ReadCompanion<BackupDescription>(
      NameIn(number, kDescriptionFile), HashOf(content), is_described || is_encrypted_);
  if (!description) return description.failure();
  manifest->description = std::move(*description);
  const auto revoked = ReadCompanion<std::vector<std::string>>(NameIn(number, kRevocationsFile),
                                                               HashOf(content), is_encrypted_);
  if (!revoked) return revoked.failure();
  if (*revoked) manifest->revoked.emplace((*revoked)->begin(), (*revoked)->end());
  return manifest;
}

// In a bucket, nothing keeps another run from pruning what this one builds on.
Result<Done> BackupFolder::RequireFilesOf(const Manifest& manifest) const {
  std::map<std::uint64_t, std::set<std::string>> needed;
  for (const BackupFile& file : manifest.files) needed[file.backup].insert(NameOfFile(file));
  for (auto& [number, names] : needed) {
    const Result<std::vector<StoredFile>> files = FilesOf(number);
    if (!files) return files.failure();
    for (const StoredFile& file : *files) names.erase(NameIn(number, file.name));
    if (!names.empty()) return MissingFile(PathOf(*names.begin()));
  }
  return Done{};
}

Result<Done> BackupFolder::Complete(const Manifest& manifest) const {
  const Bytes content = EncodeVersioned(ManifestVersionFor(manifest.description->format), manifest);
  const auto write_companion = [&](const char* file, const auto& companion) {
    return WriteWithChecksum(
        NameIn(manifest.number, file),
        EncodeVersioned(kBackupVersion, std::pair(HashOf(content), companion)));
  };
  Result<Done> done = write_companion(kDescriptionFile, *manifest.description);
  if (done && (manifest.revoked || is_encrypted_)) {
    const TokenIds ids = manifest.revoked.value_or(TokenIds());
    done = write_companion(kRevocationsFile, std::vector(ids.begin(), ids.end()));
  }
  if (done) done = RequireFilesOf(manifest);
  if (done) done = store_->Confirm();
  return done ? WriteWithChecksum(NameIn(manifest.number, kManifestFile), content) : done;
}

}  // namespace meridian::cli
