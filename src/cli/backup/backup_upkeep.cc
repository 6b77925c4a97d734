#include "cli/backup/backup_upkeep.h"

#include <algorithm>
#include <cstdio>

#include "cli/admin/utc_text.h"
#include "cli/backup/backup_check.h"
#include "cli/backup/bucket_store.h"
#include "cli/backup/partition_walk.h"
#include "cli/exit_codes.h"
#include "cli/text.h"
#include "io/loop/clocks.h"

namespace meridian::cli {
namespace {

Result<std::vector<std::string>> ListedRowOf(const BackupFolder& folder, std::uint64_t number) {
  const Result<Manifest> manifest = folder.Open(number);
  if (!manifest) return manifest.failure();
  const Result<std::vector<StoredFile>> files = folder.FilesOf(number);
  if (!files) return files.failure();
  std::uint64_t bytes = 0;
  for (const StoredFile& file : *files) bytes += file.bytes;
  const bool is_full = manifest->files.empty() || manifest->files.front().backup == number;
  const WallTime began(std::chrono::milliseconds(manifest->began_ms));
  return std::vector{std::to_string(number),      manifest->region,
                     UtcText(manifest->began_ms), FormatDuration(io::Now().wall - began),
                     FormatBytes(bytes),          std::string(is_full ? "full" : "incremental")};
}

}  // namespace

int ListBackups(const BackupFolder& folder) {
  const Result<std::vector<std::uint64_t>> numbers = folder.Numbers();
  if (!numbers) return BackupFailed(numbers.error());
  if (numbers->empty()) return NoBackupIn(folder);
  Table table({"backup", "region", "began", "age", "added", "kind"});
  int code = kExitOk;
  for (const std::uint64_t number : *numbers) {
    Result<std::vector<std::string>> row = ListedRowOf(folder, number);
    if (!row) code = UnreadableBackup(folder, row.error());
    if (code != kExitOk && code != kExitNo) return code;
    if (row) table.Add(std::move(*row));
  }
  table.Print();
  return code;
}

int OnlyPrune(const BackupFolder& folder, const Retention& retention, std::size_t streams) {
  const Result<std::uint64_t> latest = folder.Latest();
  if (!latest) return BackupFailed(latest.error());
  if (*latest == 0) return NoBackupIn(folder);
  if (const auto locked = folder.store().Lock(); !locked) return BackupFailed(locked.error());
  if (const int code = RequireRestorable(folder, *latest, streams); code != kExitOk) {
    Complain("nothing is pruned, because the earlier backups may be needed");
    return code;
  }
  return PruneAndReport(folder, retention);
}

int PruneAndReport(const BackupFolder& folder, const Retention& retention) {
  const Result<Pruned> pruned = PruneBackups(folder, retention, io::Now().wall);
  if (!pruned) return BackupFailed(pruned.error());
  std::printf("pruned %s backups: %s removed\n", FormatCount(pruned->backups).c_str(),
              FormatBytes(pruned->bytes).c_str());
  return kExitOk;
}

int NoBackupIn(const BackupFolder& folder) {
  Complain("there is no backup in " + folder.path());
  return kExitUsage;
}

int UnreadableBackup(const BackupFolder& folder, const Error& error) {
  const bool may_pass = error.code == ErrorCode::kIo && IsBucketUrl(folder.path());
  const int code = BackupFailed(error);
  return code == kExitUnavailable && !may_pass ? kExitNo : code;
}

}  // namespace meridian::cli
