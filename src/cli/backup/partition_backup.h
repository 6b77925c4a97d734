// Adds one partition to a backup. It walks the node's rows and the chain's side by side, and writes
// in what they differ.

#pragma once

#include <functional>

#include "cli/backup/partition_files.h"

namespace meridian::cli {

// A reader holds a page of each file, so a chain of this length is cut back to its first file.
inline constexpr std::size_t kChainFilesMax = 32;

struct BackedUp {
  SavedPartition saved;
  std::uint64_t rows = 0;
  std::uint64_t written_bytes = 0;
  crdt::SeenVector seen{};
};

class PartitionBackup {
 public:
  // Returns the node's page after a storage key, without the values whose dots are `known`.
  using FetchPage =
      std::function<Result<api::RootedPage>(const Bytes& after, const crdt::SeenVector& known)>;
  // A node as a source of rows.
  struct Source {
    std::string name;
    FetchPage fetch;
  };

  // `folder` outlives this.
  PartitionBackup(const BackupFolder& folder, std::uint64_t number, SavedPartition before)
      : files_(folder), number_(number), before_(std::move(before)) {}

  // Verifies the chain and returns it, if it has a root and has seen just this.
  Result<std::optional<BackedUp>> IfUnchanged(const crdt::SeenVector& seen);
  // The node must have seen `least`. A failure leaves no file, and it may be tried again.
  Result<BackedUp> From(const Source& source, const crdt::SeenVector& least);
  // Tells whether a failure was in the backup's own files, which no other node would help.
  bool has_failed_locally() const { return has_failed_locally_; }
  FetchedFiles& files() { return files_; }

 private:
  class Attempt;

  FetchedFiles files_;
  const std::uint64_t number_;
  const SavedPartition before_;
  bool has_failed_locally_ = false;
};

}  // namespace meridian::cli
