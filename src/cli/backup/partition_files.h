// Reads and writes the rows of one partition of a backup as a stream, in the order of their keys.
//
//     1/1-7.zst   a  b  c  d
//     2/1-7.zst      -     d' e        "-" is an empty row: it is gone
//     the reader  a     c  d' e
//
// A file is a series of pages, each after its length. Its rows ascend, except that release 0.2
// wrote all that are gone first. The reader holds one page of each file of the chain.

#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "cli/backup/backup_folder.h"
#include "io/compression/zstd_file.h"

namespace meridian::cli {

struct SavedRow {
  Bytes storage_key;
  crdt::RowUpdate update;
};

// What a backup has of one partition.
struct SavedPartition {
  static SavedPartition Of(const Manifest& manifest, crdt::PartitionKey partition) {
    return {partition, manifest.FilesOf(partition), manifest.RootOf(partition)};
  }

  crdt::PartitionKey key;
  std::vector<BackupFile> files;      // The oldest is first.
  std::optional<std::uint64_t> root;  // This is what the rows must add up to.
};

// The files that were fetched for one partition, so that it can be read several times.
class FetchedFiles {
 public:
  // `folder` outlives this.
  explicit FetchedFiles(const BackupFolder& folder) : folder_(folder) {}

  // Verifies the checksum.
  Result<io::SharedFile> Of(const BackupFile& file);
  const BackupFolder& folder() const { return folder_; }

 private:
  const BackupFolder& folder_;
  std::map<std::uint64_t, io::SharedFile> by_backup_;
};

class PartitionReader {
 public:
  // Verifies the checksums of all files.
  static Result<std::unique_ptr<PartitionReader>> Open(FetchedFiles& files,
                                                       const SavedPartition& saved);
  ~PartitionReader();

  const crdt::SeenVector& seen() const { return seen_; }
  // Returns the row that it stands on, or null at the end.
  const SavedRow* row() const { return row_ ? &*row_ : nullptr; }
  // Moves that row out. Only Advance may follow.
  crdt::RowUpdate TakeRow() { return std::move(row_->update); }
  // Steps to the next row. At the end it fails if the rows do not match the root.
  Result<Done> Advance();
  // Steps to the end, and returns how many rows that were.
  Result<std::uint64_t> SkipRest();

 private:
  class Run;

  PartitionReader(std::string folder, const SavedPartition& saved);

  const std::string folder_;
  const crdt::PartitionKey partition_;
  const std::optional<std::uint64_t> root_;
  crdt::SeenVector seen_;
  std::vector<std::unique_ptr<Run>> runs_;  // These have rows left. The oldest is first.
  std::optional<SavedRow> row_;
  std::uint64_t sum_ = 0;
};

// Returns the writes that the partition's region had seen. It reads only the chain's last file.
Result<crdt::SeenVector> SeenByChain(FetchedFiles& files, const SavedPartition& saved);

// All rows of some keys, by their storage keys.
using WholeKeys = std::map<Bytes, crdt::Row>;
using WholeKeysStep = std::function<Result<Done>(const crdt::SeenVector&, const WholeKeys&)>;

// Verifies the partition, and then hands its rows to `step`, about a megabyte at a time. A key is
// never split.
Result<Done> ForWholeKeys(const BackupFolder& folder, const SavedPartition& saved,
                          const WholeKeysStep& step);

// Writes one file of a chain. If it is destroyed before Finish, no file stays.
class PartitionWriter {
 public:
  PartitionWriter(const BackupFolder& folder, std::uint64_t backup, crdt::PartitionKey partition,
                  crdt::SeenVector seen);

  // The rows come in ascending order.
  Result<Done> Add(crdt::RowUpdate row);
  bool has_rows() const { return has_rows_; }
  // Returns the file's entry for the manifest, and its size.
  Result<std::pair<BackupFile, std::uint64_t>> Finish();

 private:
  Result<Done> WritePage();

  BackupFile file_;
  const BackupFolder& folder_;
  api::BackupPage page_;
  std::size_t page_bytes_ = 0;
  bool has_rows_ = false;
  io::SharedFile draft_;  // These two are made for the first page.
  std::unique_ptr<io::ZstdFileWriter> output_;
};

}  // namespace meridian::cli
