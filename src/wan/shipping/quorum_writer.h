// Applies batches from other regions in this region's ring at LOCAL_QUORUM, durable.
//
//     batch ─> one Replicate to each primary concerned ─> acks ─> W of each row's primaries ─> done
//
// Rows that share their primaries are counted together. Silent primaries are asked again. After
// some seconds a batch is done with what it has: rows without W are named as left, so that one
// partition without a quorum does not hold up the others. Applying twice is harmless. Bounded by
// number and by the bytes kept for asking again; beyond either a batch is not taken on, and its
// sender sends it again.

#pragma once

#include <deque>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "base/turn.h"
#include "crdt/partition_map.h"
#include "local/coordinator/write_quorum.h"
#include "local/messages/replica_messages.h"
#include "topology/ring.h"

namespace meridian::wan {

class QuorumWriter {
 public:
  // Names a batch to whoever ordered it.
  struct Ticket {
    ProcessId from;
    std::uint64_t boot_id = 0;
    std::uint64_t number = 0;
    friend auto operator<=>(const Ticket&, const Ticket&) = default;
  };
  // The latest version of a row that was written: when and where it was minted.
  struct Newest {
    RegionId origin;
    crdt::Stamp stamp;
  };
  struct Written {
    Ticket ticket;
    std::vector<Newest> newest;       // of each row that is stored
    std::vector<std::uint32_t> left;  // places of the rows that are not, ascending
  };

  // Both must outlive this object. `boot_id` differs at every start, so that acks to an earlier
  // process are not taken for acks to this one.
  QuorumWriter(const topology::Ring& ring, Turn& turn, std::uint64_t boot_id)
      : ring_(ring), turn_(turn), last_id_(boot_id) {}

  // Ignored when the same batch is being written or too many are. Rows of partitions that have no
  // primaries in this region, by the view that it has now, are left.
  void Write(Moment now, Ticket ticket, const crdt::EncodedRows& rows);
  void OnAck(NodeId from, std::uint64_t id);
  // Nodes acknowledge nothing of another view, so those that have not answered are asked again. A
  // batch whose rows have other holders now is given up, and its sender will send it again.
  void FollowView();
  void Tick(Moment now);
  Instant NextDeadline() const;
  std::vector<Written> TakeWritten() { return std::exchange(written_, {}); }

  // How much each of so many senders may bring before it waits for an ack: together no more than
  // can be kept here.
  std::size_t CreditOf(std::size_t senders) const;

  // Of all rows that were stored since the start of this process, as they came.
  std::uint64_t bytes_stored() const { return bytes_stored_; }
  std::size_t in_flight() const { return batches_.size(); }
  std::size_t bytes() const { return bytes_; }

 private:
  // W of the first must hold a row, and while it moves W of the second as well.
  using Holders = std::pair<std::vector<NodeId>, std::vector<NodeId>>;
  struct RowPlace {
    std::uint32_t place = 0;  // in the batch
    std::size_t quorum = 0;   // index of its
    crdt::PartitionKey partition;
    std::optional<Newest> newest;
  };
  struct Pending {
    Ticket ticket;
    std::size_t size = 0;
    std::vector<RowPlace> rows;               // ascending places
    std::vector<local::WriteQuorum> quorums;  // one for every set of primaries
    std::vector<Holders> holders;             // Each quorum is of these.
    std::map<NodeId, Bytes> messages;         // what each primary was sent
    std::vector<std::uint32_t> without_list;  // places of rows that nobody here is to hold
    Instant next_resend;
    Instant deadline;
  };
  using Batches = std::map<std::uint64_t, Pending>;
  bool HasRoomFor(std::size_t size) const;
  // There are none if this region takes no such rows from gateways.
  const Holders& HoldersOf(crdt::PartitionKey partition);
  bool HoldsInThisView(const Pending& pending);
  void SendToTheSilent(const Pending& pending);
  void Settle(Batches::iterator batch);
  static Written Result(const Pending& pending);
  Batches::iterator Forget(Batches::iterator batch);

  const topology::Ring& ring_;
  Turn& turn_;
  std::uint64_t last_id_;
  crdt::PartitionMap<Holders> holders_;  // These are the ones that were needed in this view.
  Batches batches_;
  std::size_t bytes_ = 0;  // of all messages of all batches
  std::uint64_t bytes_stored_ = 0;
  std::map<Ticket, std::uint64_t> ids_;
  std::vector<Written> written_;
};

}  // namespace meridian::wan
