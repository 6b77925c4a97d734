// The copies that a region's nodes have of its partitions, for a backup to read and to restore.
//
//     BackUp    what a quorum of the primaries has seen; then the pages of one that has all of that
//     Restore   the same pages to each primary that is up, a quorum at least
//
// Both try again for half a minute, so a node may die or restart meanwhile. Each thread has an
// object of its own.

#pragma once

#include <vector>

#include "api/command.h"
#include "api/home_backup.h"
#include "base/time.h"
#include "cli/backup/partition_backup.h"
#include "cli/backup/partition_sender.h"
#include "io/http/http_client.h"

namespace meridian::cli {

class RegionCopies {
 public:
  // All three outlive this.
  RegionCopies(const topology::Topology& topology, const topology::Region& region,
               io::RateCap* cap = nullptr);

  // Values that the backup has do not travel again.
  Result<BackedUp> BackUp(crdt::PartitionKey partition, PartitionBackup& backup);

  // Returns how many rows were kept.
  Result<std::uint64_t> Restore(const BackupFolder& folder, const SavedPartition& saved,
                                const PartitionSender::KeepsRow& keeps, NodeClaims& claims);
  // These two try once. The first returns what any of a quorum of the primaries has seen.
  Result<crdt::SeenVector> SeenOf(crdt::PartitionKey partition);
  Result<Done> HandLayout(const api::RestoredLayout& layout);
  // Any node takes the step to its home. A read is not repeated if the region is loading.
  Result<api::HomeBackupResult> AskHome(const api::HomeBackupStep& step);
  // Tells each node that is up to keep these databases closed while they have no rows at all.
  Result<Done> AwaitDatabases(const std::vector<NamespaceId>& spaces);
  // Lets AskHome go on to this region's nodes. Afterwards, no other function may be called.
  void AddNodesOf(const topology::Region& region);
  // Whether Restore has sent rows to any node.
  bool may_have_written() const { return may_have_written_; }

 private:
  struct Peer {
    std::string name;
    io::HttpClient client;
    io::RateCap* cap = nullptr;
    bool was_silent = false;  // it is asked again only when the others are too few
  };
  struct Primaries {
    std::vector<Peer*> peers;
    crdt::SeenVector seen;  // by any of them
  };

  static Result<Bytes> Ask(Peer& peer, const api::AdminCommand& command);
  static Result<api::RootedPage> RootedPageOf(Peer& peer, const api::ReadBackup& read);
  // Returns the answer to the last piece.
  template <class Piece>
  Result<Bytes> SendInPieces(Peer& peer, const Bytes& whole) const;
  Result<Primaries> FindPrimaries(crdt::PartitionKey partition);

  const topology::Topology& topology_;
  RegionId region_;
  io::RateCap* cap_;
  std::vector<Peer> peers_;
  std::size_t asked_for_homes_ = 0;  // This is a place among the peers.
  bool may_have_written_ = false;
  bool is_backup_unreadable_ = false;
};

}  // namespace meridian::cli
