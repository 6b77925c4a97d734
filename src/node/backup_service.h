// A node's side of backups: shows its copy of a partition page by page, and takes such pages back.
//
//     ReadBackup ──> BackupPage           RestoreBackup ──> pieces ──> a page ──> local::FillPass
//
// To a node that is restored, the backup is one more source of a fill, whose logs are all trimmed.
// So the rules of fills hold: what this node knows to be overwritten or deleted stays out, what
// only it has stays, and doing it twice changes nothing. One partition is restored at a time.
//
// The rows of all pages are summed, and the last page is refused unless the sum is the root of the
// partition's Merkle tree. A change to a row that was already sent is added to the sum, so the
// comparison is exact under load. A page that continues no known reading is refused too.
//
// Empty nodes that start after epoch 1 have no view, and wait for a gateway to bring one. A restore
// runs without gateways, so it brings the layout itself (TakeLayout).

#pragma once

#include <vector>

#include "api/answer.h"
#include "api/backup.h"
#include "api/command.h"
#include "api/restore_lease.h"
#include "local/membership/view_change.h"
#include "local/part.h"
#include "local/transfer/fill_pass.h"

namespace meridian::node {

class BackupService final : public local::Part {
 public:
  // Both outlive this.
  BackupService(const Turn& turn, local::Replica& replica);

  // All of these answers must wait until all that is written is durable.
  api::ClientAnswer Read(const api::ReadBackup& read);
  api::ClientAnswer ReadWithRoot(const api::ReadRootedBackup& read);
  // Makes its reads.
  void Rehearse(const api::ReadBackup& read) const;
  api::ClientAnswer Restore(const api::RestoreBackup& restore);
  // A view may have been adopted when this returns.
  api::ClientAnswer TakeLayout(Moment now, const api::RestoreLayout& restore,
                               local::ViewChange& view_change);
  // Adds a piece. Returns the answer, unless all pieces have come and are in `whole`.
  std::optional<api::ClientAnswer> Gather(const api::RestoreBackup& piece, Bytes& whole);
  api::ClientAnswer Lease(Moment now, const api::LeaseRequest& request);

  void FollowView(Moment) override { pass_.reset(); }

 private:
  // A backup that is between two pages of a partition.
  struct Reading {
    crdt::PartitionKey partition;
    Bytes last;      // The storage key of the last row that was sent.
    crdt::Sums sum;  // What the rows up to `last` add to the trees.
  };

  // Fills the page in, or returns why it cannot.
  std::optional<api::ClientAnswer> ReadInto(const api::ReadBackup& read, api::RootedPage& rooted);
  // Returns the sum of the pages before this one, and forgets their reading.
  std::optional<crdt::Sums> Resume(const api::ReadBackup& read);
  void Suspend(Reading reading);
  std::optional<api::ClientAnswer> ObjectionTo(crdt::PartitionKey partition) const;
  api::ClientAnswer Take(api::BackupPage page);

  const Turn& turn_;
  local::Replica& replica_;
  std::vector<Reading> readings_;  // The oldest is first.
  Bytes pieces_;
  api::RestoreLeases leases_;
  std::optional<local::FillPass> pass_;
  api::BackupPage expected_;  // what the next page begins with
};

}  // namespace meridian::node
