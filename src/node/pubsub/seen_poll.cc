#include "node/pubsub/seen_poll.h"

#include <algorithm>
#include <utility>

#include "local/ordered/slot_reports.h"

namespace meridian::node {
namespace {

// A write may have been acknowledged while this voter has it only in its vote.
crdt::SeenVector OwnWritesIn(const local::Replica& replica, crdt::PartitionKey partition) {
  crdt::SeenVector dots = local::UnsettledDots(replica.log(), partition);
  if (const crdt::SeenVector* const voted = replica.open_votes().DotsOf(partition))
    dots.Merge(*voted);
  return dots.Only([&](Actor actor) { return actor.region() == replica.ring().self().region; });
}

local::SeenAnswer SeenAnswerTo(const local::Replica& replica, const local::SeenQuestion& question) {
  local::SeenAnswer answer{{question.id, question.kind, {}}};
  for (const auto& [key, dots] : question.partitions) {
    if (!replica.ring().IsMine(key) || !replica.log().Holds(key) || replica.Lacks(key)) continue;
    answer.partitions.push_back({key, question.kind == local::SeenKind::kOwnWrites
                                          ? OwnWritesIn(replica, key)
                                          : replica.log().Seen(key).Common(dots)});
  }
  return answer;
}

}  // namespace

void AnswerSeenQuestion(local::Replica& replica, ProcessId from,
                        const local::SeenQuestion& question) {
  Turn& turn = replica.turn();
  const BatchId after = question.kind == local::SeenKind::kArrivals ? turn.Barrier() : BatchId{};
  if (!replica.WaitsForRoom(after)) turn.Send(from, Pack(SeenAnswerTo(replica, question)), after);
}

bool SeenPoll::IsUp(NodeId node) const {
  return node.value == replica_.ring().self().number || liveness_.IsUp(node);
}

// The own copy need not be durable, because a crash disconnects this node's subscribers.
void SeenPoll::Ask(const DotsByPartition& partitions) {
  const topology::Ring& ring = replica_.ring();
  std::map<NodeId, std::vector<crdt::PartitionSeen>> questions;
  for (const auto& [key, dots] : partitions) {
    const topology::PreferenceList* const list = ring.ListOf(key);
    if (list == nullptr) continue;
    for (const NodeId node : list->Primaries()) {
      if (IsUp(node)) questions[node].push_back({key, dots});
    }
  }
  for (auto& [node, asked] : questions) {
    const local::SeenQuestion question{id_, kind_, std::move(asked)};
    if (ring.Process(node) != ring.self()) {
      replica_.turn().Send(ring.Process(node), Pack(question));
    } else if (replica_.HasStarted()) {
      OnAnswer(node, SeenAnswerTo(replica_, question));
    }
  }
}

bool SeenPoll::OnAnswer(NodeId from, const local::SeenAnswer& answer) {
  if (answer.id != id_ || answer.kind != kind_) return false;
  for (const auto& [key, dots] : answer.partitions) {
    const topology::PreferenceList* const list = replica_.ring().ListOf(key);
    if (list != nullptr && list->IsPrimary(from)) answers_[key][from].Merge(dots);
  }
  return true;
}

void SeenPoll::Reset() {
  ++id_;
  answers_.clear();
}

// This region serves no reads of a partition without a list.
std::size_t SeenPoll::MajorityOf(crdt::PartitionKey partition) const {
  const topology::PreferenceList* const list = replica_.ring().ListOf(partition);
  return list == nullptr ? 0 : list->primaries / 2 + 1;
}

bool SeenPoll::HasMajority(crdt::PartitionKey partition) const {
  return IsHeld(partition, {});
}

bool SeenPoll::MayGetMajority(crdt::PartitionKey partition) const {
  const topology::PreferenceList* const list = replica_.ring().ListOf(partition);
  const auto is_up = [this](NodeId node) { return IsUp(node); };
  return list == nullptr || std::cmp_greater_equal(std::ranges::count_if(list->Primaries(), is_up),
                                                   MajorityOf(partition));
}

crdt::SeenVector SeenPoll::Union(crdt::PartitionKey partition) const {
  crdt::SeenVector all;
  const auto answers = answers_.find(partition);
  if (answers == answers_.end()) return all;
  for (const auto& [node, dots] : answers->second) all.Merge(dots);
  return all;
}

bool SeenPoll::IsHeld(crdt::PartitionKey partition, const crdt::SeenVector& dots) const {
  const auto answers = answers_.find(partition);
  const auto covers = [&](const auto& answer) { return answer.second.Covers(dots); };
  return std::cmp_greater_equal(
      answers == answers_.end() ? 0 : std::ranges::count_if(answers->second, covers),
      MajorityOf(partition));
}

}  // namespace meridian::node
