#include "node/eviction/evictor.h"

#include <algorithm>
#include <utility>

#include "local/replica/key_uses.h"
#include "node/transactions/transaction.h"

namespace meridian::node {
namespace {

constexpr Duration kBetweenEvictionPlans = std::chrono::seconds(1);
constexpr Duration kBetweenEvictionSteps = std::chrono::milliseconds(1);
constexpr Duration kEvictionTimeout = std::chrono::seconds(5);
constexpr Duration kAfterFailedEviction = std::chrono::seconds(1);
constexpr Duration kStampsAheadMax = std::chrono::seconds(10);
constexpr Duration kUsesGatherFor = std::chrono::milliseconds(20);
// A period of uses ends once this part of a node's share has been written.
constexpr std::uint64_t kPeriodsPerShare = 16;
// A plan is made early once this part of the budget has been written.
constexpr std::uint64_t kPlansPerBudget = 50;
// A plan visits this part of the partitions, and then the cutoff is worked out again.
constexpr std::size_t kPlansPerPass = 8;
constexpr std::size_t kRowsWorthASeekOfAScan = 16;

std::uint64_t PercentOf(std::uint64_t percent, std::uint64_t bytes) {
  return bytes / 100 * percent;
}

// Keys from a clock that was ahead would otherwise push all newer ones out. They become the oldest,
// and keep their order, because it may be this node's clock that is behind.
std::uint64_t AgeOrderOf(Moment now, crdt::Stamp written) {
  return written.wall() > now.wall + kStampsAheadMax ? written.packed >> 8 : written.packed;
}

}  // namespace

Evictor::Evictor(EvictionOptions options, local::Replica& replica, local::Ordering& ordering,
                 Tickets& tickets, Leads leads)
    : options_(options),
      replica_(replica),
      ring_(replica.ring()),
      ordering_(ordering),
      tickets_(tickets),
      leads_(std::move(leads)) {
  replica_.WatchValues(std::bind_front(&Evictor::OnValue, this));
}

void Evictor::NoteUse(Token token, std::uint64_t time) {
  uses_.Note(token, time);
  if (const auto due = is_still_due_.find(token); due != is_still_due_.end()) due->second = false;
}

void Evictor::OnRequest(Moment now, const KeyRequest& request) {
  const auto at = caches_.find(request.partition.placement);
  if (at == caches_.end()) return;
  Period& period = at->second.period;
  const std::uint64_t time = crdt::Stamp::Of(now.wall).packed;
  const std::uint64_t share_bytes = ring_.topology().FindPlacement(at->first)->evict_above /
                                    std::max<std::size_t>(ring_.Nodes().size(), 1);
  if (now.monotonic >= period.ends || period.written_bytes > share_bytes / kPeriodsPerShare)
    period = {time, now.monotonic + options_.use_lasts_for, 0, std::move(period.unannounced)};
  const auto note = [&](Token token) {
    const std::uint64_t last = uses_.LastOf(token);
    if (last >= period.began && last <= time && !is_still_due_.contains(token)) return;
    NoteUse(token, time);
    if (period.unannounced.size() < options_.announced_max)
      period.unannounced.push_back({token.value});
    announces_at_ = std::min(announces_at_, now.monotonic + kUsesGatherFor);
  };
  // Whatever may write counts too, because it may turn out only to read.
  note(request.token);
  if (const auto* const step = api::WriteIn<api::Transact>(request.command)) {
    for (const Bytes& key : step->more_keys) note(TokenOf(request.row.space, key));
  }
}

void Evictor::OnKeysUsed(Moment now, const local::KeysUsed& used) {
  if (!caches_.contains(used.placement)) return;
  for (const Fixed64 token : used.tokens) NoteUse({token.value}, crdt::Stamp::Of(now.wall).packed);
}

// A cache that is less than half full evicts nothing soon. A key that has been written meanwhile
// travels with its own timestamp.
void Evictor::Announce(Moment now) {
  announces_at_ = kNever;
  for (auto& [id, cache] : caches_) {
    local::KeysUsed used{id, std::exchange(cache.period.unannounced, {})};
    std::erase_if(used.tokens, [&](Fixed64 token) { return uses_.LastOf({token.value}) == 0; });
    if (used.tokens.empty() || 2 * cache.estimated_bytes < cache.budget_bytes) continue;
    if (!ring_.Supports(Capability::kWholeEvictions)) continue;
    local::SendUsesToPrimaries(ring_, replica_.turn(), used);
    const std::vector<ProcessId> gateways = gateways_.Candidates(now.monotonic);
    if (!gateways.empty() && ring_.topology().FindPlacement(id)->replicas.size() > 1)
      replica_.turn().Send(gateways.front(), local::Pack(used));
  }
}

// An overwrite counts as growth, which only costs an earlier scan.
void Evictor::OnValue(crdt::PartitionKey partition, Token token, const crdt::RowKey& key,
                      const crdt::Row& row) {
  const auto at = caches_.find(partition.placement);
  if (at == caches_.end() || std::ranges::none_of(row.versions, &crdt::Version::HasClientValue))
    return;
  uses_.OnWritten(token, row.MaxStamp().packed);
  Cache& cache = at->second;
  const std::uint64_t bytes = key.key.size() + LiveBytesOf(key.element, row);
  cache.shares[partition.partition].written_bytes += bytes;
  cache.unplanned_bytes += bytes;
  cache.period.written_bytes += bytes;
  if (cache.budget_bytes != 0 && cache.unplanned_bytes > cache.budget_bytes / kPlansPerBudget)
    next_ = {};
  if (const auto due = is_still_due_.find(token); due != is_still_due_.end()) due->second = false;
}

// The plan and its cutoff were for the sizes and the partitions of the view before.
void Evictor::FollowView() {
  if (visit_) caches_.at(visit_->partition.placement).shares.erase(visit_->partition.partition);
  visit_.reset();
  planned_.clear();
  next_ = {};
  std::erase_if(caches_, [&](const auto& one) {
    const topology::Placement* const placement = ring_.topology().FindPlacement(one.first);
    return placement == nullptr || !placement->IsCache();
  });
  for (auto& [id, cache] : caches_) {
    const PlacementId placement = id;
    std::erase_if(cache.shares, [&](const auto& one) {
      return !ring_.IsMine({placement, one.first});
    });
  }
}

bool Evictor::MayEvict(Moment now, crdt::PartitionKey partition) const {
  return local::MayPropose(replica_, partition) && !replica_.IsReadOnly() && leads_(now, partition);
}

void Evictor::Plan(Moment now, const topology::Placement& placement) {
  Cache& cache = caches_[placement.id];
  cache = {.shares = std::move(cache.shares),
           .period = std::move(cache.period),
           .evicted_keys = cache.evicted_keys};
  std::vector<std::pair<std::uint64_t, PartitionId>> gains;
  std::vector<const AgeHistogram*> ages;
  const std::uint32_t partitions = ring_.topology().partitions();
  const std::size_t planned_before = planned_.size();
  for (std::uint32_t number = 0; number < partitions; ++number) {
    const PartitionId id{static_cast<std::uint16_t>(number)};
    if (!MayEvict(now, {placement.id, id})) continue;
    const Share& share = cache.shares[id];
    if (!share.kept) {
      planned_.push_back({placement.id, id});
      continue;
    }
    cache.budget_bytes += placement.evict_above / partitions;
    cache.estimated_bytes += share.kept->bytes() + share.written_bytes;
    ages.push_back(&*share.kept);
    if (now.monotonic >= share.rests_until) gains.emplace_back(share.written_bytes, id);
  }
  if (planned_.size() != planned_before) return;
  if (cache.estimated_bytes <= PercentOf(options_.begins_at_percent, cache.budget_bytes)) return;
  cache.cutoff = AgeHistogram::CutoffOf(ages, PercentOf(options_.kept_percent, cache.budget_bytes));
  for (auto& [gain, id] : gains) gain += cache.shares[id].kept.value().BytesBefore(cache.cutoff);
  std::erase_if(gains, [](const auto& one) { return one.first == 0; });
  std::ranges::sort(gains, std::greater());
  gains.resize(std::min(gains.size(), 1 + ages.size() / kPlansPerPass));
  for (const auto& [gain, id] : gains) planned_.push_back({placement.id, id});
}

void Evictor::BeginVisit(crdt::PartitionKey partition) {
  caches_.at(partition.placement).shares[partition.partition].written_bytes = 0;
  visit_.emplace(Visit{partition, {partition, ring_.topology().partition_bits}});
}

std::size_t Evictor::Advance(Moment now, Visit& visit, std::size_t rows_max) {
  std::vector<CacheScan::Key> keys;
  std::size_t work = 0;
  Turn& turn = replica_.turn();
  gate_ = {};  // The scan keeps what it has read, so it never has to wait for the disk.
  const auto read = [&] {
    work = visit.scan.Advance(turn, ring_.topology(), EpochMilliseconds(now.wall), rows_max, keys);
  };
  gate_.Try(turn, read, options_.rows_of_a_turn);
  Cache& cache = caches_.at(visit.partition.placement);
  // A delete from here would take the partition back from its new sequencer.
  if (!MayEvict(now, visit.partition)) cache.cutoff = 0;
  for (const CacheScan::Key& key : keys) Judge(now, visit, key);
  if (visit.scan.has_ended()) {
    visit.kept.Compact();
    cache.shares[visit.partition.partition].kept = std::move(visit.kept);
  }
  return work + kRowsWorthASeekOfAScan;
}

void Evictor::Judge(Moment now, Visit& visit, const CacheScan::Key& key) {
  const Token token = key.name.token();
  if (is_still_due_.contains(token) || ring_.topology().FindNamespace(key.name.space) == nullptr)
    return;
  const std::uint64_t used =
      std::max(AgeOrderOf(now, key.written), AgeOrderOf(now, {uses_.LastOf(token)}));
  if (used >= caches_.at(visit.partition.placement).cutoff) return visit.kept.Add(used, key.bytes);
  Evict(now, {visit.partition, token, key.bytes}, key);
}

// A write that comes earlier in the delete's own batch has not reached the replica yet.
void Evictor::Evict(Moment now, const Victim& victim, const CacheScan::Key& key) {
  const auto is_due = [this, token = victim.token,
                       written_ms = EpochMilliseconds(key.written.wall())](types::OpenKey& open) {
    return is_still_due_.at(token) && (!open.Shows(crdt::Kind::kRegister) ||
                                       open.WrittenMsOf(crdt::Kind::kRegister) <= written_ms);
  };
  local::BatchOrder order = OrderOfDelete(key.name, is_due);
  order.ticket = {tickets_.Next()};
  order.timeout = kEvictionTimeout;
  victims_.emplace(order.ticket.value, victim);
  is_still_due_.emplace(victim.token, true);
  ordering_.Run(now, std::move(order));
}

bool Evictor::OnOutcome(Moment now, const local::BatchOutcome& outcome) {
  const auto ended = victims_.extract(outcome.ticket.value);
  if (ended.empty()) return false;
  const Victim& victim = ended.mapped();
  is_still_due_.erase(victim.token);
  const auto cache = caches_.find(victim.partition.placement);
  if (cache == caches_.end()) return true;
  Share& share = cache->second.shares[victim.partition.partition];
  const bool has_run = outcome.status == local::BatchStatus::kDone;
  if (!has_run) share.rests_until = now.monotonic + kAfterFailedEviction;
  if (!has_run || outcome.only_reads) {
    share.written_bytes += victim.bytes;
  } else if (!outcome.dots.empty()) {
    ++cache->second.evicted_keys;
    ++evicted_keys_;
  }
  return true;
}

bool Evictor::IsBlocked() const {
  return victims_.size() >= options_.deletes_max || gate_.IsWaiting(replica_.turn());
}

void Evictor::Tick(Moment now) {
  if (now.monotonic >= announces_at_) Announce(now);
  if (now.monotonic < NextStep()) return;
  if (!visit_ && planned_.empty()) {
    for (const topology::Placement& placement : ring_.topology().placements) {
      if (placement.IsCache()) Plan(now, placement);
    }
    next_ = caches_.empty() ? kNever : now.monotonic + kBetweenEvictionPlans;
    if (planned_.empty()) return;
  }
  next_ = now.monotonic + kBetweenEvictionSteps;
  for (std::size_t work = 0; work < options_.rows_of_a_turn && !IsBlocked();) {
    if (visit_) {
      work += Advance(now, *visit_, options_.rows_of_a_turn - work);
      if (visit_->scan.has_ended()) visit_.reset();
    } else if (planned_.empty()) {
      return;
    } else {
      BeginVisit(planned_.front());
      planned_.pop_front();
    }
  }
}

Instant Evictor::NextDeadline() const {
  return std::min(NextStep(), announces_at_);
}

void Evictor::Describe(api::Report& report) const {
  for (const auto& [id, cache] : caches_) {
    const topology::Placement* const placement = ring_.topology().FindPlacement(id);
    if (placement == nullptr) continue;
    const api::Report::Labels labels{{"placement", placement->name}};
    report.Counter("evicted_keys_total", "Keys that this node has evicted from a cache.",
                   cache.evicted_keys, labels);
    report.Gauge("cache_bytes", "At most so much is live in the cache's partitions that it leads.",
                 cache.estimated_bytes, labels);
    report.Gauge("cache_limit_bytes", "The share of evict_above that those partitions have.",
                 cache.budget_bytes, labels);
  }
}

}  // namespace meridian::node
