// Finds out whether a region's copy of a home has lost rows along with this node's disk.
//
// Other regions cannot give back the rows of a private copy. So after a start on an empty, old or
// copied disk the node takes no part in ordering a home with a log, until it is filled and
//
//     the sound replicas overlap every write quorum     then nothing is lost
//     or too many others are suspect as well            then it writes the copy's doubt row
//
// That row is in this node's copy before it confirms any barrier, so each sequencer that relies on
// this node finds it, and the region takes a new copy id.
//
// One loss needs one doubt. A second could come after the copy was renewed or forced, and end that
// one too. So a node leaves the writing to a fellow with a lower id, and only waits for its row.
// The writer first hears its fellows, since they may rest on a doubt of its own earlier start.
// It stores its answer to each of them with the doubt, since a slow one may ask after a restart.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "base/turn.h"
#include "local/messages/home_messages.h"
#include "local/replica/replica.h"

namespace meridian::node {

class DiskSuspicion {
 public:
  // This row of the meta column is there while the node is suspect.
  static constexpr ByteView kKey = "suspect";

  // The references must outlive this object. `nonce` differs at every start.
  DiskSuspicion(Turn& turn, Log& log, local::Replica& replica, std::uint64_t nonce)
      : ring_(replica.ring()), turn_(turn), log_(log), replica_(replica), nonce_(nonce) {}

  // The peers have judged the disk. A late answer may lead to a second call.
  void Begin(bool is_suspect);
  bool Abstains(PlacementId placement) const;
  void OnCall(ProcessId from, const local::SuspicionCall& call);
  // While `is_in_doubt` is set, the node may yet learn of homes that its topology lacks.
  void Tick(Moment now, bool is_in_doubt);
  Instant NextDeadline() const { return is_stored_ ? asks_at_ : kNever; }

 private:
  // This is what the node has found out about one home.
  struct Inquiry {
    std::set<NodeId> sound;
    // These were suspect at the same time as this node. Each that has asked has its nonce here.
    std::map<NodeId, std::uint64_t> fellows;
    std::map<NodeId, local::SuspicionCall> answers;
    std::optional<crdt::Dot> doubt;  // It has settled the matter, and is in this copy.
    bool has_written = false;        // That doubt is this node's own.
    unsigned unanswered_calls = 0;   // It has put its doubt off so often.

    // Returns the latest answer. A node that has given none is taken to abstain.
    local::SuspicionCall AnswerOf(NodeId node) const;
  };

  void Store();
  // Returns whether an earlier start has written a doubt for this asker, who is then told so.
  bool RepeatAnswer(ProcessId to, const local::SuspicionCall& call);
  // Returns whether that is settled for this home.
  bool Judge(Moment now, const topology::Placement& home);
  bool Holds(crdt::PartitionKey partition, crdt::Dot doubt) const;
  // Returns whether this copy has a doubt that was written after the node's start.
  bool HoldDoubt(Moment now, const topology::Placement& home, crdt::PartitionKey partition);
  void WriteDoubt(Moment now, const topology::Placement& home, const crdt::RowKey& key,
                  const crdt::Row& held, crdt::Dot dot);

  const topology::Ring& ring_;
  Turn& turn_;
  Log& log_;
  local::Replica& replica_;
  std::uint64_t nonce_;
  bool is_suspect_ = false;
  bool is_stored_ = false;
  std::set<PlacementId> judged_;
  std::map<PlacementId, Inquiry> inquiries_;
  Instant asks_at_{};
};

}  // namespace meridian::node
