#include "local/ordered/vote_learner.h"

#include <algorithm>

namespace meridian::local {
namespace {

constexpr Duration kAskAgain = std::chrono::milliseconds(250);
constexpr std::size_t kLearnedAtOnce = 32;  // partitions

}  // namespace

void VoteLearner::Follow(Moment now) {
  targets_.clear();
  ++questions_;
  const NodeId self{ring_.self().number};
  for (const crdt::PartitionKey partition : ring_.Partitions()) {
    const bool is_lost = voter_.HasLostVotes(partition) && ring_.IsWritten(partition, self);
    const bool has_moved = ring_.stage() == topology::Stage::kTransitional &&
                           ring_.AlsoWrittenTo(partition) != nullptr && ring_.IsMine(partition);
    if (!is_lost && !has_moved) continue;
    Target target{is_lost, Majorities::OfVoters(ring_, partition), {}, {}};
    for (const NodeId node : target.voters.waiting()) {
      if (node != self) target.next[node] = voter_.FirstSlotOf(partition).slot;
    }
    targets_.emplace(partition, std::move(target));
  }
  std::vector<crdt::PartitionKey> partitions;
  for (const auto& [partition, target] : targets_) partitions.push_back(partition);
  for (const crdt::PartitionKey partition : partitions) EndIfEnough(partition);
  next_ = now.monotonic;
}

void VoteLearner::Ask(crdt::PartitionKey partition, const Target& target, NodeId node) {
  if (target.next.at(node) == OrderSlot::kCount) {
    const VoteCall call{VoteCall::Kind::kTell, partition, {questions_, replica_.actor()}};
    return turn_.Send(ring_.Process(node), Pack(call));
  }
  const OrderSlot from{partition.placement, target.next.at(node)};
  const OrderCall call{OrderCallKind::kTellVotes, from, {questions_, replica_.actor()}, {}, {}, {}};
  turn_.Send(ring_.Process(node), Pack(call));
}

void VoteLearner::Tick(Moment now) {
  if (now.monotonic < next_ || targets_.empty()) return;
  next_ = now.monotonic + kAskAgain;
  if (!replica_.HasStarted()) return;  // the incarnation names the questions
  // The partitions take turns, so that those that wait for a dead node hold up no others.
  for (std::size_t asked = 0; asked < std::min(targets_.size(), kLearnedAtOnce); ++asked) {
    auto at = targets_.upper_bound(last_asked_);
    if (at == targets_.end()) at = targets_.begin();
    last_asked_ = at->first;
    for (const auto& [node, slot] : at->second.next) Ask(last_asked_, at->second, node);
  }
}

void VoteLearner::OnVotes(NodeId from, const OrderCall& call) {
  if (call.ballot != OrderBallot{questions_, replica_.actor()}) return;
  const crdt::PartitionKey partition = voter_.PartitionOf(call.slot);
  const auto at = targets_.find(partition);
  if (at == targets_.end()) return;
  Target& target = at->second;
  const auto next = target.next.find(from);
  if (next == target.next.end() || next->second != call.slot.slot) return;  // it came twice
  if (!partition_voter_.HasVoted(partition)) {
    for (const SlotVote& vote : call.votes) voter_.Learn(partition.placement, vote);
  }
  const int after = call.votes.empty() ? OrderSlot::kCount : call.votes.back().slot + 1;
  const bool is_last =
      after >= OrderSlot::kCount ||
      voter_.PartitionOf({partition.placement, static_cast<std::uint16_t>(after)}) != partition;
  next->second = is_last ? OrderSlot::kCount : static_cast<std::uint16_t>(after);
  Ask(partition, target, from);
}

void VoteLearner::OnTold(Moment now, NodeId from, VoteCall call) {
  const auto at = targets_.find(call.partition);
  if (call.ballot != OrderBallot{questions_, replica_.actor()} || at == targets_.end()) return;
  const auto next = at->second.next.find(from);
  if (next == at->second.next.end() || next->second != OrderSlot::kCount) return;
  partition_voter_.Learn(now, call.partition, std::move(call.vote));
  OnAllTold(now, call.partition, from);
}

void VoteLearner::OnAllTold(Moment now, crdt::PartitionKey partition, NodeId from) {
  Target& target = targets_.at(partition);
  target.next.erase(from);
  target.told.insert(from);
  EndIfEnough(partition);
  if (!targets_.empty()) next_ = std::min(next_, now.monotonic + std::chrono::milliseconds(5));
}

// A node that has its votes tells them to itself.
bool VoteLearner::KnowsVotes(const Target& target) const {
  const NodeId self{ring_.self().number};
  return std::ranges::all_of(target.voters.groups(), [&](const std::vector<NodeId>& group) {
    const auto told = static_cast<std::size_t>(std::ranges::count_if(group, [&](NodeId node) {
      return target.told.contains(node) || (node == self && !target.is_lost);
    }));
    const bool has_self = std::ranges::find(group, self) != group.end();
    const std::size_t others = group.size() - (has_self ? 1 : 0);
    const std::size_t enough = group.size() - group.size() / 2;
    return told >= (target.is_lost ? std::min(enough, others) : enough);
  });
}

// A node that is only being filled has promised nothing under this view.
bool VoteLearner::IsEnough(const Target& target) const {
  const bool is_voter =
      std::ranges::count(target.voters.waiting(), NodeId{ring_.self().number}) != 0;
  return target.is_lost && is_voter ? target.next.empty() : KnowsVotes(target);
}

void VoteLearner::EndIfEnough(crdt::PartitionKey partition) {
  const auto at = targets_.find(partition);
  if (!IsEnough(at->second)) return;
  if (at->second.is_lost) voter_.RegainVotes(partition);
  targets_.erase(at);
}

bool VoteLearner::HasLearned() const {
  if (ring_.stage() == topology::Stage::kStable) return true;
  return std::ranges::all_of(targets_, [&](const auto& target) {
    const bool is_awaited =
        ring_.stage() == topology::Stage::kTransitional || !ring_.IsMine(target.first);
    return !is_awaited || KnowsVotes(target.second);
  });
}

void VoteLearner::Describe(Moment, api::Report& report) const {
  report.Show({"conditional", "without_vote"}, targets_.size());
  report.Gauge("partitions_without_vote",
               "Partitions in which this node has no vote on conditional writes until it has "
               "learned those of others.",
               targets_.size());
}

}  // namespace meridian::local
