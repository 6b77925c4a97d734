#include "cli/backup/open_backup.h"

#include "cli/backup/partition_walk.h"
#include "cli/exit_codes.h"
#include "cli/text.h"

namespace meridian::cli {

std::vector<crdt::PartitionKey> PartitionsToRestore(const Manifest& manifest,
                                                    const api::RestorePlan& plan) {
  std::vector<crdt::PartitionKey> partitions = manifest.Partitions();
  std::erase_if(partitions, [&](crdt::PartitionKey one) { return !plan.Covers(one.placement); });
  return partitions;
}

int RestoreFailed(const Error& error, bool may_have_written) {
  const int exit_code = BackupFailed(error);
  if (!may_have_written) return exit_code;
  Complain("a part of the backup may have been restored");
  return exit_code == kExitUnavailable ? kExitMaybe : exit_code;
}

}  // namespace meridian::cli
