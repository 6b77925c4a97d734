// The backups of one region, in a store (backup_store.h).
//
//     1/manifest   1/1-0.zst  1/1-1.zst ...      the first: a file for each partition that has rows
//     2/manifest   2/1-7.zst                     the next: what has changed, where something has
//
// A manifest names the files of all backups that it builds on, each with its checksum, and has one
// itself. It is written last, so a backup that was interrupted is none. partition_files.h reads and
// writes the rows.
//
// Beside each manifest lies a `description`, with the topology and the Merkle roots. It is a file
// of its own so that release 0.2 can read the backups of a system that is not finalized. Those
// of a finalized system have a manifest of version 2, which is refused without its description. The
// file `revocations` has the ids of the revoked tokens, if the system has credentials.

#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>

#include "api/backup.h"
#include "api/home_backup.h"
#include "base/result.h"
#include "cli/backup/backup_store.h"
#include "topology/topology.h"

namespace meridian::cli {

inline constexpr std::uint8_t kBackupVersion = 1;
inline constexpr const char* kManifestFile = "manifest";
inline constexpr const char* kDescriptionFile = "description";

using TokenIds = std::set<std::string>;

Failure DamagedFile(const std::string& path);
Failure MissingFile(const std::string& path);

struct BackupFile {
  std::uint64_t backup = 0;
  crdt::PartitionKey partition;
  std::uint64_t bytes = 0;  // before compression
  std::uint64_t checksum = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(backup, partition, bytes, checksum);
  }
};

// Returns the state of an empty database for one that is not listed.
template <class Databases>
api::HomeDatabaseState StateIn(const Databases& databases, NamespaceId space) {
  const auto at = std::ranges::find(databases, space, &Databases::value_type::first);
  return at == databases.end() ? api::HomeDatabaseState{} : at->second;
}

// The snapshot of a home, which is a file of the same backup (home_backup.h).
struct SavedHome {
  PlacementId placement{};
  std::uint64_t rows = 0;
  std::uint64_t bytes = 0;  // This is before compression.
  std::uint64_t stored_bytes = 0;
  std::uint64_t checksum = 0;
  api::LogEnd at{};
  std::vector<std::pair<NamespaceId, api::HomeDatabaseState>> databases{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(placement, rows, bytes, stored_bytes, checksum, at, databases);
  }
};

// How far a home had come just before its snapshot (home_progress.h).
struct HomeProgress {
  PlacementId placement{};
  std::uint64_t restores = 0;  // This is the serial of its last restore.
  crdt::SeenVector seen{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(placement, restores, seen);
  }
};

struct BackupDescription {
  topology::Topology topology;  // What the region went by when the last row had been read.
  Format format = kOldestFormat;
  std::map<crdt::PartitionKey, std::uint64_t> roots;
  std::vector<SavedHome> homes{};
  std::vector<HomeProgress> progress{};  // This is stored from format 6 on.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(topology, format, roots);
    codec::Trailing(archive, homes);
    codec::Trailing(archive, progress);
  }
};

struct Manifest {
  std::uint64_t number = 0;
  std::string system;
  std::string region;
  std::uint32_t partitions = 0;
  std::uint64_t began_ms = 0;     // it has all that the region had acknowledged by then
  std::vector<BackupFile> files;  // oldest first
  std::optional<BackupDescription> description = {};  // Nothing if release 0.2 made it.
  std::optional<TokenIds> revoked = {};

  // Returns those of the partition, oldest first.
  std::vector<BackupFile> FilesOf(crdt::PartitionKey partition) const;
  // Nodes of release 0.2 tell no roots.
  std::optional<std::uint64_t> RootOf(crdt::PartitionKey partition) const;
  // Those that have a file or a root, ascending.
  std::vector<crdt::PartitionKey> Partitions() const;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(number, system, region, partitions, began_ms, files);
  }
};

// These return the names of files in a store.
std::string NameIn(std::uint64_t backup, const std::string& file);
std::string NameOfFile(const BackupFile& file);
std::string NameOfSnapshot(std::uint64_t backup, PlacementId home);

class BackupFolder {
 public:
  // This is a local directory, without a key or a cap.
  explicit BackupFolder(const std::string& path);
  BackupFolder(std::string path, std::unique_ptr<BackupStore> store,
               std::shared_ptr<io::RateCap> cap, bool is_encrypted);

  // Of those that are complete, ascending.
  Result<std::vector<std::uint64_t>> Numbers() const;
  // Returns the last of these, or 0.
  Result<std::uint64_t> Latest() const;
  Result<bool> IsComplete(std::uint64_t number) const;
  // Returns the files in a backup's own directory, but for those that no backup would write.
  Result<std::vector<StoredFile>> FilesOf(std::uint64_t number) const;

  // Errors of these two name the file that is missing or damaged.
  Result<Manifest> Open(std::uint64_t number) const;
  Result<io::SharedFile> Fetch(const std::string& name, std::uint64_t checksum) const;
  // Stores a draft, and returns its checksum.
  Result<std::uint64_t> Keep(const std::string& name, io::OpenFile& draft) const;
  // Requires a manifest with a description.
  Result<Done> Complete(const Manifest& manifest) const;

  BackupStore& store() const { return *store_; }
  // All that a backup or a restore sends or receives counts toward this cap.
  io::RateCap& cap() const { return *cap_; }
  // These are for messages. The path may be a URL.
  const std::string& path() const { return path_; }
  std::string PathOf(const std::string& name) const { return path_ + '/' + name; }

 private:
  // Returns nothing if there is no such file.
  Result<std::optional<Bytes>> ReadWithChecksum(const std::string& name) const;
  Result<Done> WriteWithChecksum(const std::string& name, const Bytes& content) const;
  // Reads a file that belongs to the manifest with this checksum.
  template <class Content>
  Result<std::optional<Content>> ReadCompanion(const std::string& name, std::uint64_t checksum,
                                               bool is_required) const;
  Result<Done> RequireFilesOf(const Manifest& manifest) const;

  std::string path_;
  std::shared_ptr<io::RateCap> cap_;
  std::shared_ptr<BackupStore> store_;
  bool is_encrypted_;
};

}  // namespace meridian::cli
