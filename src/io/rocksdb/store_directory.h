// The files of a node's data directory, and how a salvaged store takes the place of a damaged one.
//
//     DAMAGED       why a running node found the store damaged; the next start acts on it
//     OWNER         a copy of the owner and the view (local/salvage/disk_identity.h)
//     salvaging/    the new store while it is built; the old one is only read meanwhile
//     salvaged/     it is complete, and the old files move into it
//     installing/   the new files move up, and the old ones become damaged-N/
//     damaged-N/    every file of a damaged store; only an operator deletes it
//     shard-N/      the same again, for each shard after the first
//
// Each step ends with a rename, so Install goes on where a crash has left off.

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"

namespace meridian::io {

class StoreDirectory {
 public:
  explicit StoreDirectory(std::string path) : path_(std::move(path)) {}

  const std::string& path() const { return path_; }
  std::string NotePath() const { return path_ + "/DAMAGED"; }
  std::string OwnerPath() const { return path_ + "/OWNER"; }
  std::string BuildingPath() const { return path_ + "/salvaging"; }
  // The first shard has this directory itself.
  std::string ShardPath(unsigned shard) const {
    return shard == 0 ? path_ : path_ + "/shard-" + std::to_string(shard);
  }

  // Paths, oldest first.
  std::vector<std::string> Logs() const { return Numbered("", ".log"); }
  std::vector<std::string> Tables() const { return Numbered("", ".sst"); }
  std::vector<std::string> Blobs() const { return Numbered("", ".blob"); }
  std::vector<std::string> DamagedStores() const { return Numbered("damaged-", ""); }
  // The size of logs, tables and blobs, and the free space beside them.
  std::uint64_t StoreBytes() const;
  std::uint64_t FreeBytes() const;

  // RocksDB's own lock, for as long as the result lives. Null when it cannot be had. The rest of
  // this class's changes require it.
  std::shared_ptr<void> Lock() const;

  // Closes the directory, the store's files and the damaged stores to all but their owner. What an
  // operator keeps here stays as it is, and so does a directory that has other folders, such as
  // /srv. This needs no lock.
  Result<Done> MakePrivate() const;

  // Declares the store at BuildingPath complete, and installs it.
  Result<Done> Commit() const;
  // Ends what a crash has interrupted: an incomplete store is removed, a complete one installed.
  Result<Done> Install() const;

 private:
  std::vector<std::string> Numbered(const std::string& prefix, const std::string& suffix) const;
  Result<Done> MoveOldStoreAside() const;
  Result<Done> MoveNewStoreUp() const;

  std::string path_;
};

}  // namespace meridian::io
