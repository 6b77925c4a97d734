// A node's side of backups: shows its copy of a partition page by page, and takes such pages back.
//
//     ReadBackup ──> BackupPage           RestoreBackup ──> pieces ──> a page ──> local::FillPass
//
// To a node that is restored, the backup is one more source of a fill, whose logs are all trimmed.
// So the rules of fills hold: what this node knows to be overwritten or deleted stays out, what
// only it has stays, and doing it twice changes nothing. One partition is restored at a time.

#pragma once

#include "api/answer.h"
#include "api/backup.h"
#include "api/command.h"
#include "local/part.h"
#include "local/transfer/fill_pass.h"

namespace meridian::node {

class BackupService final : public local::Part {
 public:
  // Both outlive this.
  BackupService(const Turn& turn, local::Replica& replica) : turn_(turn), replica_(replica) {}

  // The answers of both must wait until all that is written is durable.
  api::ClientAnswer Read(const api::ReadBackup& read);
  api::ClientAnswer Restore(const api::RestoreBackup& restore);

  void FollowView(Moment) override { pass_.reset(); }

 private:
  std::optional<api::ClientAnswer> ObjectionTo(crdt::PartitionKey partition) const;
  api::ClientAnswer Take(api::BackupPage page);

  const Turn& turn_;
  local::Replica& replica_;
  Bytes pieces_;
  std::optional<local::FillPass> pass_;
  api::BackupPage expected_;  // what the next page begins with
};

}  // namespace meridian::node
