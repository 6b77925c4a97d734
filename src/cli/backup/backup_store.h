// Where the files of a region's backups are kept: a folder or a bucket, perhaps encrypted.
//
// Names are like "3/manifest". A store knows nothing of what the files mean; backup_folder.h does.
// Several threads may get and put files at once.

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/result.h"
#include "io/archive/rate_cap.h"
#include "io/process/open_file.h"

namespace meridian::cli {

struct StoredFile {
  std::string name;  // This is without its directory.
  std::uint64_t bytes = 0;
};

class BackupStore {
 public:
  virtual ~BackupStore() = default;

  // Returns what lies in a directory. That with the empty name has the other directories.
  virtual Result<std::vector<StoredFile>> List(const std::string& directory) = 0;
  // Returns null if there is no such file.
  virtual Result<io::SharedFile> Get(const std::string& name) = 0;
  // Returns an empty file to fill and to hand to Put. If it is dropped instead, nothing stays.
  virtual Result<io::SharedFile> Draft(const std::string& name) = 0;
  // The file appears whole or not at all, and is durable once this returns. So is a removal.
  virtual Result<Done> Put(const std::string& name, io::OpenFile& draft) = 0;
  virtual Result<Done> Remove(const std::vector<std::string>& names) = 0;

  // These three keep runs apart. In a folder, a later run waits in Lock. A bucket has no locks, so
  // each run claims a directory of its own, and Confirm fails once a later run has claimed one.
  virtual Result<Done> Lock() { return Done{}; }
  // Returns the number of the directory to write, which is at least `least`.
  virtual Result<std::uint64_t> Claim(std::uint64_t least) { return least; }
  virtual Result<Done> Confirm() { return Done{}; }
};

// This file marks a directory as claimed.
inline constexpr const char* kClaimFile = "claim";

// Returns the numbers of the directories, ascending.
Result<std::vector<std::uint64_t>> NumberedDirectoriesOf(BackupStore& store);

}  // namespace meridian::cli
