// The copies that a region's nodes have of its partitions, for a backup to read and to restore.
//
//     Fetch     what a quorum of the primaries has seen; then the pages of one that has all of that
//     Restore   the same pages to each primary that is up, a quorum at least
//
// Both try again for half a minute, so a node may die or restart meanwhile.

#pragma once

#include "api/command.h"
#include "base/time.h"
#include "cli/backup/backup_folder.h"
#include "io/http/http_client.h"

namespace meridian::cli {

class RegionCopies {
 public:
  // Both outlive this.
  RegionCopies(const topology::Topology& topology, const topology::Region& region);

  // Values that `before` has do not travel again.
  Result<PartitionCopy> Fetch(crdt::PartitionKey partition, const PartitionCopy& before);
  Result<Done> Restore(crdt::PartitionKey partition, const PartitionCopy& copy);
  // These two try once. The first returns what any of a quorum of the primaries has seen.
  Result<crdt::SeenVector> SeenOf(crdt::PartitionKey partition);
  Result<Done> HandLayout(const api::RestoredLayout& layout);
  // Whether Restore has sent rows to any node.
  bool may_have_written() const { return may_have_written_; }

 private:
  struct Peer {
    std::string name;
    io::HttpClient client;
    bool was_silent = false;  // it is asked again only when the others are too few
    bool tells_roots = true;  // Release 8fd20b4 does not.
  };
  struct Primaries {
    std::vector<Peer*> peers;
    crdt::SeenVector seen;  // by any of them
  };

  static Result<Bytes> Ask(Peer& peer, const api::AdminCommand& command);
  static Result<api::BackupPage> PageOf(Peer& peer, const api::ReadBackup& read);
  static Result<api::RootedPage> RootedPageOf(Peer& peer, const api::ReadBackup& read);
  // Returns the answer to the last piece.
  template <class Piece>
  Result<Bytes> SendInPieces(Peer& peer, const Bytes& whole) const;
  Result<Primaries> FindPrimaries(crdt::PartitionKey partition);
  static Result<PartitionCopy> FetchFrom(Peer& peer, api::ReadBackup read,
                                         const crdt::SeenVector& least,
                                         const PartitionCopy& before);
  Result<Done> RestoreAt(Peer& peer, crdt::PartitionKey partition, const PartitionCopy& copy) const;

  const topology::Topology& topology_;
  RegionId region_;
  std::vector<Peer> peers_;
  bool may_have_written_ = false;
};

}  // namespace meridian::cli
