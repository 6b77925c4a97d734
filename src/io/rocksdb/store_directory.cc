#include "io/rocksdb/store_directory.h"

#include <rocksdb/env.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <optional>
#include <string_view>
#include <system_error>

#include "io/process/files.h"

namespace meridian::io {
namespace {

constexpr const char* kSalvagedFolder = "/salvaged";
constexpr const char* kInstallingFolder = "/installing";
constexpr const char* kOldFilesFolder = "/damaged";

std::optional<std::uint64_t> NumberIn(std::string_view name, std::string_view prefix,
                                      std::string_view suffix) {
  if (!name.starts_with(prefix) || !name.ends_with(suffix)) return std::nullopt;
  const char* const end = name.data() + name.size() - suffix.size();
  std::uint64_t number = 0;
  const std::from_chars_result read = std::from_chars(name.data() + prefix.size(), end, number);
  if (read.ec != std::errc() || read.ptr != end) return std::nullopt;
  return number;
}

// The lock stays where it is, and so does whatever an operator keeps here.
bool BelongsToStore(const std::string& name) {
  return NumberIn(name, "", ".log") || NumberIn(name, "", ".sst") || NumberIn(name, "", ".blob") ||
         NumberIn(name, "MANIFEST-", "") || NumberIn(name, "OPTIONS-", "") ||
         NumberIn(name, "LOG.old.", "") || name == "CURRENT" || name == "IDENTITY" ||
         name == "LOG" || name == "DAMAGED";
}

bool BelongsToNode(const std::string& name) {
  return BelongsToStore(name) || NumberIn(name, "damaged-", "") || NumberIn(name, "shard-", "") ||
         name == "OWNER" || name == "LOCK" || name == "salvaging" ||
         '/' + name == kSalvagedFolder || '/' + name == kInstallingFolder;
}

Result<Done> MoveStore(const std::filesystem::path& from, const std::filesystem::path& to) {
  const Result<std::vector<std::string>> names = ListDirectory(from);
  if (!names) return names.failure();
  for (const std::string& name : *names) {
    if (!BelongsToStore(name)) continue;
    if (auto moved = MoveFile(from / name, to / name); !moved) return moved;
  }
  return Done{};
}

}  // namespace

std::vector<std::string> StoreDirectory::Numbered(const std::string& prefix,
                                                  const std::string& suffix) const {
  std::vector<std::string> names = FilesIn(path_);
  const auto number = [&](const std::string& name) { return NumberIn(name, prefix, suffix); };
  std::erase_if(names, [&](const std::string& name) { return !number(name); });
  std::ranges::sort(names, {}, number);
  for (std::string& name : names) name = std::filesystem::path(path_) / name;
  return names;
}

std::uint64_t StoreDirectory::StoreBytes() const {
  std::uint64_t bytes = 0;
  for (const std::vector<std::string>& files : {Logs(), Tables(), Blobs()}) {
    for (const std::string& file : files) {
      std::error_code unknown;
      const std::uint64_t size = std::filesystem::file_size(file, unknown);
      if (!unknown) bytes += size;
    }
  }
  return bytes;
}

std::uint64_t StoreDirectory::FreeBytes() const {
  std::error_code unknown;  // Then all figures are the largest, and writing shows what fits.
  return std::filesystem::space(path_, unknown).available;
}

std::shared_ptr<void> StoreDirectory::Lock() const {
  rocksdb::FileLock* lock = nullptr;
  if (!rocksdb::Env::Default()->LockFile(path_ + "/LOCK", &lock).ok()) return nullptr;
  const auto release = [](rocksdb::FileLock* held) { rocksdb::Env::Default()->UnlockFile(held); };
  return {lock, release};
}

Result<Done> StoreDirectory::MakePrivate() const {
  std::vector<std::string> paths;
  bool is_shared = false;
  for (const std::string& name : FilesIn(path_)) {
    const std::filesystem::path path = std::filesystem::path(path_) / name;
    std::error_code unknown;
    if (BelongsToNode(name)) {
      paths.push_back(path);
      for (const std::string& inner : FilesIn(path)) paths.push_back(path / inner);
    } else if (name != "lost+found" && std::filesystem::is_directory(path, unknown)) {
      is_shared = true;
    }
  }
  if (!is_shared) paths.push_back(path_);
  Result<Done> outcome = Done{};
  for (const std::string& path : paths) {
    if (Result<Done> closed = RestrictToOwner(path); !closed) outcome = std::move(closed);
  }
  return outcome;
}

Result<Done> StoreDirectory::Commit() const {
  if (auto synced = SyncFiles(BuildingPath()); !synced) return synced;
  if (auto moved = MoveFile(BuildingPath(), path_ + kSalvagedFolder); !moved) return moved;
  return Install();
}

Result<Done> StoreDirectory::Install() const {
  if (auto removed = Remove(BuildingPath()); !removed) return removed;
  if (FileExists(path_ + kSalvagedFolder)) {
    if (auto moved = MoveOldStoreAside(); !moved) return moved;
  }
  if (!FileExists(path_ + kInstallingFolder)) return Done{};
  return MoveNewStoreUp();
}

Result<Done> StoreDirectory::MoveOldStoreAside() const {
  const std::string salvaged = path_ + kSalvagedFolder;
  if (auto made = MakeDirectories(salvaged + kOldFilesFolder); !made) return made;
  if (auto moved = MoveStore(path_, salvaged + kOldFilesFolder); !moved) return moved;
  return MoveFile(salvaged, path_ + kInstallingFolder);
}

Result<Done> StoreDirectory::MoveNewStoreUp() const {
  const std::string installing = path_ + kInstallingFolder;
  if (FileExists(installing + kOldFilesFolder)) {
    const std::vector<std::string> kept = DamagedStores();
    const std::string prefix = std::filesystem::path(path_) / "damaged-";
    const std::uint64_t last = kept.empty() ? 0 : NumberIn(kept.back(), prefix, "").value_or(0);
    auto moved = MoveFile(installing + kOldFilesFolder, prefix + std::to_string(last + 1));
    if (!moved) return moved;
  }
  if (auto moved = MoveStore(installing, path_); !moved) return moved;
  return Remove(installing);
}

}  // namespace meridian::io
