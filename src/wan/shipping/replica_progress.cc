#include "wan/shipping/replica_progress.h"

#include <algorithm>

namespace meridian::wan {
namespace {

// A node whose answer is so much older than another's is down.
constexpr Duration kReportsLiveFor = std::chrono::seconds(3);

// A sum, so that partitions can be added in any order; the key keeps two of them from being
// swapped.
std::uint64_t DigestOf(crdt::PartitionKey key, const crdt::SeenVector& seen) {
  return seen.empty() ? 0 : HashOf(Encode(key), seen.Digest());
}

}  // namespace

ReplicaProgress::ReplicaProgress(const topology::Ring& ring) : ring_(ring) {
  FindKeys();
}

void ReplicaProgress::FindKeys() {
  keys_.clear();
  // A region that was removed may be rescued, and asks what of its own is here: also of the only
  // one that is left.
  const bool may_be_asked =
      std::ranges::any_of(ring_.topology().regions, [](const topology::Region& region) {
        return region.state == topology::RegionState::kRemoved;
      });
  for (const topology::Placement& placement : ring_.topology().placements) {
    const bool is_shared = placement.replicas.size() > 1 || may_be_asked;
    if (!is_shared || !placement.IsSharedWith(ring_.self().region)) continue;
    for (std::uint32_t p = 0; p < ring_.topology().partitions(); ++p) {
      keys_.push_back({placement.id, {static_cast<std::uint16_t>(p)}});
    }
  }
}

local::FeedOrder ReplicaProgress::OrderFor(NodeId node, Instant now) const {
  const auto asked_at = static_cast<std::uint64_t>(now.time_since_epoch().count());
  const auto reports = reports_.find(node);
  if (reports == reports_.end()) return {0, 0, asked_at};
  const Reports& last = reports->second;
  return {last.incarnation, last.number, asked_at, {last.had_loaded}};
}

void ReplicaProgress::OnReport(NodeId from, const local::SeenReport& report,
                               std::optional<std::uint64_t> view) {
  MERIDIAN_CHECK(view.value_or(0) <= ring_.view());
  const bool same_view = view.value_or(ring_.view()) == ring_.view();
  const auto known = reports_.find(from);
  const Reports before =
      known == reports_.end()
          ? Reports{}
          : Reports{known->second.incarnation, known->second.number, {}, known->second.asked_at};
  if (report.incarnation == before.incarnation && report.number < before.number)
    return;  // overtaken
  // A late one of an earlier start would put an old vector under a new time.
  const Instant asked_at(Duration(static_cast<Duration::rep>(report.asked_at_us)));
  const bool is_same_start = report.incarnation == before.incarnation;
  if (!is_same_start && asked_at < before.asked_at) return;
  // A report that builds on one we do not have would leave holes.
  if (report.since != 0 &&
      (report.incarnation != before.incarnation || report.since > before.number))
    return;
  live_.reset();
  Reports& reports = reports_[from];
  if (report.since == 0) {
    // What is not in it any more was lost there, and that is a change, too.
    for (const auto& [key, seen] : reports.seen) changed_at_[key] = ++changes_;
    reports.seen.clear();
  }
  reports.incarnation = report.incarnation;
  reports.number = report.number;
  // A node that has just started may not have had the other gateways' orders yet.
  const bool has_restarted = before.incarnation != 0 && !is_same_start;
  if (!has_restarted) gateways_ = report.gateways;
  // In another view it may not know yet which partitions it is to answer for.
  if (!is_same_start) reports.asked_at = {};
  // The answer to a late order is new all the same, and must not make the node look silent.
  if (same_view) reports.asked_at = std::max(reports.asked_at, asked_at);
  reports.hinted = report.hinted;
  reports.p99 = Duration(report.p99_us);
  reports.clock_ms = report.clock_ms;
  if (is_same_start && report.refills.remote_bytes > reports.refills.remote_bytes) {
    page_bytes_ += report.refills.remote_bytes - reports.refills.remote_bytes;
  }
  reports.refills = report.refills;
  reports.had_loaded |= report.has_loaded.is_set;
  asked_last_ = std::max(asked_last_, reports.asked_at);
  for (const crdt::PartitionSeen& partition : report.partitions) {
    reports.seen[partition.key].Merge(partition.seen);
    changed_at_[partition.key] = ++changes_;
  }
  if (!ready_) CheckReady();
}

void ReplicaProgress::FollowRing() {
  live_.reset();
  own_.clear();
  FindKeys();  // a file may name others than the ring that it is not yet, or never will be
  const std::vector<NodeId>& nodes = ring_.Nodes();
  std::erase_if(reports_, [&](const auto& reports) {
    return std::ranges::find(nodes, reports.first) == nodes.end();
  });
  for (auto& [node, reports] : reports_) {
    reports.asked_at = {};  // that was for other partitions
    const auto was_released = [&](const auto& seen) {
      return ring_.WasReleased(seen.first.placement);
    };
    // Later reports would build on what is erased, so the next must be whole.
    if (std::erase_if(reports.seen, was_released) != 0) reports.incarnation = 0;
  }
  if (ring_.stage() != topology::Stage::kTransitional) held_before_move_.clear();
  for (const crdt::PartitionKey key : keys_) {
    changed_at_[key] = ++changes_;
    if (ring_.stage() == topology::Stage::kStaging) held_before_move_[key] = Held(key);
  }
  if (!ready_) CheckReady();
}

void ReplicaProgress::CheckReady() {
  ready_ = std::ranges::all_of(keys_, [&](crdt::PartitionKey key) {
    const topology::PreferenceList* list = ring_.ListOf(key);
    if (list == nullptr) return false;
    std::size_t reported = 0;
    for (std::uint32_t i = 0; i < list->primaries; ++i) {
      reported += reports_.contains(list->nodes[i]) ? 1U : 0U;
    }
    return reported >= list->primaries / 2 + 1;
  });
  if (!ready_) return;
  for (const crdt::PartitionKey key : keys_) settled_[key].Reset(Union(key), changed_at_[key]);
}

void ReplicaProgress::Advance() {
  // An idle region costs nothing: two beats without news leave every snapshot as it is.
  if (advanced_before_ == changes_) return;
  advanced_before_ = std::exchange(advanced_at_, changes_);
  settled_digests_.clear();
  for (const crdt::PartitionKey key : keys_) {
    crdt::Settled& settled = settled_[key];
    settled.Advance(Union(key), changed_at_[key]);
    AddDigest(settled_digests_, key, settled.vector());
  }
}

bool ReplicaProgress::IsLive(const Reports& reports) const {
  return reports.asked_at != Instant{} && asked_last_ - reports.asked_at < kReportsLiveFor;
}

std::uint64_t ReplicaProgress::changed_at(crdt::PartitionKey key) const {
  const auto at = changed_at_.find(key);
  return at == changed_at_.end() ? 0 : at->second;
}

// N - W + 1 primaries overlap every quorum. Any other node may keep what they lack, so all that
// live have to be asked.
std::optional<Instant> ReplicaProgress::AcknowledgedUntil(crdt::PartitionKey key) const {
  const topology::PreferenceList* list = ring_.ListOf(key);
  if (list == nullptr) return std::nullopt;
  if (OfLive().hinted.contains(key)) return std::nullopt;
  std::size_t live = 0;
  for (std::uint32_t i = 0; i < list->primaries; ++i) {
    const auto reports = reports_.find(list->nodes[i]);
    live += reports != reports_.end() && IsLive(reports->second) ? 1U : 0U;
  }
  const std::size_t quorum = list->primaries / 2 + 1;
  if (live < list->primaries - quorum + 1) return std::nullopt;
  return ReportedSince();
}

Duration ReplicaProgress::SlowestP99() const {
  Duration slowest{};
  for (const auto& [node, reports] : reports_) {
    if (IsLive(reports)) slowest = std::max(slowest, reports.p99);
  }
  return slowest;
}

std::vector<const crdt::SeenVector*> ReplicaProgress::VectorsOf(
    crdt::PartitionKey key, const topology::PreferenceList* list) const {
  std::vector<const crdt::SeenVector*> vectors;
  if (list == nullptr) return vectors;  // this process has not been told the ring yet
  for (std::uint32_t i = 0; i < list->primaries; ++i) {
    const auto reports = reports_.find(list->nodes[i]);
    if (reports == reports_.end()) continue;
    const auto seen = reports->second.seen.find(key);
    if (seen != reports->second.seen.end()) vectors.push_back(&seen->second);
  }
  return vectors;
}

crdt::SeenVector ReplicaProgress::Union(crdt::PartitionKey key) const {
  return crdt::HeldBy(VectorsOf(key, ring_.ListOf(key)), 1);
}

const crdt::SeenVector& ReplicaProgress::OwnUnion(crdt::PartitionKey key) const {
  Own& own = own_[key];
  if (std::exchange(own.changed_at, changed_at(key)) == changed_at(key)) return own.seen;
  const auto is_own = [this](Actor actor) { return actor.region() == ring_.self().region; };
  own.seen = {};
  for (const crdt::SeenVector* seen : VectorsOf(key, ring_.ListOf(key))) {
    own.seen.Merge(seen->Only(is_own));
  }
  return own.seen;
}

crdt::SeenVector ReplicaProgress::HeldByQuorumOf(crdt::PartitionKey key,
                                                 const topology::PreferenceList* list) const {
  return crdt::HeldBy(VectorsOf(key, list), list == nullptr ? 1 : list->primaries / 2 + 1);
}

crdt::SeenVector ReplicaProgress::Held(crdt::PartitionKey key) const {
  return HeldByQuorumOf(key, ring_.ListOf(key));
}

// A node that is being filled does not report the partition, so its last vector is outdated.
std::vector<const crdt::SeenVector*> ReplicaProgress::LiveVectorsOf(crdt::PartitionKey key) const {
  std::vector<const crdt::SeenVector*> vectors;
  for (const auto& [node, reports] : reports_) {
    const topology::PreferenceList* const list = ring_.ListOf(key);
    if (list == nullptr || !list->IsPrimary(node) || !IsLive(reports)) continue;
    if (std::ranges::count(reports.hinted, key) != 0) continue;
    const auto seen = reports.seen.find(key);
    if (seen != reports.seen.end()) vectors.push_back(&seen->second);
  }
  return vectors;
}

crdt::SeenVector ReplicaProgress::LiveUnion(crdt::PartitionKey key) const {
  return crdt::HeldBy(LiveVectorsOf(key), 1);
}

crdt::SeenVector ReplicaProgress::LiveHeld(crdt::PartitionKey key) const {
  const topology::PreferenceList* const list = ring_.ListOf(key);
  return crdt::HeldBy(LiveVectorsOf(key), list == nullptr ? 1 : list->primaries / 2 + 1);
}

bool ReplicaProgress::CoversQuorumsAt(crdt::PartitionKey key, Instant instant) const {
  const topology::PreferenceList* const list = ring_.ListOf(key);
  if (list == nullptr) return false;
  const auto has_reported = [&](NodeId node) {
    const auto reports = reports_.find(node);
    return reports != reports_.end() && IsLive(reports->second) &&
           reports->second.asked_at >= instant &&
           std::ranges::count(reports->second.hinted, key) == 0;
  };
  return std::ranges::count_if(list->Primaries(), has_reported) >= (list->primaries + 1) / 2;
}

crdt::SeenVector ReplicaProgress::OnAnyNode(crdt::PartitionKey key) const {
  crdt::SeenVector all;
  for (const auto& [node, reports] : reports_) {
    const auto seen = reports.seen.find(key);
    if (seen != reports.seen.end() && ring_.HasNode(node)) all.Merge(seen->second);
  }
  return all;
}

std::vector<NodeId> ReplicaProgress::UnsettledNodes(PlacementId placement, Instant since) const {
  std::vector<NodeId> nodes;
  for (const NodeId node : ring_.region().Members()) {
    const auto reports = reports_.find(node);
    const bool is_settled =
        reports != reports_.end() && IsLive(reports->second) && reports->second.asked_at >= since &&
        std::ranges::count(reports->second.hinted, placement, &crdt::PartitionKey::placement) == 0;
    if (!is_settled) nodes.push_back(node);
  }
  return nodes;
}

const ReplicaProgress::Live& ReplicaProgress::OfLive() const {
  if (live_) return *live_;
  Live live{{}, asked_last_};
  for (const auto& [node, reports] : reports_) {
    if (!IsLive(reports)) continue;
    live.since = std::min(live.since, reports.asked_at);
    live.hinted.insert(reports.hinted.begin(), reports.hinted.end());
  }
  return live_.emplace(std::move(live));
}

Instant ReplicaProgress::ReportedSince() const {
  return OfLive().since;
}

bool ReplicaProgress::MissesANode() const {
  return std::ranges::any_of(ring_.Nodes(), [&](NodeId node) {
    const auto reports = reports_.find(node);
    return !ring_.IsLeftOut(node) && (reports == reports_.end() || !IsLive(reports->second) ||
                                      !reports->second.hinted.empty());
  });
}

crdt::SeenVector ReplicaProgress::HeldInBothLayouts(crdt::PartitionKey key) const {
  const topology::PreferenceList* const other = ring_.AlsoWrittenTo(key);
  if (other == nullptr) return Held(key);
  crdt::SeenVector there = HeldByQuorumOf(key, other);
  const auto before = held_before_move_.find(key);
  if (before != held_before_move_.end()) there.Merge(before->second);
  return Held(key).Common(there);
}

crdt::SeenVector ReplicaProgress::HeldInBothLayouts(crdt::PartitionKey key,
                                                    const std::vector<RegionId>& origins) const {
  const auto is_named = [&](Actor actor) {
    return std::ranges::count(origins, actor.region()) != 0;
  };
  const topology::PreferenceList* const list = ring_.ListOf(key);
  if (list == nullptr || ring_.AlsoWrittenTo(key) != nullptr)
    return HeldInBothLayouts(key).Only(is_named);
  // Choosing first spares the work on all other regions' entries.
  std::vector<const crdt::SeenVector*> vectors = VectorsOf(key, list);
  std::vector<crdt::SeenVector> named(vectors.size());
  for (std::size_t i = 0; i < vectors.size(); ++i) {
    named[i] = vectors[i]->Only(is_named);
    vectors[i] = &named[i];
  }
  return crdt::HeldBy(vectors, list->primaries / 2 + 1);
}

bool ReplicaProgress::IsHeldByAll(crdt::PartitionKey key, const crdt::SeenVector& dots) const {
  if (ring_.ListOf(key) == nullptr) return false;
  return std::ranges::all_of(possible_.Of(key), [&](NodeId node) {
    if (ring_.IsLeftOut(node)) return true;
    const auto reports = reports_.find(node);
    if (reports == reports_.end() || !IsLive(reports->second)) return false;
    if (std::ranges::find(reports->second.hinted, key) != reports->second.hinted.end()) {
      return false;
    }
    if (!ring_.IsWritten(key, node)) return true;
    const auto seen = reports->second.seen.find(key);
    return seen != reports->second.seen.end() && seen->second.Covers(dots);
  });
}

std::vector<NodeId> ReplicaProgress::Lacking(crdt::PartitionKey key,
                                             const crdt::SeenVector& dots) const {
  const topology::PreferenceList* const list = ring_.ListOf(key);
  if (list == nullptr) return {};
  std::vector<NodeId> nodes;
  for (const NodeId node : list->Primaries()) {
    const auto reports = reports_.find(node);
    if (reports == reports_.end() || !IsLive(reports->second)) continue;
    const auto seen = reports->second.seen.find(key);
    if (seen == reports->second.seen.end() || !seen->second.Covers(dots)) nodes.push_back(node);
  }
  return nodes;
}

std::uint64_t ReplicaProgress::EarliestClock(crdt::PartitionKey key) const {
  std::uint64_t earliest = UINT64_MAX;
  for (const NodeId node : possible_.Of(key)) {
    if (ring_.IsLeftOut(node)) continue;
    const auto reports = reports_.find(node);
    earliest = std::min(earliest, reports == reports_.end() ? 0 : reports->second.clock_ms);
  }
  return earliest;
}

const crdt::SeenVector& ReplicaProgress::Settled(crdt::PartitionKey key) const {
  static const crdt::SeenVector kNothing;
  const auto at = settled_.find(key);
  return at == settled_.end() ? kNothing : at->second.vector();
}

void ReplicaProgress::AddDigest(Digests& digests, crdt::PartitionKey key,
                                const crdt::SeenVector& seen) const {
  const std::uint64_t digest = DigestOf(key, seen);
  for (const auto& [region, n] : ring_.topology().FindPlacement(key.placement)->replicas) {
    digests[region] += digest;
  }
}

std::uint64_t ReplicaProgress::SettledDigest(RegionId other) const {
  const auto at = settled_digests_.find(other);
  return at == settled_digests_.end() ? 0 : at->second;
}

std::uint64_t ReplicaProgress::HeldDigest(RegionId other) const {
  if (held_digests_at_ != changes_) {
    held_digests_at_ = changes_;
    held_digests_.clear();
    for (const crdt::PartitionKey key : keys_) AddDigest(held_digests_, key, Held(key));
  }
  return held_digests_[other];
}

std::vector<NodeId> ReplicaProgress::HoldersOf(crdt::PartitionKey key,
                                               const crdt::SeenVector& wanted) const {
  std::vector<NodeId> holders;
  const topology::PreferenceList* list = ring_.ListOf(key);
  if (list == nullptr) return holders;
  for (std::uint32_t i = 0; i < list->primaries; ++i) {
    const auto reports = reports_.find(list->nodes[i]);
    if (reports == reports_.end()) continue;
    const auto seen = reports->second.seen.find(key);
    if (seen == reports->second.seen.end() || seen->second.Common(wanted).empty()) continue;
    holders.push_back(list->nodes[i]);
  }
  return holders;
}

bool ReplicaProgress::Offers(NodeId node, crdt::PartitionKey key,
                             const crdt::SeenVector& dots) const {
  const auto reports = reports_.find(node);
  if (reports == reports_.end() || !IsLive(reports->second)) return false;
  const auto seen = reports->second.seen.find(key);
  return seen != reports->second.seen.end() && seen->second.Covers(dots);
}

std::vector<local::RefillsFrom> ReplicaProgress::Refills() const {
  std::vector<local::RefillsFrom> all;
  for (const auto& [node, reports] : reports_) {
    for (const local::RefillsFrom& one : reports.refills.under_way) {
      if (IsLive(reports) && !silent_.contains(one.source.region)) all.push_back(one);
    }
  }
  return all;
}

std::optional<NodeId> ReplicaProgress::RefillerOf(crdt::PartitionKey key) const {
  for (const auto& [node, reports] : reports_) {
    for (const local::RefillsFrom& one : reports.refills.under_way) {
      if (IsLive(reports) && std::ranges::binary_search(one.partitions, key)) return node;
    }
  }
  return std::nullopt;
}

}  // namespace meridian::wan
