// The stable cut of a partition: dots that every primary of every region of its placement holds
// durably. Below it nobody can lack anything any more.
//
//     first primary   30 s ago: had seen A:1-40
//                     do all of you hold that? ──> the other possible holders
//                                              ──> a gateway ──> every other region
//                     all do: it is the cut    ──> the primaries: log_trimmer.h goes by it
//
// "Held by all" is another report than "held by a quorum": one primary that is away holds the cut.
// So does a node that keeps hints of the partition, or may: they are older than what they will
// meet. What is asked about stays the same until all hold it, so under a steady load there is an
// answer, too. A partition in which nothing happens costs nothing once its cut is told. While a
// partition moves, the nodes of both layouts are asked, and who is being filled has nothing.
// Nothing of this is on disk: after a start the first primary asks anew, and tells who has started
// since.
//
// A region that the topology calls away is not waited for (cut_budget.h). It waits for all others.
// Nor is a node that the view leaves out (dead_nodes.h).
//
// Within a view, a question has only the dots above the cut before it. A replica that has lost
// older ones since is below the floor already, and is filled by pages.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "local/collection/log_trimmer.h"
#include "local/collection/possible_holders.h"
#include "local/hints/hint_store.h"
#include "local/messages/collection_messages.h"
#include "local/part.h"
#include "local/replica/replica.h"
#include "local/replica/seen_snapshot.h"

namespace meridian::local {

struct StableCutOptions {
  Duration interval = std::chrono::seconds(30);
};

class StableCut final : public Part {
 public:
  // All of these must outlive this object.
  StableCut(const topology::Ring& ring, Turn& turn, Replica& replica, const HintStore& hints,
            const PossibleHolders& possible, LogTrimmer& trimmer, StableCutOptions options)
      : ring_(ring),
        turn_(turn),
        replica_(replica),
        hints_(hints),
        possible_(possible),
        trimmer_(trimmer),
        options_(options) {}

  // Once the node has begun.
  void Start(Moment now) { next_ = now.monotonic + options_.interval; }

  void OnQuestion(Moment now, ProcessId from, const CutQuestion& question);
  void OnAnswer(Moment now, ProcessId from, const CutAnswer& answer);
  // Another incarnation of a node has lost what it was told, and maybe what it held.
  void OnPeerIncarnation(NodeId node, std::uint64_t incarnation);

  // The regions that alone have held the cut of some partition for several intervals.
  std::set<RegionId> RegionsInTheWay(Moment now) const;

  Duration interval() const { return options_.interval; }

  void FollowView(Moment now) override;
  void Tick(Moment now) override;
  Instant NextDeadline() const override { return next_; }
  void Describe(Moment now, api::Report& report) const override;

 private:
  // What is asked about a partition, and who has answered.
  struct Round {
    SeenSnapshot seen;
    SeenSnapshot sent;             // While it is asked about, this is only what is new.
    std::uint64_t digest = 0;      // of `sent`
    std::uint64_t changed_at = 0;  // of the log, then
    BatchId durable_in;            // when this batch is durable, all of `seen` is
    bool is_cut = false;           // all hold it, and are told so
    std::set<NodeId> nodes;        // that hold it; or that have been told
    std::set<RegionId> regions;    // that hold it
    std::uint64_t passed_ms = 0;   // the earliest clock of those that have answered
    std::optional<Instant> since;  // it has been asked about
  };

  bool IsFirst(crdt::PartitionKey key) const;
  std::vector<NodeId> HoldersOf(crdt::PartitionKey key) const;
  std::vector<NodeId> Others(crdt::PartitionKey key) const;
  bool AllNodesHold(crdt::PartitionKey key, const Round& round) const;
  bool Holds(const crdt::PartitionSeen& asked) const;
  std::vector<RegionId> RegionsOf(crdt::PartitionKey key) const;
  void Begin(Moment now, crdt::PartitionKey key);
  // True when all turn out to hold it.
  bool Conclude(Moment now, crdt::PartitionKey key, Round& round);
  void AskAll(bool is_cut);
  // Whether something of it has expired that is still on the disk.
  bool HasExpired(Moment now, crdt::PartitionKey key) const;
  // Names of nodes and regions, for people.
  std::string WhoLacks(crdt::PartitionKey key, const Round& round) const;
  std::optional<ProcessId> AnyGateway();

  const topology::Ring& ring_;
  Turn& turn_;
  Replica& replica_;
  const HintStore& hints_;
  const PossibleHolders& possible_;
  LogTrimmer& trimmer_;
  StableCutOptions options_;
  std::map<crdt::PartitionKey, Round> rounds_;  // of those whose first primary this is
  // This is when the present wait for each partition's cut began. It outlasts a change of the view.
  std::map<crdt::PartitionKey, Instant> held_since_;
  std::map<NodeId, std::uint64_t> incarnations_;
  std::size_t rotation_ = 0;
  Instant next_ = kNever;
};

}  // namespace meridian::local
