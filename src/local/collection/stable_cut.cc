#include "local/collection/stable_cut.h"

#include <algorithm>

#include "base/fail_stop.h"
#include "local/replica/log_keys.h"

namespace meridian::local {

bool StableCut::IsFirst(crdt::PartitionKey key) const {
  const topology::PreferenceList* const list = ring_.ListOf(key);
  for (std::size_t i = 0; list != nullptr && i < list->primaries; ++i) {
    if (!ring_.IsLeftOut(list->nodes[i])) return list->nodes[i].value == ring_.self().number;
  }
  return false;
}

std::vector<NodeId> StableCut::Others(crdt::PartitionKey key) const {
  std::vector<NodeId> others = possible_.Of(key);
  std::erase(others, NodeId{ring_.self().number});
  std::erase_if(others, [&](NodeId node) { return ring_.IsLeftOut(node); });
  return others;
}

bool StableCut::AllNodesHold(crdt::PartitionKey key, const Round& round) const {
  return std::ranges::all_of(Others(key), [&](NodeId node) { return round.nodes.contains(node); });
}

// Who else is written the partition, of both layouts.
std::vector<NodeId> StableCut::HoldersOf(crdt::PartitionKey key) const {
  std::vector<NodeId> holders = Others(key);
  std::erase_if(holders, [&](NodeId node) { return !ring_.IsWritten(key, node); });
  return holders;
}

std::vector<RegionId> StableCut::RegionsOf(crdt::PartitionKey key) const {
  std::vector<RegionId> regions;
  const topology::Placement& placement = *ring_.topology().FindPlacement(key.placement);
  if (placement.HasLog()) return regions;
  for (const auto& [region, n] : placement.replicas) {
    if (ring_.topology().IsAway(region) && !ring_.region().away) continue;
    if (region != ring_.self().region) regions.push_back(region);
  }
  return regions;
}

std::optional<ProcessId> StableCut::AnyGateway() {
  const std::vector<topology::Gateway>& gateways = ring_.region().gateways;
  if (gateways.empty()) return std::nullopt;
  return ProcessId{ring_.self().region, Role::kGateway, gateways[rotation_++ % gateways.size()].id};
}

void StableCut::FollowView(Moment /*now*/) {
  rounds_.clear();
  std::erase_if(held_since_, [this](const auto& one) { return !IsFirst(one.first); });
}

void StableCut::Tick(Moment now) {
  if (now.monotonic < next_) return;
  next_ = now.monotonic + options_.interval;
  if (replica_.IsReadOnly()) return;  // questions wait for the disk, and would pile up
  // What was begun at the last beat has arrived wherever it can by now.
  for (auto& [key, round] : rounds_) {
    if (!round.since) round.since = now.monotonic;
    if (!round.is_cut) held_since_.try_emplace(key, now.monotonic);
    Conclude(now, key, round);
  }
  for (const bool is_cut : {false, true}) AskAll(is_cut);
  for (const crdt::PartitionKey key : replica_.log().partitions()) {
    if (IsFirst(key)) Begin(now, key);
  }
}

bool StableCut::HasExpired(Moment now, crdt::PartitionKey key) const {
  bool has = false;
  const Bytes end = ExpiryKey(key, {EpochMilliseconds(now.wall), {}});
  const auto read = [&] {
    OrStop(turn_.Scan(Column::kDead, ExpiryKey(key, {}), end, [&](const Entry&) {
      has = true;
      return false;
    }));
  };
  return !ReadGate().Try(turn_, read, 1) || has;  // In doubt, a round is begun.
}

void StableCut::Begin(Moment now, crdt::PartitionKey key) {
  const PartitionLog& log = replica_.log();
  const auto known = rounds_.find(key);
  if (known != rounds_.end()) {
    const Round& round = known->second;
    const bool is_told = round.is_cut && round.nodes.size() >= HoldersOf(key).size();
    const bool is_idle = log.ChangedAt(key) == round.changed_at && !HasExpired(now, key);
    if (!is_told || is_idle) return;
  }
  if (log.Seen(key).empty() || !Holds({key, {}})) return;
  Round round;
  const crdt::SeenVector& seen = log.Seen(key);
  const crdt::SeenVector sent =
      known == rounds_.end() ? seen : seen.Without(known->second.seen.ToVector());
  round.seen = SeenSnapshot(seen);
  round.sent = SeenSnapshot(sent);
  round.digest = sent.Digest();
  round.changed_at = log.ChangedAt(key);
  round.durable_in = turn_.Barrier();
  round.passed_ms = EpochMilliseconds(now.wall);
  rounds_.insert_or_assign(key, std::move(round));
}

void StableCut::AskAll(bool is_cut) {
  // A question has one moment. Each cut is told with its own, or a replica would keep expired
  // values that the first primary has erased, and no further cut would come for them.
  std::map<std::pair<ProcessId, std::uint64_t>, CutQuestion> asked;
  const auto add = [&](ProcessId process, crdt::PartitionKey key, const Round& round) {
    const auto [question, is_new] = asked.try_emplace({process, is_cut ? round.passed_ms : 0});
    CutQuestion& one = question->second;
    one.is_cut = is_cut;
    one.passed_ms = is_new ? round.passed_ms : std::min(one.passed_ms, round.passed_ms);
    one.partitions.push_back({key, round.sent.ToVector()});
  };
  const std::optional<ProcessId> gateway = is_cut ? std::nullopt : AnyGateway();
  for (const auto& [key, round] : rounds_) {
    if (round.is_cut != is_cut) continue;
    for (const NodeId node : is_cut ? HoldersOf(key) : Others(key)) {
      if (!round.nodes.contains(node)) add(ring_.Process(node), key, round);
    }
    const bool all_regions = std::ranges::all_of(
        RegionsOf(key), [&](RegionId region) { return round.regions.contains(region); });
    if (gateway && !all_regions) add(*gateway, key, round);
  }
  for (const auto& [receiver, question] : asked) {
    turn_.Send(receiver.first, Pack(question), turn_.Barrier());
  }
}

bool StableCut::Conclude(Moment now, crdt::PartitionKey key, Round& round) {
  if (round.is_cut || !round.since || turn_.Unless(round.durable_in) != BatchId{}) return false;
  const auto holds = [&](RegionId region) { return round.regions.contains(region); };
  if (!std::ranges::all_of(RegionsOf(key), holds) || !AllNodesHold(key, round)) return false;
  held_since_.erase(key);
  round.is_cut = true;
  round.sent = round.seen;
  const crdt::SeenVector cut = round.seen.ToVector();
  round.digest = cut.Digest();
  round.nodes.clear();
  trimmer_.OnCut(now, key, cut, round.passed_ms);
  return true;
}

// Whether nothing is known here that is older than that: no copy, and no hint.
bool StableCut::Holds(const crdt::PartitionSeen& asked) const {
  if (hints_.partitions().contains(asked.key)) return false;
  const PartitionLog& log = replica_.log();
  if (!ring_.IsWritten(asked.key, {ring_.self().number})) return true;
  const bool is_whole = log.Holds(asked.key) && !log.IsIncomplete(asked.key);
  return is_whole && log.Seen(asked.key).Covers(asked.seen);
}

void StableCut::OnQuestion(Moment now, ProcessId from, const CutQuestion& question) {
  CutAnswer answer{ring_.self().region, question.is_cut, {}, EpochMilliseconds(now.wall)};
  for (const crdt::PartitionSeen& one : question.partitions) {
    if (question.is_cut) trimmer_.OnCut(now, one.key, one.seen, question.passed_ms);
    if (!question.is_cut && !Holds(one)) continue;
    answer.held.push_back({one.key, {one.seen.Digest()}});
  }
  if (!answer.held.empty()) turn_.Send(from, Pack(answer), turn_.Barrier());
}

void StableCut::OnAnswer(Moment now, ProcessId from, const CutAnswer& answer) {
  if (from.role == Role::kNode && ring_.IsLeftOut({from.number})) return;
  bool is_news = false;
  for (const PartitionDigest& one : answer.held) {
    const auto found = rounds_.find(one.key);
    if (found == rounds_.end()) continue;
    Round& round = found->second;
    if (round.is_cut != answer.is_cut || round.digest != one.seen.value) continue;
    if (!round.is_cut) round.passed_ms = std::min(round.passed_ms, answer.clock_ms);
    if (from.role == Role::kGateway) {
      round.regions.insert(answer.region);
    } else {
      round.nodes.insert({from.number});
    }
    is_news |= Conclude(now, one.key, round);
  }
  if (is_news) AskAll(true);
}

void StableCut::OnPeerIncarnation(NodeId node, std::uint64_t incarnation) {
  if (std::exchange(incarnations_[node], incarnation) == incarnation) return;
  for (auto& [key, round] : rounds_) round.nodes.erase(node);
}

std::set<RegionId> StableCut::RegionsInTheWay(Moment now) const {
  constexpr int kIntervals = 2;  // more than a restart takes
  std::set<RegionId> regions;
  for (const auto& [key, round] : rounds_) {
    if (round.is_cut || !round.since) continue;
    if (now.monotonic - *round.since < kIntervals * options_.interval) continue;
    if (!AllNodesHold(key, round)) continue;
    for (const RegionId region : RegionsOf(key)) {
      if (!round.regions.contains(region)) regions.insert(region);
    }
  }
  return regions;
}

std::string StableCut::WhoLacks(crdt::PartitionKey key, const Round& round) const {
  std::string names;
  const auto add = [&](const std::string& name) { names += (names.empty() ? "" : ", ") + name; };
  std::vector<NodeId> lacking = Others(key);
  std::erase_if(lacking, [&](NodeId node) { return round.nodes.contains(node); });
  std::ranges::for_each(ring_.NamesOf(lacking), add);
  for (const RegionId region : RegionsOf(key)) {
    if (!round.regions.contains(region)) add(ring_.topology().FindRegion(region)->name);
  }
  return names;
}

void StableCut::Describe(Moment now, api::Report& report) const {
  Duration longest{};
  std::string by;
  for (const auto& [key, since] : held_since_) {
    if (now.monotonic - since <= longest) continue;
    longest = now.monotonic - since;
    const auto round = rounds_.find(key);
    const bool has_asked = round != rounds_.end() && round->second.since;
    by = has_asked ? WhoLacks(key, round->second) : "a topology change";
  }
  report.Show({"stable_cut", "held_up_ms"}, Milliseconds(longest));
  report.Show({"stable_cut", "held_up_by"}, by);
  report.Seconds("stable_cut_held_up_seconds",
                 "How long a lagging replica has blocked the stability frontier.", longest);
}

}  // namespace meridian::local
