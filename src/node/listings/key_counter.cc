#include "node/listings/key_counter.h"

#include <algorithm>
#include <utility>

#include "base/cluster_slot.h"
#include "local/hints/stand_ins.h"
#include "node/status/cluster_map.h"

namespace meridian::node {
namespace {

using CountState = local::PartitionKeys::State;

constexpr Duration kCountPatience = std::chrono::seconds(1);
constexpr Duration kCountRoundPatience = std::chrono::milliseconds(100);
constexpr Duration kBetweenCountRounds = std::chrono::milliseconds(5);
constexpr std::size_t kApproximateRoundsMax = 3;
constexpr std::size_t kPartitionsOfAQuestion = 256;

std::uint64_t AllKeysIn(const local::PartitionKeys& keys) {
  std::uint64_t all = 0;
  for (const local::PartitionKeys::Space& space : keys.spaces) all += space.keys;
  return all;
}

}  // namespace

void KeyCounter::Start(Moment now, RequestTag tag, const api::CountKeys& command,
                       const Objector& objection) {
  Count count;
  count.tag = tag;
  count.is_approximate = command.is_approximate;
  count.deadline = now.monotonic + kCountPatience;
  std::set<PlacementId> placements;
  for (const std::string& name : command.spaces) {
    std::optional<topology::Namespace>& space = count.spaces.emplace_back();
    if (const std::optional<api::ClientAnswer> refusal = objection(name)) {
      if (command.is_approximate) continue;
      return turn_.Reply(tag, api::EncodeAnswer(*refusal));
    }
    space = *ring_.topology().FindNamespace(name);
    count.sums[space->id];
    placements.insert(space->placement);
  }
  const topology::Topology& topology = ring_.topology();
  const std::string self = topology.NameOf(ring_.self());
  for (const PlacementId placement : placements) {
    // The client of a sharded cluster adds up the exact counts of all masters.
    std::optional<api::ClusterMap> shards;
    if (topology.redis_sharded && !command.is_approximate)
      shards = ClusterMapOf(ring_, liveness_, placement);
    for (std::uint32_t i = 0; i < topology.partitions(); ++i) {
      const auto slot = static_cast<std::uint16_t>(i << (kSlotBits - topology.partition_bits));
      if (shards && shards->NextSlotOf(self, slot) != slot) continue;
      count.open[{placement, {static_cast<std::uint16_t>(i)}}];
    }
  }
  const auto at = counts_.emplace(tickets_.Next(), std::move(count)).first;
  replica_.keys().IsOn() ? BeginRound(now, at) : End(at);
}

std::vector<ReplicaCount> KeyCounter::AnswerTo(const CountQuestion& question) {
  std::vector<ReplicaCount> answer;
  if (question.with_seen && replica_.WaitsForRoom(turn_.Barrier())) return answer;
  std::vector<crdt::PartitionKey> readable = question.partitions;
  std::erase_if(readable, [&](crdt::PartitionKey key) {
    return !replica_.log().Holds(key) || !ring_.IsMine(key) || replica_.Lacks(key);
  });
  const std::set<NamespaceId> spaces(question.spaces.begin(), question.spaces.end());
  replica_.keys().Refresh(readable, spaces, !replica_.IsReadOnly());
  for (const crdt::PartitionKey key : readable) {
    answer.push_back({key, replica_.keys().CountOf(key, spaces)});
    if (!question.with_seen) continue;
    answer.back().seen = replica_.log().Seen(key);
    if (const auto* const voted = replica_.open_votes().DotsOf(key)) answer.back().voted = *voted;
  }
  return answer;
}

bool KeyCounter::OnForward(ProcessId from, const local::Forward& forward) {
  if (!forward.request.starts_with(static_cast<char>(CountQuestion::kVersion))) return false;
  const auto question = DecodeVersioned<CountQuestion>(CountQuestion::kVersion, forward.request);
  if (!question) return false;
  const api::ClientAnswer answer{.values = {Encode(AnswerTo(*question))}};
  const bool waits = question->with_seen && !replica_.WaitsForRoom(turn_.Barrier());
  turn_.Send(from, Pack(local::Forwarded{forward.id, api::EncodeAnswer(answer)}),
             waits ? turn_.Barrier() : BatchId{});
  return true;
}

std::size_t KeyCounter::QuorumOf(const Count& count, crdt::PartitionKey key) const {
  const topology::PreferenceList* const list = ring_.ListOf(key);
  return count.is_approximate || list == nullptr ? 1 : list->primaries / 2 + 1;
}

// The first primary usually orders the partition's Redis commands, so it has the latest of them.
std::vector<NodeId> KeyCounter::WhomToAsk(const Count& count, crdt::PartitionKey key,
                                          const Open& open) const {
  const std::size_t quorum = QuorumOf(count, key);
  if (open.quorum.size() >= quorum) return open.quorum;
  const topology::PreferenceList* const list = ring_.ListOf(key);
  if (list == nullptr) return {};
  std::vector<NodeId> nodes = local::HealthyOf(*list, liveness_, Self()).primaries;
  std::erase_if(nodes, [&](NodeId node) {
    return count.unable.contains(node) || std::ranges::count(open.quorum, node) != 0;
  });
  const std::size_t missing = quorum - open.quorum.size();
  if (nodes.size() < missing) return {};
  // Later rounds ask all, because somebody has been silent or has refused.
  if (count.round == 1) nodes.resize(missing);
  return nodes;
}

void KeyCounter::BeginRound(Moment now, CountMap::iterator at) {
  Count& count = at->second;
  ++count.round;
  count.awaited = 0;
  count.next_round = std::min(now.monotonic + kCountRoundPatience, count.deadline);
  CountQuestion empty{{}, {}, !count.is_approximate};
  for (const auto& [space, sum] : count.sums) empty.spaces.push_back(space);
  std::map<NodeId, std::vector<CountQuestion>> questions;
  for (const auto& [key, open] : count.open) {
    for (const NodeId node : WhomToAsk(count, key, open)) {
      std::vector<CountQuestion>& of_node = questions[node];
      if (of_node.empty() || of_node.back().partitions.size() == kPartitionsOfAQuestion) {
        of_node.push_back(empty);
      }
      of_node.back().partitions.push_back(key);
    }
  }
  if (questions.empty()) return End(at);
  for (auto& [node, of_node] : questions) {
    for (CountQuestion& question : of_node) {
      if (node == Self()) {
        std::vector<ReplicaCount> answer = AnswerTo(question);
        if (question.with_seen && !answer.empty()) count.after = turn_.Barrier();
        Take(count, node, std::move(answer));
        continue;
      }
      const std::uint64_t id = tickets_.Next();
      Send(now, id, asked_[id] = {at->first, count.round, node, std::move(question)});
      ++count.awaited;
    }
  }
  Settle(now, at);
}

void KeyCounter::Send(Moment now, std::uint64_t id, Asked& asked) {
  asked.incarnation = incarnations_[asked.node];
  const auto deadline =
      local::RequestDeadline::Until(now.monotonic, counts_.at(asked.count).deadline);
  turn_.Send(ring_.Process(asked.node),
             Pack(local::Forward{id, EncodeVersioned(CountQuestion::kVersion, asked.question),
                                 asked.incarnation, deadline}));
}

void KeyCounter::Take(Count& count, NodeId from, std::vector<ReplicaCount> answer) const {
  for (ReplicaCount& told : answer) {
    const auto at = count.open.find(told.partition);
    if (at == count.open.end()) continue;
    if (count.is_approximate && told.keys.state == CountState::kCounting) continue;
    Open& open = at->second;
    const std::size_t quorum = QuorumOf(count, at->first);
    if (open.quorum.size() < quorum && std::ranges::count(open.quorum, from) == 0) {
      open.quorum.push_back(from);
      open.goal.Merge(told.seen);
      open.goal.Merge(told.voted);
    }
    open.latest.insert_or_assign(from, std::move(told));
    if (open.quorum.size() < quorum) continue;
    // Of several that have seen enough, the one that has lost no row shows the most.
    const local::PartitionKeys* best = nullptr;
    for (const auto& [node, one] : open.latest) {
      if (one.keys.state != CountState::kCurrent || !one.seen.Covers(open.goal)) continue;
      if (best == nullptr || AllKeysIn(one.keys) > AllKeysIn(*best)) best = &one.keys;
    }
    if (best == nullptr) continue;
    Add(count, *best);
    count.open.erase(at);
  }
}

void KeyCounter::Add(Count& count, const local::PartitionKeys& keys) {
  for (const local::PartitionKeys::Space& space : keys.spaces) {
    const auto sum = count.sums.find(space.id);
    if (sum == count.sums.end()) continue;
    sum->second.keys += space.keys;
    sum->second.expiring += space.expiring;
  }
}

bool KeyCounter::OnForwarded(Moment now, const local::Forwarded& forwarded) {
  const auto found = asked_.extract(forwarded.id);
  if (found.empty()) return false;
  const Asked& asked = found.mapped();
  Count& count = counts_.at(asked.count);
  const Result<api::ClientAnswer> answer = api::DecodeAnswer(forwarded.answer);
  const bool has_value = answer && answer->values.size() == 1;
  auto told = Decode<std::vector<ReplicaCount>>(has_value ? answer->values[0] : ByteView());
  if (told) {
    Take(count, asked.node, std::move(*told));
  } else {
    count.unable.insert(asked.node);
  }
  EndQuestion(now, asked);
  return true;
}

bool KeyCounter::OnRefused(Moment now, const local::ForwardRefused& refused) {
  const auto at = asked_.find(refused.id);
  if (at == asked_.end()) return false;
  Asked& asked = at->second;
  if (refused.incarnation == refused.addressed) {  // One of the two has an older view.
    EndQuestion(now, asked_.extract(at).mapped());
  } else if (refused.addressed == asked.incarnation) {
    incarnations_[asked.node] = refused.incarnation;
    Send(now, refused.id, asked);
  }
  return true;
}

void KeyCounter::EndQuestion(Moment now, const Asked& asked) {
  const auto at = counts_.find(asked.count);
  if (asked.round == at->second.round) --at->second.awaited;
  Settle(now, at);
}

void KeyCounter::Settle(Moment now, CountMap::iterator at) {
  Count& count = at->second;
  if (count.open.empty()) return End(at);
  if (count.awaited != 0) return;
  count.next_round = std::min(count.next_round, now.monotonic + kBetweenCountRounds);
}

// Answers of the view before do not add up to a quorum with those of this one.
void KeyCounter::FollowView(Moment now) {
  asked_.clear();
  for (auto& [id, count] : counts_) {
    for (auto& [key, open] : count.open) open = {};
    count.next_round = now.monotonic;
  }
}

void KeyCounter::Tick(Moment now) {
  for (auto next = counts_.begin(); next != counts_.end();) {
    const auto at = next++;
    const Count& count = at->second;
    if (now.monotonic < count.next_round) continue;
    const bool is_over = now.monotonic >= count.deadline ||
                         (count.is_approximate && count.round == kApproximateRoundsMax);
    is_over ? End(at) : BeginRound(now, at);
  }
}

Instant KeyCounter::NextDeadline() const {
  Instant next = kNever;
  for (const auto& [id, count] : counts_) next = std::min(next, count.next_round);
  return next;
}

api::KeyCount KeyCounter::ResultOf(const Count& count, const topology::Namespace& space) const {
  api::KeyCount result = count.sums.at(space.id);
  const unsigned slot_bits = kSlotBits - ring_.topology().partition_bits;
  const std::uint64_t all = ring_.topology().partitions();
  std::uint64_t counted = all;
  for (const auto& [key, open] : count.open) {
    if (key.placement != space.placement) continue;
    --counted;
    const std::uint32_t begin = std::uint32_t{key.partition.value} << slot_bits;
    if (result.uncounted.empty() || result.uncounted.back().end != begin) {
      result.uncounted.push_back({begin, begin});
    }
    result.uncounted.back().end += 1U << slot_bits;
  }
  if (count.is_approximate && counted != 0) {
    result.keys = result.keys * all / counted;
    result.expiring = result.expiring * all / counted;
  }
  return result;
}

void KeyCounter::End(CountMap::iterator at) {
  Count& count = at->second;
  for (auto open = count.open.begin(); count.is_approximate && open != count.open.end();) {
    const std::map<NodeId, ReplicaCount>& latest = open->second.latest;
    if (!latest.empty()) Add(count, latest.begin()->second.keys);
    open = latest.empty() ? std::next(open) : count.open.erase(open);
  }
  api::ClientAnswer answer;
  for (const std::optional<topology::Namespace>& space : count.spaces) {
    answer.values.push_back(Encode(space ? ResultOf(count, *space) : api::KeyCount{}));
  }
  turn_.Reply(count.tag, api::EncodeAnswer(answer), count.after);
  std::erase_if(asked_, [&](const auto& one) { return one.second.count == at->first; });
  counts_.erase(at);
}

}  // namespace meridian::node
