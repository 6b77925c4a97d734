#include "io/rocksdb/store_inventory.h"

#include <cstdint>
#include <filesystem>
#include <system_error>
#include <tuple>
#include <vector>

#include "base/codec.h"
#include "io/process/files.h"

namespace meridian::io {
namespace {

struct InventoryEntry {
  std::string name;
  std::uint64_t bytes = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(name, bytes);
  }
};

struct Inventory {
  static constexpr std::uint8_t kVersion = 1;

  // These two are the contents of RocksDB's files of the same names.
  Bytes identity;
  Bytes current;
  std::vector<InventoryEntry> files;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(identity, current, files);
  }
};

std::string InventoryPathIn(const StoreDirectory& directory) {
  return directory.path() + "/CLOSED";
}

// Returns nothing for a file that cannot be read.
Bytes ContentOf(const StoreDirectory& directory, const char* name) {
  Result<Bytes> content = ReadFile(directory.path() + '/' + name);
  return content ? std::move(*content) : Bytes();
}

// Returns whether the directory has another store by now, or a later state of the same one. Files
// that were cut short look like neither.
bool IsOutdated(const Inventory& inventory, const StoreDirectory& directory) {
  const Bytes current = ContentOf(directory, "CURRENT");
  const auto rank = [](ByteView name) { return std::tuple(name.size(), name); };
  return rank(current) > rank(inventory.current) ||
         !inventory.identity.starts_with(ContentOf(directory, "IDENTITY"));
}

std::string DamageOfFile(const std::string& path, std::uint64_t expected_bytes) {
  std::error_code error;
  const std::uint64_t bytes = std::filesystem::file_size(path, error);
  if (error == std::errc::no_such_file_or_directory) return path + " is missing";
  if (error || bytes == expected_bytes) return "";  // RocksDB reports other failures.
  return path + " has " + std::to_string(bytes) + " bytes, and had " +
         std::to_string(expected_bytes) + " when the node stopped";
}

}  // namespace

Result<Done> WriteInventory(const StoreDirectory& directory) {
  const auto lock = directory.Lock();
  if (!lock) return Done{};  // Another process has opened the store already.
  Inventory inventory{ContentOf(directory, "IDENTITY"), ContentOf(directory, "CURRENT"), {}};
  const std::vector manifest{directory.path() + '/' +
                             inventory.current.substr(0, inventory.current.find('\n'))};
  for (const auto& paths : {manifest, directory.Logs(), directory.Tables(), directory.Blobs()}) {
    for (const std::string& path : paths) {
      std::error_code error;
      const std::uint64_t bytes = std::filesystem::file_size(path, error);
      if (error) return Fail(ErrorCode::kIo, "cannot measure " + path + ": " + error.message());
      inventory.files.push_back({std::filesystem::path(path).filename(), bytes});
    }
  }
  return WriteFile(InventoryPathIn(directory), EncodeVersioned(Inventory::kVersion, inventory));
}

Result<Done> RemoveInventory(const StoreDirectory& directory) {
  return Remove(InventoryPathIn(directory));
}

InventoryCheck CheckInventory(const StoreDirectory& directory) {
  const std::string path = InventoryPathIn(directory);
  const Result<Bytes> stored = ReadFile(path);
  if (!stored) return {};
  const auto inventory = DecodeVersioned<Inventory>(Inventory::kVersion, *stored);
  // It is written in one step, so whatever has cut it may have cut the other files too.
  if (!inventory) return {.damage = path + " is not intact"};
  if (IsOutdated(*inventory, directory)) return {};
  for (const InventoryEntry& file : inventory->files) {
    std::string damage = DamageOfFile(directory.path() + '/' + file.name, file.bytes);
    if (!damage.empty()) return {true, std::move(damage)};
  }
  return {.was_closed = true};
}

}  // namespace meridian::io
