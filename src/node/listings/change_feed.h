// Says which rows of a namespace have changed since a cursor. Their present values are then read as
// those of a batch are, by quorum.
//
//     no cursor ──> where each node's journal ends ──> all rows that there are, in pages
//               ──> the journals from there on (local/replica/change_journal.h)
//
// A cursor has a place in the journal of every node of the region, and any of them goes on with it.
// A change is in the journal of each of its primaries, so it is told again when the last of them
// has it, and a node that is down hides nothing. A journal has a gap when it was trimmed, or its
// disk or its node is gone. With as many gaps as a quorum has nodes a change may be in none: then
// kGone.

#pragma once

#include <map>
#include <set>

#include "api/answer.h"
#include "api/command.h"
#include "local/coordinator/coordinator.h"
#include "local/replica/change_journal.h"
#include "node/requests/tickets.h"

namespace meridian::node {

class ChangeFeed {
 public:
  struct Ended {
    RequestTag tag;
    std::string space;
    std::variant<api::ChangePage, api::ClientAnswer> page;  // or why there is none
  };

  // All outlive this.
  ChangeFeed(const topology::Ring& ring, Turn& turn, local::Coordinator& coordinator,
             const local::Liveness& liveness, const local::ChangeJournal& journal, Tickets& tickets)
      : ring_(ring),
        turn_(turn),
        coordinator_(coordinator),
        liveness_(liveness),
        journal_(journal),
        tickets_(tickets) {}

  // Requires a namespace that is held here.
  void Start(Moment now, RequestTag tag, const api::ReadChanges& read);
  void OnPage(Moment now, NodeId from, local::JournalPage page);
  // False when the range was not read for a feed.
  bool OnRange(Moment now, local::RangeOutcome& outcome);
  // Nobody waits any longer for a change.
  void Leave();
  void Tick(Moment now);
  Instant NextDeadline() const;
  // To be told once all that is written here is durable.
  std::vector<Ended> TakeEnded() { return std::exchange(ended_, {}); }

  // The reads that tell what the rows of a page are now, and what is made of their answers. These
  // follow the encoded page.
  struct Reads {
    std::vector<api::KeyCommand> commands;
    void (*revise)(std::vector<Bytes>& answers) = nullptr;
  };
  Reads ReadsOf(const std::string& space, const api::ChangePage& page) const;

 private:
  struct NodePlace {
    NodeId node;
    local::JournalPlace place{};
    bool has_gap = false;     // since all journals were last read to their ends
    bool is_drained = false;  // it is leaving, and all that others may lack was read

    template <class Archive>
    void serialize(Archive& archive) {
      archive(node, place, has_gap, is_drained);
    }
  };
  struct Cursor {
    RegionId region;
    NamespaceId space;
    std::vector<NodePlace> nodes;
    Bytes listed_to;  // the storage key at which the list of all rows goes on; empty: it is over

    NodePlace& Of(NodeId node);
    template <class Archive>
    void serialize(Archive& archive) {
      archive(region, space, nodes, listed_to);
    }
  };
  struct Reader {
    RequestTag tag;
    topology::Namespace space;
    Cursor cursor;
    Instant until;          // it waits for a change
    Instant next = kNever;  // when the silent are given up, or all are asked again
    std::set<NodeId> silent{};
    std::set<NodeId> at_end{};  // These have shown the end of their journals.
    bool has_more = false;
    std::set<api::ChangedRow> rows{};
  };

  void AskJournals(Moment now, Reader reader);
  void Take(Reader& reader, NodeId from, local::JournalPage page) const;
  void EndRound(Moment now, Reader reader);
  // Returns the nodes that have a shard whose journal was not read to its end.
  std::set<NodeId> BehindOf(const Reader& reader) const;
  bool HasMissed(Reader& reader) const;
  void ListOn(Moment now, Reader reader);
  void End(const Reader& reader);

  const topology::Ring& ring_;
  Turn& turn_;
  local::Coordinator& coordinator_;
  const local::Liveness& liveness_;
  const local::ChangeJournal& journal_;
  Tickets& tickets_;
  std::map<std::uint64_t, Reader> readers_;  // by the id of what they wait for
  std::vector<Ended> ended_;
};

}  // namespace meridian::node
