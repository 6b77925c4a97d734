// Counts the keys of namespaces by adding up what the replicas' indexes say of each partition
// (docs/adr/0052-key-index.md).
//
//     R primaries tell their seen vectors   ──> the union has every acknowledged write
//     a replica that has seen all of that   ──> its count is the partition's
//
// What cannot be counted so in time is named in the answer, and the client lists it. An approximate
// count asks one primary of each partition, and never fails.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "api/answer.h"
#include "api/command.h"
#include "api/pages.h"
#include "local/membership/liveness.h"
#include "local/messages/forward_messages.h"
#include "local/replica/replica.h"
#include "node/listings/count_messages.h"
#include "node/requests/tickets.h"

namespace meridian::node {

class KeyCounter {
 public:
  // Says why this node cannot list a namespace, if so.
  using Objector = std::function<std::optional<api::ClientAnswer>(const std::string& space)>;

  // All of these must outlive this object.
  KeyCounter(local::Replica& replica, const local::Liveness& liveness, Tickets& tickets)
      : ring_(replica.ring()),
        turn_(replica.turn()),
        replica_(replica),
        liveness_(liveness),
        tickets_(tickets) {}

  void Start(Moment now, RequestTag tag, const api::CountKeys& command, const Objector& objection);
  // Each of these returns false if the message is not about a count.
  bool OnForward(ProcessId from, const local::Forward& forward);
  bool OnForwarded(Moment now, const local::Forwarded& forwarded);
  bool OnRefused(Moment now, const local::ForwardRefused& refused);
  void FollowView(Moment now);
  void Tick(Moment now);
  Instant NextDeadline() const;
  std::size_t waiting() const { return counts_.size(); }

 private:
  struct Open {
    std::vector<NodeId> quorum;  // These were the first to answer.
    crdt::SeenVector goal;       // They had seen this together.
    std::map<NodeId, ReplicaCount> latest;
  };
  struct Count {
    RequestTag tag;
    bool is_approximate = false;
    Instant deadline;
    std::vector<std::optional<topology::Namespace>> spaces;  // The command has named these.
    std::map<NamespaceId, api::KeyCount> sums;
    std::map<crdt::PartitionKey, Open> open;
    std::set<NodeId> unable;  // They have answered with something else than counts.
    std::size_t round = 0;
    std::size_t awaited = 0;  // This counts the questions of the present round.
    Instant next_round;
    BatchId after;
  };
  using CountMap = std::map<std::uint64_t, Count>;
  struct Asked {
    std::uint64_t count = 0;
    std::size_t round = 0;
    NodeId node;
    CountQuestion question;
    std::uint64_t incarnation = 0;
  };

  std::vector<ReplicaCount> AnswerTo(const CountQuestion& question);
  std::size_t QuorumOf(const Count& count, crdt::PartitionKey key) const;
  // Returns nobody if there are too few for a quorum.
  std::vector<NodeId> WhomToAsk(const Count& count, crdt::PartitionKey key, const Open& open) const;
  void BeginRound(Moment now, CountMap::iterator at);
  void Send(Moment now, std::uint64_t id, Asked& asked);
  void Take(Count& count, NodeId from, std::vector<ReplicaCount> answer) const;
  static void Add(Count& count, const local::PartitionKeys& keys);
  void EndQuestion(Moment now, const Asked& asked);
  void Settle(Moment now, CountMap::iterator at);
  void End(CountMap::iterator at);
  api::KeyCount ResultOf(const Count& count, const topology::Namespace& space) const;
  NodeId Self() const { return {ring_.self().number}; }

  const topology::Ring& ring_;
  Turn& turn_;
  local::Replica& replica_;
  const local::Liveness& liveness_;
  Tickets& tickets_;
  CountMap counts_;
  std::map<std::uint64_t, Asked> asked_;
  std::map<NodeId, std::uint64_t> incarnations_;
};

}  // namespace meridian::node
