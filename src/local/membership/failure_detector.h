// Who of the region is alive: gossip of heartbeats, phi of their silence, probes, suspicion.
//
//     alive ── phi 5, and no probe reached it ──> suspect ── 2 to 4 s unrefuted, phi 8 ──> down
//       ^<────────────── a later term, which only the node itself begins ────────────────────┘
//     left: it said goodbye
//
// At every beat a node increments its heartbeat and tells a few random peers everything it knows.
// Each of them answers with whatever it knows better, so news reaches n nodes in O(log n) beats
// (docs/failure-detection.md). A node believes an accusation only if it has not heard from the
// accused either; otherwise it passes the accusation on to the accused, which refutes it. A node
// whose own turns are late does not count that time against its peers, and accuses more slowly. The
// detector never removes a node. Sources: Das et al., "SWIM", 2002; Dadgar et al., "Lifeguard",
// 2017.
//
// Hearing a peer is not reaching it, so a node also judges its own links. One that hears nobody
// says that it is down, since its peers still hear it. One that hears gossip but is never answered
// cannot send, and its peers find that by its silence. If only the link from one peer is broken,
// the node that misses its answers reports that. Hearing the other shards of the own node shows
// nothing of the links, so it does not count for that.

#pragma once

#include <map>
#include <set>
#include <utility>
#include <vector>

#include "base/random.h"
#include "local/membership/liveness.h"
#include "local/membership/phi_detector.h"
#include "local/membership/probes.h"
#include "local/part.h"

namespace meridian::local {

struct FailureDetectorOptions {
  Duration beat = std::chrono::seconds(1);
  std::size_t fanout = 3;   // peers told each beat
  std::size_t helpers = 3;  // peers that probe for us
  double phi_believe = 1;   // an accusation of others
  double phi_suspect = 5;
  double phi_down = 8;
  Duration probe_timeout = std::chrono::milliseconds(900);
  Duration suspicion_min = std::chrono::seconds(2);  // when two others have found it silent, too
  Duration suspicion_max = std::chrono::seconds(4);
  Duration start_grace = std::chrono::seconds(5);    // of peers that were never heard
  Duration cut_off_after = std::chrono::seconds(6);  // without any message, or without any answer
};

struct FailureDetectorCounters {
  std::uint64_t probes = 0;
  std::uint64_t suspicions = 0;   // that began here
  std::uint64_t convictions = 0;  // likewise
  std::uint64_t refutations = 0;  // of what was said of this node
  std::uint64_t late_turns = 0;   // this node itself was late, and excused its peers
};

// A peer, for status pages.
struct PeerView {
  NodeId node;
  PeerState state = PeerState::kAlive;
  std::uint32_t incarnation = 0;  // 0: never heard
  std::uint32_t load = 0;
  Health health{};
  double phi = 0;
  Duration silence{};
};

class FailureDetector final : public Part {
 public:
  using Change = std::pair<NodeId, PeerState>;

  // All of these must outlive this object. Writes what it finds to `liveness`.
  FailureDetector(const topology::Ring& ring, Turn& turn, Liveness& liveness,
                  FailureDetectorOptions options);

  // Call this once the actor's incarnation is durable. Otherwise a crash could make the next start
  // use the same number, and peers would apply to it what was said of this one.
  void Start(Moment now, Actor actor);
  bool HasStarted() const { return own_.term != 0; }
  // The ring has changed, so peers may have joined or left.
  void FollowView(Moment now) override;
  // Says goodbye. Nothing is refuted any more.
  void Leave(Moment now);

  void SetLoad(std::size_t waiting) { own_.load = static_cast<std::uint32_t>(waiting); }
  // The peers are told of a change at once, as far as the system's format can say it.
  void SetHealth(Health health);
  // This is what the peers are told of this node.
  const LiveEntry& own() const { return own_; }
  // Call this for any message of the peer: it shows that the peer is alive.
  void Heard(Moment now, NodeId node);
  void OnGossip(Moment now, NodeId from, const LiveGossip& gossip);
  void OnPing(NodeId from, const Ping& ping) { probes_.OnPing(from, ping); }
  void OnPingAck(NodeId from, const PingAck& ack) { probes_.OnPingAck(from, ack); }
  void OnPingFor(Moment now, NodeId from, const PingFor& ask);
  void OnPingForDone(const PingForDone& done) { probes_.OnPingForDone(done); }

  void Tick(Moment now) override;
  Instant NextDeadline() const override;
  void Describe(Moment now, api::Report& report) const override;

  // The changes of state since the last call, in order.
  std::vector<Change> TakeChanges() { return std::exchange(changes_, {}); }
  std::vector<PeerView> View(Instant now) const;
  // How unreliable this node's own observations are: 0 when its turns are punctual, up to 4 when
  // they are late and its probes fail (the local health multiplier of Lifeguard).
  int slowness() const { return slowness_; }
  bool HearsNobody() const { return own_.state == PeerState::kDown; }
  bool GetsNoAnswers() const { return unanswered_for_ >= options_.cut_off_after; }
  const FailureDetectorCounters& counters() const { return counters_; }

 private:
  struct Peer {
    LiveEntry entry;  // as it is told to others
    PhiDetector phi;
    Instant news_at;  // of its state or term
    Instant beat_at;
    Instant suspected_at;
    std::set<NodeId> accusers;
    int unanswered = 0;  // It was told gossip so often since its own last message.
    Instant answered_unasked_at = Instant::min();
  };

  void DescribePeer(const PeerView& peer, api::Report& report) const;
  void NoticeOwnDelay(Instant now);
  void JudgeHearing(Instant now);
  void JudgeSending(Instant now, const LiveGossip& gossip);
  void BlameSelf() { slowness_ = std::min(slowness_ + 1, 4); }
  Duration Stretched(Duration usual) const { return usual + usual * slowness_ / 2; }

  void Hear(Moment now, const Probes::Verdict& verdict);
  void Judge(Moment now, NodeId node, Peer& peer);
  Duration SuspicionOf(const Peer& peer) const;
  void Become(Instant now, Peer& peer, PeerState state);

  bool Merge(Moment now, NodeId from, const LiveEntry& entry);
  bool Refute(const LiveEntry& entry);
  void MergeState(Moment now, NodeId from, Peer& peer, const LiveEntry& entry);

  void Spread();
  void Tell(NodeId node, bool wants_answer);
  void AnswerTo(NodeId from, const LiveGossip& gossip);
  std::vector<LiveEntry> NewsFor(NodeId node) const;
  std::vector<NodeId> ThoseWho(PeerState least, PeerState most) const;
  std::vector<NodeId> DrawHelpers(Instant now, NodeId target);

  const topology::Ring& ring_;
  Turn& turn_;
  Liveness& liveness_;
  const FailureDetectorOptions options_;
  Probes probes_;
  Random random_{1};
  LiveEntry own_;
  std::map<NodeId, Peer> peers_;
  Instant next_check_ = kNever;
  Instant next_beat_ = kNever;
  Instant heard_at_;
  Instant gossip_at_;
  Duration unanswered_for_{};  // Only time in which gossip kept coming counts.
  // These are the latest term and heartbeat of this node that a peer has known.
  std::pair<std::uint64_t, std::uint64_t> echoed_;
  int slowness_ = 0;
  int punctual_ = 0;  // checks since the last late one
  std::vector<Change> changes_;
  FailureDetectorCounters counters_;
};

}  // namespace meridian::local
