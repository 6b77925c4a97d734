// Hands partitions that this node has lost in a change to their new primaries, then erases them.
//
//     a new view takes partition 7 from here ──> HandOn (what it has seen) to the primaries
//     a primary that lacks something asks for it; one that holds all, durably: HeldHere
//     W of them hold all ──> rows, log and checkpoint are erased, a part each turn
//
// No copy that counted towards W is dropped before W primaries hold it (rule 8). A node that comes
// back after the change is complete does the same. What is to be erased is noted on disk first, so
// that the erasing goes on after a crash. If this node gains the partition again, it mints there
// under another actor (rule 2). Partitions of a placement that the region has given up are erased
// without asking, for the other regions hold them (topology/placement_holders.h).

#pragma once

#include <map>
#include <set>

#include "local/messages/fill_messages.h"
#include "local/messages/move_messages.h"
#include "local/part.h"
#include "local/replica/replica.h"

namespace meridian::local {

struct PartitionHandoffOptions {
  Duration interval = std::chrono::seconds(1);              // of asking
  Duration erase_interval = std::chrono::milliseconds(25);  // each is a sync more
  std::size_t erase_at_once = 300;                          // rows or log rows, in one turn
};

class PartitionHandoff final : public Part {
 public:
  // All of these must outlive this object.
  PartitionHandoff(const topology::Ring& ring, Turn& turn, Replica& replica,
                   PartitionHandoffOptions options)
      : ring_(ring), turn_(turn), replica_(replica), options_(options) {}

  // Finishes what was being erased before this start. Call this before the replica loads its logs.
  void Load();
  // Call this after the start and after each new view. The log then follows the partitions that are
  // written to this node; those that begin here are marked as incomplete.
  void FollowView(Moment now) override;

  void OnHandOn(NodeId from, const HandOn& ask);
  void OnHeldHere(NodeId from, const HeldHere& held);
  void Tick(Moment now) override;
  Instant NextDeadline() const override {
    return leaving_.empty() ? kNever : gate_.Wake(turn_, next_);
  }
  void Describe(Moment now, api::Report& report) const override;

  bool IsDone() const { return leaving_.empty(); }
  // Whether a staging view gives back to this node a partition that it is still erasing. Such a
  // partition is not filled, even though PartitionBootstrap does not know of it yet.
  bool ErasesWanted() const;
  // Returns true once after a partition was erased that this node is to hold again: it begins anew.
  bool TakeKept() { return std::exchange(kept_, false); }
  std::size_t partitions() const { return leaving_.size(); }
  bool IsLeaving(crdt::PartitionKey key) const { return leaving_.contains(key); }

 private:
  struct Leaving {
    bool erasing = false;
    std::set<NodeId> held_by;
    std::uint64_t digest = 0;  // of what they were asked about
    // Erased up to here; what is behind would be stepped over once more each time.
    Bytes rows_to;
    Bytes log_to;
    Bytes expiries_to;
  };
  void Note(crdt::PartitionKey key, const Leaving& leaving);
  void BeginErasing(crdt::PartitionKey key, Leaving& leaving);
  void AskAll(crdt::PartitionKey key, Leaving& leaving);
  // True when nothing is left.
  bool EraseSome(crdt::PartitionKey key, Leaving& leaving, std::size_t& budget);
  void EraseAll(Moment now);

  const topology::Ring& ring_;
  Turn& turn_;
  Replica& replica_;
  PartitionHandoffOptions options_;
  std::map<crdt::PartitionKey, Leaving> leaving_;
  bool kept_ = false;
  Instant next_ask_{};
  Instant next_{};
  ReadGate gate_;
  BatchId erased_in_;  // the last batch that erased anything
};

}  // namespace meridian::local
