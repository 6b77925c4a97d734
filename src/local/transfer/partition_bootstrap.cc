#include "local/transfer/partition_bootstrap.h"

#include <algorithm>

namespace meridian::local {
namespace {

constexpr Duration kBeat = std::chrono::milliseconds(20);
constexpr Duration kSoon = std::chrono::milliseconds(5);
constexpr std::size_t kTriesBeforeFill = 8;
constexpr std::size_t kTriesMost = 64;

}  // namespace

void PartitionBootstrap::Start(std::uint64_t first_id) {
  started_ = true;
  last_id_ = first_id;
  for (const auto& [key, target] : std::exchange(targets_, {})) receiver_.Drop(key);
}

void PartitionBootstrap::Follow(Moment now) {
  if (std::exchange(view_, ring_.view()) != ring_.view()) {
    std::erase_if(targets_, [&](const auto& target) {
      if (target.second.gained) receiver_.Drop(target.first);
      return target.second.gained;
    });
  }
  std::erase_if(targets_, [&](const auto& target) {
    const bool held = replica_.log().Holds(target.first);
    if (!held) receiver_.Drop(target.first);
    return !held;
  });
  for (const crdt::PartitionKey key : replica_.log().partitions()) FollowOne(now, key);
  figures_.partitions = figures_.filled = 0;
  for (const auto& [key, target] : targets_) {
    figures_.partitions += target.gained ? 1U : 0U;
    figures_.filled += target.gained && target.phase == Phase::kDone ? 1U : 0U;
  }
  next_ = targets_.empty() ? kNever : now.monotonic;
}

void PartitionBootstrap::FollowOne(Moment now, crdt::PartitionKey key) {
  const NodeId self{ring_.self().number};
  const bool gained = ring_.MustCatchUp(key, self);
  const bool lacks = replica_.log().IsIncomplete(key) && ring_.IsWritten(key, self);
  const auto found = targets_.find(key);
  if (!gained && !lacks) {
    if (found == targets_.end()) return;
    receiver_.Drop(key);
    targets_.erase(found);
    return;
  }
  Target target;
  target.gained = gained;
  target.sources = ring_.ListOf(key)->Primaries();
  const std::size_t primaries = target.sources.size();
  target.needed = primaries - (primaries / 2 + 1) + 1;
  const bool is_own = std::erase(target.sources, self) != 0;
  if (is_own && !lacks && target.needed > 1) --target.needed;  // its own copy is one of them
  target.lost = lacks && (is_own || !gained);
  const bool goes_on = found != targets_.end() && found->second.gained == gained &&
                       found->second.sources == target.sources;
  if (goes_on) return;
  awaiting_votes_.erase(key);
  if (!target.sources.empty()) target.source = key.partition.value % target.sources.size();
  const Target& added = targets_.insert_or_assign(key, std::move(target)).first->second;
  if (!lacks && !is_own) replica_.log().MarkIncomplete(key);
  receiver_.Add(now, key, added.sources, added.needed, gained);
  if (!gained && primaries == 3 && votes_.HasLostVotes(key) && receiver_.IsReceiving(key)) {
    receiver_.KeepOpen(key);
    awaiting_votes_.insert(key);
  }
}

bool PartitionBootstrap::TakeFilled(Moment now) {
  PullAfterVotes(now);
  bool whole = false;
  for (const crdt::PartitionKey key : receiver_.TakeFilled()) {
    const auto target = targets_.find(key);
    if (target == targets_.end()) continue;
    whole = whole || target->second.tries == 0;
    if (target->second.gained) {
      target->second.phase = Phase::kSumming;
      next_ = now.monotonic;
    } else {
      replica_.log().MarkFilled(key);
      targets_.erase(target);
    }
  }
  return whole && receiver_.idle();
}

void PartitionBootstrap::PullAfterVotes(Moment now) {
  std::erase_if(awaiting_votes_, [&](crdt::PartitionKey key) {
    const auto found = targets_.find(key);
    if (found == targets_.end()) return true;
    if (votes_.HasLostVotes(key)) return false;
    receiver_.Add(now, key, found->second.sources, found->second.needed, false);
    return true;
  });
}

bool PartitionBootstrap::LacksOwn() const {
  return std::ranges::any_of(targets_, [](const auto& target) {
    return target.second.lost && target.second.phase != Phase::kDone;
  });
}

void PartitionBootstrap::NextSource(Target& target) {
  target.source = (target.source + 1) % target.sources.size();
  target.tries = 0;
}

void PartitionBootstrap::Tick(Moment now) {
  if (now.monotonic < next_) return;
  for (auto& [key, target] : targets_) {
    const bool refilling = target.phase == Phase::kReceiving && target.tries != 0;
    const bool waits = target.ask_id != 0 || refilling;
    if (!waits || now.monotonic - target.asked_at < options_.ask_timeout * (refilling ? 3 : 1)) {
      continue;
    }
    target.ask_id = 0;  // that one is silent: another one
    if (refilling) receiver_.Drop(key);
    target.phase = Phase::kSumming;
    NextSource(target);
  }
  Advance(now);
}

// Asks as many as may be asked at once, in order, so that some are finished early.
void PartitionBootstrap::Advance(Moment now) {
  next_ = IsDone() ? kNever : now.monotonic + kBeat;
  if (!replica_.HasStarted()) return;  // ids are of an incarnation that may be lost
  auto asked = static_cast<std::size_t>(
      std::ranges::count_if(targets_, [](const auto& t) { return t.second.ask_id != 0; }));
  for (auto& [key, target] : targets_) {
    if (asked >= options_.sums_max) break;
    if (target.phase != Phase::kSumming || target.ask_id != 0) continue;
    if (now.monotonic < target.not_before) continue;
    target.ask_id = ++last_id_;
    target.asked_at = now.monotonic;
    turn_.Send(ring_.Process(target.sources[target.source]),
               Pack(RootDigestRequest{target.ask_id, key}));
    ++asked;
  }
}

// Not before this node's view is durable: it says that no write of an older one counts here.
void PartitionBootstrap::OnRootDigestRequest(NodeId from, const RootDigestRequest& ask,
                                             bool begun) {
  const PartitionLog& log = replica_.log();
  if (!begun || !log.Holds(ask.key) || log.IsIncomplete(ask.key)) return;
  const RootDigest sum{ask.id, {log.Digest(ask.key)}, {replica_.trees().RootOf(ask.key)}};
  turn_.Send(ring_.Process(from), Pack(sum), turn_.Barrier());
}

void PartitionBootstrap::OnRootDigest(Moment now, const RootDigest& sum) {
  const auto found = std::ranges::find(
      targets_, sum.id, [](const Targets::value_type& target) { return target.second.ask_id; });
  if (sum.id == 0 || found == targets_.end()) return;
  const crdt::PartitionKey key = found->first;
  Target& target = found->second;
  target.ask_id = 0;
  ++target.tries;
  if (sum.seen.value != replica_.log().Digest(key)) {
    target.not_before = now.monotonic + kSoon;
    if (target.tries >= kTriesMost) {
      ++figures_.sums_unheld;
      PassSource(key, target);
    } else if (target.tries % kTriesBeforeFill == 0) {
      target.phase = Phase::kReceiving;
      target.asked_at = now.monotonic;
      receiver_.Add(now, key, {target.sources[target.source]}, 1, true);
    }
  } else if (sum.root.value == replica_.trees().RootOf(key)) {
    ++figures_.sums_equal;
    PassSource(key, target);
  } else {
    ++figures_.sums_differ;
    target.not_before = now.monotonic + options_.ask_timeout;
    NextSource(target);
  }
  Advance(now);
}

void PartitionBootstrap::PassSource(crdt::PartitionKey key, Target& target) {
  target.passed.insert(target.sources[target.source]);
  if (target.passed.size() >= target.needed) {
    target.phase = Phase::kDone;
    ++figures_.filled;
    replica_.log().MarkFilled(key);
    return;
  }
  do NextSource(target);
  while (target.passed.contains(target.sources[target.source]));
}

void PartitionBootstrap::Describe(Moment, api::Report& report) const {
  report.Gauge("partitions_unverified",
               "Partitions gained in a topology change that are not yet verified as complete.",
               figures_.partitions - figures_.filled);
  report.Counter("sums_differ_total",
                 "Comparisons of a gained partition that found replicas to differ.",
                 figures_.sums_differ);
}

}  // namespace meridian::local
