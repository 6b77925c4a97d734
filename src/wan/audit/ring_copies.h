// Asks the nodes of this region about their copies, for a gateway that compares regions.
//
//     copies.ReadRoots(now, keys, ttl, [&](Moment now, local::CopyTold told) { ... });
//
// A node that does not answer in time is left out for a while, lest each question wait for it. One
// primary speaks for each partition: the first that answered when roots were last read, or the
// first there is. Where rows are judged all primaries are asked. What a caller hands over to go on
// with is called exactly once: when all have answered, or with what there is after ten seconds (two
// for roots, which finds out who is there before much is asked).

#pragma once

#include <functional>
#include <map>
#include <set>
#include <vector>

#include "base/turn.h"
#include "topology/ring.h"
#include "wan/audit/page_copies.h"

namespace meridian::wan {

class RingCopies {
 public:
  template <class Result>
  using Then = std::function<void(Moment, Result)>;

  // Both must outlive this object. `boot_id` differs at every start.
  RingCopies(const topology::Ring& ring, Turn& turn, std::uint64_t boot_id)
      : ring_(ring), turn_(turn), last_id_(boot_id) {}

  // What this region and the other both hold, of one placement or of all for 0, ascending.
  std::vector<crdt::PartitionKey> SharedWith(RegionId other, PlacementId placement,
                                             std::uint32_t share, std::uint32_t shares) const;
  // Who speaks for a partition.
  NodeId SpeakerOf(crdt::PartitionKey key) const;

  // In the order of the keys; those are missing that no primary has wholly. Here and in ReadSums,
  // the result repeats `ttl` if all who speak in it have done so.
  void ReadRoots(Moment now, const std::vector<crdt::PartitionKey>& keys, crdt::TtlScope ttl,
                 Then<local::CopyTold> then);
  // Branches, leaves and sums, from who speaks for each; the id has no meaning.
  void ReadSums(Moment now, const local::CopyRead& wanted, Then<local::CopyTold> then);
  // Rows of these pages, at most kCopyPages, from all primaries.
  void List(Moment now, const std::vector<local::LeafPage>& pages, crdt::TtlScope ttl,
            Then<NodeAnswers> then);
  // Whole rows of certain nodes.
  void Fetch(Moment now, const std::vector<WantedRows>& wanted,
             Then<std::vector<crdt::RowUpdate>> then);
  // Has all primaries put the rows over copies that were judged wrong. Tells the storage keys of
  // those that a quorum of them has right now, durable.
  void Mend(Moment now, const std::vector<local::Restored>& rows, Then<std::set<Bytes>> then);

  // Any message of the node: if it was left out for its silence, it is asked again.
  void OnHeard(NodeId from) { rests_until_.erase(from); }
  void OnTold(Moment now, NodeId from, local::CopyTold told);
  void OnMended(Moment now, NodeId from, const local::CopyMended& mended);
  void Tick(Moment now);
  Instant NextDeadline() const;
  // Everybody is called with what there is: the ring is another one.
  void Forget(Moment now);

 private:
  // What was asked of nodes that have not answered; again in each quarter of the patience.
  struct Asked {
    std::map<NodeId, Bytes> silent;
    Duration patience{};
    Instant next_try;
    Instant deadline;
  };
  struct Reading {
    Asked asked;
    NodeAnswers answers;
    Then<NodeAnswers> then;
  };
  struct Mending {
    Asked asked;
    std::vector<Bytes> keys;                  // of the rows, by their places
    std::map<Bytes, std::set<NodeId>> right;  // who has the row right now
    std::map<Bytes, std::size_t> needed;
    Then<std::set<Bytes>> then;
  };

  std::vector<NodeId> PrimariesOf(crdt::PartitionKey key) const;
  bool Rests(Moment now, NodeId node) const;
  // Sends to those who do not rest.
  Asked Send(Moment now, std::map<NodeId, Bytes> messages, Duration patience);
  void AskAgain(Moment now, Asked& asked);
  // All that are due now, but not what is asked meanwhile.
  template <class States>
  void EndDue(Moment now, States& states);
  void Ask(Moment now, std::map<NodeId, local::CopyRead> reads, crdt::TtlScope ttl,
           Duration patience, Then<NodeAnswers> then);
  void End(Moment now, std::map<std::uint64_t, Reading>::iterator reading);
  void End(Moment now, std::map<std::uint64_t, Mending>::iterator mending);

  const topology::Ring& ring_;
  Turn& turn_;
  std::uint64_t last_id_;
  std::map<std::uint64_t, Reading> readings_;
  std::map<std::uint64_t, Mending> mendings_;
  std::map<crdt::PartitionKey, NodeId> speakers_;
  std::map<NodeId, Instant> rests_until_;  // nodes that did not answer in time
};

}  // namespace meridian::wan
