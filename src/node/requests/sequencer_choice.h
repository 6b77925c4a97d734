// Which primary is asked to be a partition's sequencer: the first that is fit for it.
//
//     primaries [ 2 5 1 ]     2 was asked 300 ms ago and has said nothing since: [ 5 1 2 ]
//
// It must answer, and no other that does may be fitter (base/health.h). A takeover is always safe,
// so this does not wait for the failure detector. All nodes go by the same order, and so they
// mostly agree.
//
// A peer that speaks again after such a silence may have run a long command, which the takeover has
// made it lose. So a silence that begins soon after is excused, or it would lose that command again
// and again.
//
// Hearing a peer is not reaching it. One that speaks, but answers neither commands nor probes,
// counts as silent until it answers again.

#pragma once

#include <map>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "base/time.h"
#include "local/membership/liveness.h"
#include "topology/partition_table.h"

namespace meridian::node {

class SequencerChoice {
 public:
  // A peer that has been quiet for so long is asked for a sign of life, and is sent no write before
  // it has given one.
  static constexpr Duration kQuiet = std::chrono::milliseconds(100);
  static constexpr Duration kSilent = std::chrono::milliseconds(300);

  // `liveness` must outlive this object.
  SequencerChoice(const local::Liveness& liveness, NodeId self)
      : liveness_(liveness), self_(self) {}

  // Any message counts.
  void Heard(Instant now, NodeId peer);
  // The peer speaks, but takes no commands yet. It counts as silent for a while.
  void OnStarting(Instant now, NodeId peer) { peers_[peer].starting_until = now + kSilent; }
  // The peer has restarted, so no command was the reason for its silence.
  void OnStarted(NodeId peer);
  // The peer was sent something that it answers.
  void Asked(Instant now, NodeId peer);

  // The peer has answered something, so what is sent to it arrives.
  void Answered(NodeId peer);
  // Returns whether it has left questions open for so long that it is to be probed now.
  bool TakeProbeOfLink(Instant now, NodeId peer);
  bool IsUnreachable(NodeId peer) const;

  bool IsQuiet(Instant now, NodeId peer) const;
  // The peer may take `extra` longer than usual to speak.
  bool IsSilent(Instant now, NodeId peer, Duration extra = {}) const;
  // The primaries that are up, best first. This node may be among them.
  std::vector<NodeId> Candidates(Instant now, const topology::PreferenceList& list) const;
  // Returns the first of those that pass the test, without making the list.
  template <class Test>
  std::optional<NodeId> Best(Instant now, const topology::PreferenceList& list,
                             const Test& passes) const {
    std::optional<NodeId> best;
    for (const NodeId node : std::span(list.nodes).first(list.primaries)) {
      if (IsUp(node) && passes(node) && (!best || RankOf(now, node) < RankOf(now, *best)))
        best = node;
    }
    return best;
  }

 private:
  bool IsUp(NodeId node) const { return node == self_ || liveness_.IsUp(node); }
  // Lower is better. Among equals, the list's order decides.
  std::pair<bool, Fitness> RankOf(Instant now, NodeId node) const;

  struct Peer {
    Instant heard_at = Instant::min();
    Instant asked_at = kNever;  // for the first time since then
    Instant excused_at = Instant::min();
    Instant excused_until = Instant::min();
    Instant starting_until = Instant::min();
    Instant probes_link_at = kNever;  // This is set while a question is open.
    int lost_probes = 0;
  };

  const local::Liveness& liveness_;
  const NodeId self_;
  std::map<NodeId, Peer> peers_;
};

}  // namespace meridian::node
