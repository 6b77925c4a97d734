#include "local/membership/failure_detector.h"

#include <algorithm>

namespace meridian::local {
namespace {

constexpr int kChecksABeat = 2;
constexpr int kPunctualChecks = 20;     // that make good for one late one
constexpr std::size_t kConfirmers = 2;  // accusers besides us that shorten a suspicion
constexpr std::size_t kExtraTold = 3;   // suspects told each beat, so that they can refute
constexpr int kUnansweredOfABrokenLink = 6;

// Whether `ours` says something that `theirs` does not.
bool IsNews(const LiveEntry& ours, const LiveEntry& theirs) {
  if (ours.term != theirs.term) return ours.term > theirs.term;
  return ours.state > theirs.state || ours.beat > theirs.beat;
}

}  // namespace

FailureDetector::FailureDetector(const topology::Ring& ring, Turn& turn, Liveness& liveness,
                                 FailureDetectorOptions options)
    : ring_(ring), turn_(turn), liveness_(liveness), options_(options), probes_(ring, turn) {}

void FailureDetector::FollowView(Moment now) {
  if (!HasStarted()) return;
  const Instant grace = now.monotonic + options_.start_grace;
  const std::vector<NodeId>& nodes = ring_.Nodes();
  std::erase_if(peers_, [&](const auto& peer) {
    const bool is_gone = std::ranges::find(nodes, peer.first) == nodes.end();
    if (is_gone) liveness_.Forget(peer.first);
    return is_gone;
  });
  for (const NodeId node : nodes) {
    if (node == own_.node || peers_.contains(node)) continue;
    Peer peer{{}, PhiDetector(grace, options_.beat), now.monotonic, now.monotonic, {}, {}};
    peer.entry.node = node;
    peers_.emplace(node, std::move(peer));
  }
}

void FailureDetector::Start(Moment now, Actor actor) {
  own_.node = actor.node();
  own_.incarnation = actor.incarnation();
  own_.term = std::uint64_t{actor.incarnation()} << kTermBits;
  random_ = Random(actor.packed);
  probes_.Start(FirstIdOf(actor));
  FollowView(now);
  next_check_ = next_beat_ = heard_at_ = gossip_at_ = now.monotonic;
}

void FailureDetector::Leave(Moment) {
  if (!HasStarted() || own_.state == PeerState::kLeft) return;
  own_.state = PeerState::kLeft;
  next_check_ = next_beat_ = kNever;
  for (const auto& [node, peer] : peers_)
    turn_.Send(ring_.Process(node), Pack(LiveGossip{false, {own_}}));
}

void FailureDetector::SetHealth(Health health) {
  if (std::exchange(own_.health, health) == health) return;
  liveness_.SetHealth({ring_.self().number}, health);
  if (!HasStarted() || own_.state == PeerState::kLeft) return;
  ++own_.beat;
  Spread();
}

void FailureDetector::Heard(Moment now, NodeId node) {
  const auto peer = peers_.find(node);
  if (peer == peers_.end()) return;
  peer->second.phi.Heard(now.monotonic);
  peer->second.unanswered = 0;
  if (ring_.IsLocal(node)) return;
  heard_at_ = now.monotonic;
  if (HearsNobody()) JudgeHearing(now.monotonic);
}

void FailureDetector::JudgeHearing(Instant now) {
  const auto is_local = [this](const auto& peer) { return ring_.IsLocal(peer.first); };
  if (std::ranges::all_of(peers_, is_local) || !ring_.HasNode(own_.node)) {
    heard_at_ = now;
    unanswered_for_ = {};
  }
  const bool hears_nobody = now - heard_at_ >= options_.cut_off_after;
  if (hears_nobody == HearsNobody()) return;
  own_.state = hears_nobody ? PeerState::kDown : PeerState::kAlive;
  if (!hears_nobody) ++own_.term;
  unanswered_for_ = {};
  Spread();
}

// Gossip that wants no answer is one. In a small ring it is seldom needed, but there every peer
// tells this node of its own heartbeats.
void FailureDetector::JudgeSending(Instant now, const LiveGossip& gossip) {
  const Duration gap = now - std::exchange(gossip_at_, now);
  if (gap <= 2 * options_.beat) unanswered_for_ += gap;
  if (!gossip.wants_answer) unanswered_for_ = {};
  const auto told = std::ranges::find(gossip.entries, own_.node, &LiveEntry::node);
  if (told == gossip.entries.end() || told->term > own_.term) return;
  const std::pair echo(told->term, told->beat);
  if (echo <= echoed_) return;
  echoed_ = echo;
  unanswered_for_ = {};
}

void FailureDetector::OnPingFor(Moment now, NodeId from, const PingFor& ask) {
  // In time for our "no" to reach the asker.
  if (peers_.contains(ask.target)) {
    probes_.OnPingFor(now, from, ask, options_.probe_timeout * 2 / 3);
  }
}

Instant FailureDetector::NextDeadline() const {
  return std::min(next_check_, probes_.NextDeadline());
}

void FailureDetector::Tick(Moment now) {
  if (!HasStarted()) return;
  if (now.monotonic >= next_check_) NoticeOwnDelay(now.monotonic);
  for (const Probes::Verdict& verdict : probes_.TakeVerdicts(now)) Hear(now, verdict);
  if (now.monotonic < next_check_) return;
  next_check_ = now.monotonic + options_.beat / kChecksABeat;
  for (auto& [node, peer] : peers_) Judge(now, node, peer);
  JudgeHearing(now.monotonic);
  if (now.monotonic < next_beat_) return;
  // A little early rather than half a beat late.
  next_beat_ = now.monotonic + options_.beat - options_.beat / 20;
  // Peers that get a fresh heartbeat by way of others would not believe that this node is down.
  if (!HearsNobody()) ++own_.beat;
  Spread();
}

// While we did not run we did not listen either; what has arrived meanwhile is perhaps still
// queued.
void FailureDetector::NoticeOwnDelay(Instant now) {
  const Duration late = now - next_check_;
  if (late <= options_.beat / 10) {
    if (++punctual_ % kPunctualChecks == 0) slowness_ = std::max(slowness_ - 1, 0);
    return;
  }
  ++counters_.late_turns;
  punctual_ = 0;
  if (late > options_.beat / 2) BlameSelf();
  heard_at_ = std::min(heard_at_ + late, now);
  for (auto& [node, peer] : peers_) {
    peer.phi.Excuse(late, now);
    peer.suspected_at += late;
  }
}

void FailureDetector::Hear(Moment now, const Probes::Verdict& verdict) {
  const auto found = peers_.find(verdict.target);
  if (found == peers_.end()) return;  // it has left the ring meanwhile
  Peer& peer = found->second;
  if (verdict.reached) {
    slowness_ = std::max(slowness_ - 1, 0);
    peer.phi.Heard(now.monotonic);
    return;
  }
  if (verdict.helpers_silent) BlameSelf();
  if (peer.phi.Phi(now.monotonic) < options_.phi_suspect) return;
  peer.entry.accused = true;
  peer.accusers.insert(own_.node);
  if (peer.entry.state != PeerState::kAlive) return;
  ++counters_.suspicions;
  Become(now.monotonic, peer, PeerState::kSuspect);
}

void FailureDetector::Judge(Moment now, NodeId node, Peer& peer) {
  if (peer.entry.state > PeerState::kSuspect) return;
  const double phi = peer.phi.Phi(now.monotonic);
  if (peer.entry.accused && phi < options_.phi_believe) {
    // It is there after all.
    peer.entry.accused = false;
    peer.accusers.erase(own_.node);
    if (peer.accusers.empty()) Become(now.monotonic, peer, PeerState::kAlive);
  }
  if (phi < options_.phi_suspect) return;
  if (!peer.entry.accused) {
    if (probes_.IsProbing(node)) return;
    ++counters_.probes;
    probes_.Probe(now, node, DrawHelpers(now.monotonic, node), Stretched(options_.probe_timeout));
  } else if (phi >= options_.phi_down &&
             now.monotonic - peer.suspected_at >= Stretched(SuspicionOf(peer))) {
    ++counters_.convictions;
    Become(now.monotonic, peer, PeerState::kDown);
  }
}

// Shorter the more others have found it silent, too.
Duration FailureDetector::SuspicionOf(const Peer& peer) const {
  const std::size_t up = ThoseWho(PeerState::kAlive, PeerState::kAlive).size();
  const std::size_t wanted = std::min(kConfirmers, up);
  const std::size_t others = peer.accusers.size() - peer.accusers.count(own_.node);
  if (others >= wanted) return options_.suspicion_min;
  const auto missing = static_cast<Duration::rep>(wanted - others);
  return options_.suspicion_min + (options_.suspicion_max - options_.suspicion_min) * missing /
                                      static_cast<Duration::rep>(wanted);
}

void FailureDetector::Become(Instant now, Peer& peer, PeerState state) {
  peer.news_at = now;
  if (state == PeerState::kSuspect) peer.suspected_at = now;
  if (peer.entry.state == state) return;
  peer.entry.state = state;
  liveness_.Set(peer.entry.node, state);
  changes_.emplace_back(peer.entry.node, state);
}

void FailureDetector::OnGossip(Moment now, NodeId from, const LiveGossip& gossip) {
  if (!HasStarted() || !peers_.contains(from)) return;
  if (!ring_.IsLocal(from)) JudgeSending(now.monotonic, gossip);
  // A node that hears nobody takes everybody for dead.
  const bool is_deaf = std::ranges::any_of(gossip.entries, [&](const LiveEntry& entry) {
    return entry.node == from && entry.state == PeerState::kDown;
  });
  bool refuted = false;
  for (const LiveEntry& entry : gossip.entries) {
    if (!is_deaf || entry.node == from) refuted = Merge(now, from, entry) || refuted;
  }
  if (own_.state == PeerState::kLeft) return;
  if (refuted) {
    Tell(from, false);
    Spread();
  }
  if (gossip.wants_answer) return AnswerTo(from, gossip);
  // An accused peer is answered unasked, so that it can refute. Two shards of a node that is cut
  // off accuse each other and never refute, so without a limit each answer would get another.
  Peer& peer = peers_.at(from);
  const bool is_due = peer.answered_unasked_at <= now.monotonic - options_.beat;
  if (peer.entry.state == PeerState::kAlive || !is_due) return;
  peer.answered_unasked_at = now.monotonic;
  AnswerTo(from, gossip);
}

// True when it was said of us, and had to be refuted.
bool FailureDetector::Merge(Moment now, NodeId from, const LiveEntry& entry) {
  if (entry.node == own_.node) return Refute(entry);
  const auto found = peers_.find(entry.node);
  if (found == peers_.end()) return false;
  Peer& peer = found->second;
  if (entry.term < peer.entry.term) return false;
  if (entry.term > peer.entry.term) {
    const bool was_away = peer.entry.state > PeerState::kSuspect;
    const PeerState before = peer.entry.state;
    peer.entry = entry;
    peer.entry.state = before;  // until Become
    peer.entry.accused = false;
    peer.accusers.clear();
    if (was_away) peer.phi = PhiDetector(now.monotonic, options_.beat);
    if (entry.state == PeerState::kAlive) peer.phi.Heard(now.monotonic);
    peer.beat_at = now.monotonic;
    Become(now.monotonic, peer, PeerState::kAlive);
  } else if (entry.beat > peer.entry.beat) {
    peer.entry.beat = entry.beat;
    peer.entry.load = entry.load;
    peer.entry.health = entry.health;
    peer.beat_at = now.monotonic;
    peer.phi.Beat(now.monotonic);
  }
  liveness_.SetHealth(entry.node, peer.entry.health);
  liveness_.SetIncarnation(entry.node, peer.entry.incarnation);
  MergeState(now, from, peer, entry);
  return false;
}

void FailureDetector::MergeState(Moment now, NodeId from, Peer& peer, const LiveEntry& entry) {
  if (entry.state > peer.entry.state) {
    const bool is_own_word = entry.state == PeerState::kLeft || from == entry.node;
    if (is_own_word || peer.phi.Phi(now.monotonic) >= options_.phi_believe) {
      Become(now.monotonic, peer, entry.state);
    } else {
      // We have heard it ourselves. It shall know what is said of it.
      turn_.Send(ring_.Process(entry.node), Pack(LiveGossip{false, {entry}}));
      return;
    }
  }
  if (entry.accused && peer.entry.state == PeerState::kSuspect) peer.accusers.insert(from);
}

bool FailureDetector::Refute(const LiveEntry& entry) {
  const bool is_worse = entry.term == own_.term && entry.state > own_.state;
  if ((entry.term <= own_.term && !is_worse) || own_.state == PeerState::kLeft) return false;
  if (entry.term == UINT64_MAX) return false;
  own_.term = entry.term + 1;
  ++counters_.refutations;
  if (is_worse) BlameSelf();
  return true;
}

void FailureDetector::Spread() {
  std::vector<NodeId> told = ThoseWho(PeerState::kAlive, PeerState::kSuspect);
  random_.Shuffle(told);
  std::size_t extra = 0;
  for (std::size_t i = 0; i < told.size(); ++i) {
    const bool is_suspect = peers_.at(told[i]).entry.state == PeerState::kSuspect;
    if (i < options_.fanout || (is_suspect && ++extra <= kExtraTold)) Tell(told[i], true);
  }
  // Two halves that take each other for dead would else never meet again.
  const std::vector<NodeId> away = ThoseWho(PeerState::kDown, PeerState::kLeft);
  if (!away.empty()) Tell(random_.Pick(away), true);
}

void FailureDetector::Tell(NodeId node, bool wants_answer) {
  Peer& peer = peers_.at(node);
  const bool counts = wants_answer && peer.entry.state == PeerState::kAlive;
  peer.unanswered = counts ? std::min(peer.unanswered + 1, kUnansweredOfABrokenLink) : 0;
  turn_.Send(ring_.Process(node), Pack(LiveGossip{wants_answer, NewsFor(node), true}));
}

// Us, the receiver, then changes of state, then the freshest heartbeats.
std::vector<LiveEntry> FailureDetector::NewsFor(NodeId node) const {
  std::vector<LiveEntry> entries{own_};
  std::vector<const Peer*> rest;
  for (const auto& [id, peer] : peers_) {
    if (id == node) {
      entries.push_back(peer.entry);
    } else if (peer.entry.term != 0 || peer.entry.state != PeerState::kAlive) {
      rest.push_back(&peer);
    }
  }
  const std::size_t room = kLiveEntriesMax - entries.size();
  if (rest.size() > room) {
    const auto freshness = [](const Peer* peer) {
      return std::max(peer->news_at + std::chrono::seconds(5), peer->beat_at);
    };
    std::ranges::stable_sort(rest, std::greater<>(), freshness);
    rest.resize(room);
  }
  for (const Peer* peer : rest) entries.push_back(peer->entry);
  return entries;
}

void FailureDetector::AnswerTo(NodeId from, const LiveGossip& gossip) {
  std::map<NodeId, const LiveEntry*> theirs;
  for (const LiveEntry& entry : gossip.entries) theirs[entry.node] = &entry;
  const bool is_whole = gossip.entries.size() < kLiveEntriesMax;
  LiveGossip answer{.is_compact = true};
  for (const LiveEntry& ours : NewsFor(from)) {
    const auto known = theirs.find(ours.node);
    if (known == theirs.end() ? is_whole : IsNews(ours, *known->second)) {
      answer.entries.push_back(ours);
    }
  }
  if (!answer.entries.empty()) turn_.Send(ring_.Process(from), Pack(answer));
}

std::vector<NodeId> FailureDetector::ThoseWho(PeerState least, PeerState most) const {
  std::vector<NodeId> nodes;
  for (const auto& [node, peer] : peers_) {
    if (peer.entry.state >= least && peer.entry.state <= most) nodes.push_back(node);
  }
  return nodes;
}

std::vector<NodeId> FailureDetector::DrawHelpers(Instant now, NodeId target) {
  std::vector<NodeId> helpers = ThoseWho(PeerState::kAlive, PeerState::kAlive);
  std::erase_if(helpers, [&](NodeId node) {
    const bool shares_link = ring_.IsLocal(node) || ring_.NodeOf(node) == ring_.NodeOf(target);
    return shares_link || peers_.at(node).phi.Phi(now) >= options_.phi_suspect;
  });
  random_.Shuffle(helpers);
  if (helpers.size() > options_.helpers) helpers.resize(options_.helpers);
  return helpers;
}

std::vector<PeerView> FailureDetector::View(Instant now) const {
  std::vector<PeerView> view;
  for (const auto& [node, peer] : peers_) {
    view.push_back({node, peer.entry.state, peer.entry.incarnation, peer.entry.load,
                    peer.entry.health, peer.phi.Phi(now), peer.phi.Silence(now)});
  }
  return view;
}

void FailureDetector::Describe(Moment now, api::Report& report) const {
  if (HearsNobody() || GetsNoAnswers()) {
    report.Problem("peers", ring_.topology().NameOf(ring_.self()) +
                                (HearsNobody() ? " hears no other node of its region"
                                               : " hears other nodes, but reaches none of them") +
                                ": docs/runbooks/a-node-is-down.md");
  }
  for (const auto& [node, peer] : peers_) {
    if (peer.unanswered < kUnansweredOfABrokenLink ||
        now.monotonic - peer.beat_at > 2 * options_.beat)
      continue;
    const std::string name = ring_.topology().NameOf(ring_.Process(node));
    report.Problem("link from " + name,
                   ring_.topology().NameOf(ring_.self()) + " gets nothing from " + name +
                       ", which other nodes hear: docs/runbooks/a-node-is-down.md");
  }
  report.Show({"slowness"}, slowness_);
  report.Gauge("slowness",
               "Local health score, from 0 (on time) to 4 (too slow to monitor peers reliably).",
               static_cast<std::uint64_t>(slowness_));
  report.Counter("suspicions_total", "Peers that became suspect here.", counters_.suspicions);
  report.Counter("convictions_total", "Peers that were found down here.", counters_.convictions);
  report.Counter("refutations_total", "Times this node refuted a report that it was down.",
                 counters_.refutations);
  report.Counter("late_turns_total", "Times this node stalled too long to monitor its peers.",
                 counters_.late_turns);
  report.Show({"peers"}, api::Report::Section{});
  for (const PeerView& peer : View(now.monotonic)) {
    if (ring_.ShardOf(peer.node) == ring_.shard()) DescribePeer(peer, report);
  }
}

void FailureDetector::DescribePeer(const PeerView& peer, api::Report& report) const {
  const std::string name = ring_.topology().NameOf(ring_.Process(peer.node));
  report.Show({"peers", name, "state"}, NameOf(peer.state));
  report.Show({"peers", name, "incarnation"}, peer.incarnation);
  report.Show({"peers", name, "requests_waiting"}, peer.load);
  report.Show({"peers", name, "disk_room"}, NameOf(peer.health.room));
  report.Show({"peers", name, "starved"}, peer.health.is_starved);
  report.Show({"peers", name, "counts_as_replica"}, peer.health.CountsAsReplica());
  report.Show({"peers", name, "silent_ms"}, Milliseconds(peer.silence));
  report.Show({"peers", name, "phi"}, peer.phi);
  const api::Report::Labels labels{{"peer", name}};
  report.Gauge("peer_state",
               "A peer's state as seen by this node: 0 alive, 1 suspect, 2 down, 3 left.",
               static_cast<std::uint64_t>(peer.state), labels);
  report.Gauge("peer_incarnation", "The peer's latest known incarnation; 0 if never heard from.",
               peer.incarnation, labels);
  report.Seconds("peer_silent_seconds", "Time since the peer was last heard from.", peer.silence,
                 labels);
  report.Gauge("peer_disk_room", "Free disk space reported by the peer: 0 plenty, 1 low, 2 none.",
               LevelOf(peer.health.room), labels);
  report.Gauge("peer_requests_waiting", "Queued requests reported by the peer.", peer.load, labels);
}

}  // namespace meridian::local
