// What one server tells those of all nodes of the region, and what each of them answers.
//
//     Broadcast ──> here: a notice  ─────────> AnswerNotice ──┐
//               ──> Notify to the others ──> notice ... ──> Notified ──┴──> all answers, or those
//                                                                         that came within a second
//
// Who is suspected to be down is told, and not waited for.
// At most once: who is down or late misses it, and nothing is kept for anybody. Messages of one
// sender come in their order. Only nodes whose topology has a port for clients of Redis are told,
// each in its first shard.
// A message that names a namespace goes to other regions too (node/homes/publications.h). The parts
// in node/pubsub let it follow its connection's writes, and count the subscribers there.

#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "api/answer.h"
#include "api/command.h"
#include "base/timer_queue.h"
#include "base/turn.h"
#include "local/membership/liveness.h"
#include "local/messages/notice_messages.h"
#include "local/part.h"
#include "node/homes/publications.h"
#include "node/pubsub/dependency_finder.h"
#include "node/pubsub/held_publications.h"
#include "node/pubsub/own_subscribers.h"
#include "node/pubsub/remote_subscribers.h"
#include "node/requests/heard_writes.h"
#include "topology/ring.h"

namespace meridian::node {

class Broadcasts final : public local::Part {
 public:
  static constexpr std::size_t kWaitingMax = 4096;
  static constexpr Duration kPatience = std::chrono::seconds(1);

  // The first three outlive this. `start` differs at each start of the process, and `memory_bytes`
  // is the node's budget.
  Broadcasts(local::Replica& replica, const local::Liveness& liveness, HeardWrites& heard,
             std::uint64_t start = 0, std::uint64_t memory_bytes = 0);

  // As this incarnation: answers to an earlier one are not taken for its own.
  void Start(Actor actor) { last_id_ = local::FirstIdOf(actor); }

  void Begin(Moment now, RequestTag tag, api::Broadcast command);
  // Tells a keyspace event to all regions that the namespace may reach, and awaits no answers.
  void Announce(Moment now, NamespaceId space, Bytes body, Bytes log_end = {});
  void OnPublication(Moment now, local::Publication publication);
  void Heard(Moment now, ProcessId gateway) { publications_.Heard(now.monotonic, gateway); }
  void OnNotify(Moment now, ProcessId from, local::Notify message);
  void OnNotified(ProcessId from, local::Notified message);
  void OnAnswer(api::AnswerNotice answer);
  void OnSubscribers(const api::ChangeSubscribers& command) { own_.Change(command.changes); }
  void OnSeen(Moment now, NodeId from, const local::SeenAnswer& answer);
  void OnCounts(Moment now, const local::SubscriberCounts& counts);
  void OnResendRequest(Moment now, ProcessId from, const local::ResendRequest& request);
  void OnWritesHeard(const local::WritesHeard& heard);
  void FollowView(Moment now) override;
  void Tick(Moment now) override;
  Instant NextDeadline() const override;
  void Describe(Moment now, api::Report& report) const override;

 private:
  // Told by this node's clients.
  struct Told {
    RequestTag tag;
    std::set<ProcessId> awaited;
    api::ClientAnswer answer;
    Bytes remote_finding;
  };
  // Told by another node, or by this one itself: who waits for the answer, and under which number.
  struct Asker {
    ProcessId process;
    std::uint64_t id = 0;
  };

  std::vector<ProcessId> Listeners() const;
  HeldPublications::Host HostOfHeld();
  // Returns the placement whose regions the broadcast concerns, or 0 for this region alone.
  PlacementId ReachOf(const api::Broadcast& command) const;
  void SendFound(Moment now);
  void Send(Moment now, DependencyFinder::Outgoing outgoing);
  void Reply(Told told);
  void Deliver(Moment now, local::Publication publication);
  void SendToPeers(const Bytes& message);
  // Takes what a node of this region has numbered, and returns whether it has a new body.
  bool FollowPeer(Moment now, const local::Publication& publication);
  // Notes the writes here, and in the other shards of this node.
  void NoteHeard(const local::Dependencies& dependencies);
  void TellOtherShards(const local::WritesHeard& heard);
  void FollowShards();
  void TellOfGap(ByteView notice);
  void TellOfLoss(Moment now);
  void TellOwnServer(Moment now, Asker asker, Bytes body);
  void Take(ProcessId from, std::uint64_t id, Bytes answer);

  const topology::Ring& ring_;
  Turn& turn_;
  const local::Liveness& liveness_;
  HeardWrites& heard_;
  Publications publications_;
  DependencyFinder finder_;
  HeldPublications held_;
  OwnSubscribers own_;
  RemoteSubscribers remote_;
  // The dependencies of these peers' messages are unknown up to that start and number.
  std::map<ProcessId, std::pair<std::uint64_t, std::uint64_t>> missed_of_peers_;
  std::uint64_t last_id_ = 0;      // of broadcasts
  std::uint64_t last_notice_ = 0;  // never leaves this process
  std::map<std::uint64_t, Told> told_;
  std::map<std::uint64_t, Asker> askers_;             // by notice
  TimerQueue timers_;                                 // of both, each by its number
  unsigned serving_shards_ = ring_.serving_shards();  // This is as of the last view.
  bool has_untold_loss_ = false;
  Instant next_loss_notice_{};
  std::uint64_t dropped_ = 0;
  std::uint64_t unanswered_ = 0;
  std::uint64_t gaps_ = 0;
};

}  // namespace meridian::node
