#include "local/replica/key_index.h"

#include <algorithm>
#include <utility>

#include "base/big_endian.h"
#include "crdt/row_key.h"

namespace meridian::local {
namespace {

// An insertion moves up to so many buckets, and a deadline has them looked through.
constexpr std::size_t kBucketsOfATableMax = 4096;
// These are the rows that the background may read for each cause.
constexpr std::size_t kCreditOfAStaleBucket = 16;
constexpr std::size_t kCreditOfAnUncountedRow = 3;
// Refresh takes up to so many steps in each such period, however many ask.
constexpr std::size_t kStepsOfARefresh = 4;
constexpr Duration kRefreshPeriod = std::chrono::milliseconds(2);
// If the clock steps back further than this, expired keys are visible again and all is counted
// anew.
constexpr std::uint64_t kStepBackMsMax = 1000;
constexpr std::uint64_t kSleepMsMax = 60'000;

bool IsLastingValue(const crdt::Row& row) {
  if (row.versions.size() != 1) return false;
  const crdt::Version& only = row.versions.front();
  return only.HasClientValue() && only.expires_ms == 0 && only.lineage.deadline_ms == 0;
}

// Requires a key without header and fold. A cell of a field may still be hidden by its timers.
bool ShowsForGood(ByteView element, const crdt::Row& row) {
  static const types::KeyView kWithoutHeaders;
  if (!IsLastingValue(row)) return false;
  const crdt::Kind kind = crdt::KindOf(element);
  if (kind == crdt::Kind::kCounter) return kWithoutHeaders.ReadCell(kind, row).is_visible;
  return crdt::IsCollection(kind) && types::EntryOf(element) == element;
}

// Returns one of the 2^bits equal parts of all tokens.
TokenSpan TokensOfPart(std::uint64_t part, unsigned bits) {
  const std::uint64_t first = bits == 0 ? 0 : part << (64 - bits);
  return {{first}, {first | UINT64_MAX >> bits}};
}

}  // namespace

void KeyIndex::Configure(KeyIndexOptions options, const Moment* now) {
  options_ = options;
  now_ = now;
}

void KeyIndex::FollowClock() {
  const std::uint64_t now_ms = EpochMilliseconds(now_->wall);
  if (now_ms + kStepBackMsMax < as_of_ms_) {
    for (auto at = partitions_.begin(); at != partitions_.end();) Rebuild((at++)->first);
    as_of_ms_ = 0;
  }
  as_of_ms_ = std::max(as_of_ms_, now_ms);
}

crdt::PartitionKey KeyIndex::PartitionOf(ByteView storage_key) const {
  return ring_.PartitionOfToken({ReadBigEndian<std::uint16_t>(storage_key)},
                                TokenOfRow(storage_key));
}

KeyIndex::Partition& KeyIndex::At(crdt::PartitionKey key) {
  const auto [at, is_new] = partitions_.try_emplace(key);
  if (is_new) {
    const TokenSpan all = TokensOfPart(key.partition.value, ring_.topology().partition_bits);
    at->second.pass = std::make_unique<KeyWalk>(key.placement, all, std::nullopt);
    ++passes_;
    Earn(key, kCreditOfAStaleBucket);
  }
  return at->second;
}

void KeyIndex::Drop(crdt::PartitionKey key) {
  const auto dropped = partitions_.extract(key);
  if (dropped.empty()) return;
  for (const auto& [space, table] : dropped.mapped().spaces) buckets_ -= table.size();
  tables_ -= dropped.mapped().spaces.size();
  if (dropped.mapped().pass) --passes_;
  busy_.erase(key);
}

void KeyIndex::Earn(crdt::PartitionKey key, std::size_t rows) {
  if (rows == 0) return;
  credit_ += rows;
  busy_.insert(key);
}

template <class Change>
void KeyIndex::Edit(Partition& partition, NamespaceId space, const Change& change) {
  const auto [at, is_new] = partition.spaces.try_emplace(space);
  if (is_new) ++tables_;
  KeyBuckets& table = at->second;
  partition.is_saved = false;
  buckets_ -= table.size();
  change(table);
  buckets_ += table.size();
  due_ms_ = std::min(due_ms_, table.due_ms());
  if (table.size() == 0) {
    partition.spaces.erase(at);
    --tables_;
  } else if (table.size() > kBucketsOfATableMax) {
    Halve(partition, space);
  } else if (buckets_ > options_.buckets_max + tables_) {
    HalveLargest();
  }
}

void KeyIndex::Halve(Partition& partition, NamespaceId space) {
  if (partition.IsRecounting(space)) partition.recount.reset();
  KeyBuckets& table = partition.spaces.at(space);
  partition.is_saved = false;
  buckets_ -= table.size();
  table.Halve();
  buckets_ += table.size();
}

void KeyIndex::HalveLargest() {
  std::pair<Partition*, NamespaceId> largest{};
  std::size_t most = 1;
  for (auto& [key, partition] : partitions_) {
    for (const auto& [space, table] : partition.spaces) {
      if (table.size() <= most) continue;
      most = table.size();
      largest = {&partition, space};
    }
  }
  if (largest.first != nullptr) Halve(*largest.first, largest.second);
}

// A clock that has stepped back shows keys again that the snapshot counts as expired.
bool KeyIndex::OnCheckpointRead(crdt::PartitionKey key, std::uint64_t digest) {
  const std::optional<PartitionTrees::Replayed> replayed = trees_.TakeReplayed(key);
  if (!IsOn()) return true;
  FollowClock();
  Drop(key);
  std::optional<KeyIndexStore::Snapshot> snapshot = store_.Load(key);
  if (snapshot && replayed &&
      snapshot->checkpoint == CheckpointPrint{{digest}, {replayed->root_before}} &&
      snapshot->as_of_ms <= EpochMilliseconds(now_->wall) + kStepBackMsMax) {
    as_of_ms_ = std::max(as_of_ms_, snapshot->as_of_ms);
    Restore(key, std::move(snapshot->tables), replayed->leaves);
  } else if (!log_.Seen(key).empty()) {
    At(key);
  }
  return true;
}

// A change that logs no dot never makes a row, so it lies in a bucket that the snapshot has.
void KeyIndex::Restore(crdt::PartitionKey key, KeyTables tables,
                       const std::vector<std::uint16_t>& leaves) {
  constexpr unsigned leaf_bits = crdt::MerkleTree::kLeafBits;
  const std::uint64_t first_leaf = std::uint64_t{key.partition.value} << leaf_bits;
  const unsigned bits = ring_.topology().partition_bits + leaf_bits;
  Partition& partition = partitions_[key];
  for (auto& loaded : tables) {
    Edit(partition, loaded.first, [&](KeyBuckets& table) {
      table = std::move(loaded.second);
      for (const std::uint16_t leaf : leaves) {
        table.MarkStaleIn(TokensOfPart(first_leaf + leaf, bits));
      }
      Earn(key, kCreditOfAStaleBucket * table.stale());
    });
  }
  partition.is_saved = true;
}

void KeyIndex::OnTail(crdt::PartitionKey key, ByteView storage_key) {
  storage_key.empty() ? Rebuild(key) : OnUnknownChange(storage_key);
}

void KeyIndex::OnCheckpoint(crdt::PartitionKey key, std::uint64_t digest) {
  const auto at = partitions_.find(key);
  if (at == partitions_.end() || at->second.pass) return store_.Erase(key);
  store_.Save(key, {{digest}, {trees_.RootOfBoth(key)}}, as_of_ms_, at->second.spaces);
  at->second.is_saved = true;
}

bool KeyIndex::WantsCheckpoint(crdt::PartitionKey key) const {
  const auto at = partitions_.find(key);
  return at != partitions_.end() && !at->second.pass && !at->second.is_saved &&
         !log_.Seen(key).empty();
}

void KeyIndex::Rebuild(crdt::PartitionKey key) {
  Drop(key);
  Want(key);
}

// Release 0.3 may have begun to erase the partition, and then its snapshot was never loaded.
void KeyIndex::Forget(crdt::PartitionKey key) {
  if (!IsOn()) return;
  Drop(key);
  store_.Load(key);
  store_.Erase(key);
}

KeyIndex::Partition* KeyIndex::Follower(crdt::PartitionKey key, Token token) {
  FollowClock();
  if (!log_.Holds(key)) {
    Drop(key);
    return nullptr;
  }
  Partition& partition = At(key);
  if (!partition.pass || token <= partition.pass->position()) return &partition;
  Earn(key, kCreditOfAnUncountedRow);
  return nullptr;
}

void KeyIndex::OnChange(ByteView storage_key, const crdt::Row& before, const crdt::Row& after,
                        bool is_ungoverned) {
  if (!IsOn()) return;
  if (const ByteView element = crdt::ElementOf(storage_key); !element.empty()) {
    if (!is_ungoverned || !ShowsForGood(element, before) || !ShowsForGood(element, after))
      OnUnknownChange(storage_key);
    return;
  }
  if (IsLastingValue(before) && IsLastingValue(after)) return;
  const crdt::PartitionKey key = PartitionOf(storage_key);
  const Token token = TokenOfRow(storage_key);
  Partition* const partition = Follower(key, token);
  if (partition == nullptr) return;
  bool has_followed = false;
  if (!partition->pass || token < partition->pass->position()) {
    const NamespaceId space = SpaceOfRow(storage_key);
    types::KeyView view = ViewOfSpace(ring_.topology(), space, as_of_ms_);
    Edit(*partition, space, [&](KeyBuckets& table) {
      has_followed =
          table.Replace(token, JudgeRow(view, {}, before), JudgeRow(view, {}, after), as_of_ms_);
    });
  }
  if (!has_followed) MarkStale(key, *partition, storage_key);
}

void KeyIndex::OnUnknownChange(ByteView storage_key) {
  if (!IsOn()) return;
  const crdt::PartitionKey key = PartitionOf(storage_key);
  Partition* const partition = Follower(key, TokenOfRow(storage_key));
  if (partition != nullptr) MarkStale(key, *partition, storage_key);
}

void KeyIndex::MarkStale(crdt::PartitionKey key, Partition& partition, ByteView storage_key) {
  const NamespaceId space = SpaceOfRow(storage_key);
  const Token token = TokenOfRow(storage_key);
  if (partition.IsRecounting(space) && partition.recount->span.Contains(token)) {
    partition.recount->is_disturbed = true;
  }
  Edit(partition, space,
       [&](KeyBuckets& table) { Earn(key, kCreditOfAStaleBucket * table.MarkStale(token)); });
}

void KeyIndex::MarkDue() {
  FollowClock();
  if (as_of_ms_ < due_ms_) return;
  due_ms_ = UINT64_MAX;
  for (auto& [key, partition] : partitions_) {
    for (auto& [space, table] : partition.spaces) {
      Earn(key, kCreditOfAStaleBucket * table.MarkDue(as_of_ms_));
      due_ms_ = std::min(due_ms_, table.due_ms());
    }
  }
}

void KeyIndex::Want(crdt::PartitionKey key) {
  if (IsOn() && log_.Holds(key)) At(key);
}

std::optional<TokenSpan> KeyIndex::NextSpan(crdt::PartitionKey key, NamespaceId space,
                                            Token from) const {
  const TokenSpan rest{from, {UINT64_MAX}};
  const auto at = partitions_.find(key);
  if (at == partitions_.end()) return rest;
  const Partition& partition = at->second;
  const auto table = partition.spaces.find(space);
  const bool has_rows = table != partition.spaces.end();
  // Without neighbours, one scan is cheaper than a seek for each bucket.
  if (has_rows && partition.spaces.size() == 1 && !partition.pass) return rest;
  const std::optional<TokenSpan> span = has_rows ? table->second.NextSpan(from) : std::nullopt;
  if (!partition.pass) return span;
  const Token uncounted = partition.pass->position();
  if (span && span->last < uncounted) return span;
  return TokenSpan{span ? std::min(span->first, uncounted) : uncounted, rest.last};
}

PartitionKeys KeyIndex::CountOf(crdt::PartitionKey key, const std::set<NamespaceId>& spaces) const {
  const auto at = partitions_.find(key);
  if (at == partitions_.end() || at->second.pass) return {};
  PartitionKeys count{PartitionKeys::State::kCurrent};
  for (const auto& [space, table] : at->second.spaces) {
    if (!spaces.contains(space)) continue;
    if (table.HasStale() || at->second.IsRecounting(space) || table.due_ms() <= as_of_ms_) {
      count.state = PartitionKeys::State::kStale;
    }
    if (table.keys() != 0) count.spaces.push_back({space, table.keys(), table.expiring()});
  }
  return count;
}

void KeyIndex::Refresh(const std::vector<crdt::PartitionKey>& keys,
                       const std::set<NamespaceId>& spaces, bool may_write) {
  if (!IsOn()) return;
  MarkDue();
  for (const crdt::PartitionKey key : keys) Want(key);
  const auto is_behind = [&](crdt::PartitionKey key) {
    return busy_.contains(key) && CountOf(key, spaces).state != PartitionKeys::State::kCurrent;
  };
  if (std::ranges::none_of(keys, is_behind)) return;
  if (now_->monotonic >= next_allowance_) {
    next_allowance_ = now_->monotonic + kRefreshPeriod;
    allowance_ = kStepsOfARefresh * options_.rows_at_once;
  }
  const SummaryNeed need = may_write ? SummaryNeed::kCurrent : SummaryNeed::kKept;
  allowance_ -= std::min(allowance_, Work(allowance_, need));
  MarkDue();
}

std::optional<std::size_t> KeyIndex::Read(KeyWalk& walk, std::size_t rows_max, SummaryNeed need,
                                          std::vector<KeyWalk::Key>& keys) {
  KeyWalk rehearsed = walk;
  std::size_t work = 0;
  const auto read = [&] {
    work = rehearsed.Advance({ring_.topology(), turn_, summaries_, sums_, need, as_of_ms_},
                             rows_max, keys);
  };
  if (!gate_.Try(turn_, read, options_.rows_at_once)) return std::nullopt;
  walk = std::move(rehearsed);
  rows_read_ += work;
  return work;
}

std::optional<std::size_t> KeyIndex::StepPass(Partition& partition, std::size_t rows_max,
                                              SummaryNeed need) {
  std::vector<KeyWalk::Key> keys;
  const std::optional<std::size_t> work = Read(*partition.pass, rows_max, need, keys);
  if (!work) return work;
  for (const KeyWalk::Key& key : keys) {
    Edit(partition, key.space, [&](KeyBuckets& table) { table.Add(key.token, key.figures); });
  }
  if (partition.pass->has_ended()) {
    partition.pass.reset();
    --passes_;
  }
  return work;
}

// The namespaces take turns.
bool KeyIndex::BeginRecount(crdt::PartitionKey key, Partition& partition) {
  auto at = partition.spaces.upper_bound(partition.last_recounted);
  for (std::size_t left = partition.spaces.size(); left > 0; --left, ++at) {
    if (at == partition.spaces.end()) at = partition.spaces.begin();
    if (!at->second.HasStale()) continue;
    const TokenSpan span = at->second.TakeStale();
    partition.last_recounted = at->first;
    partition.recount =
        std::make_unique<Recount>(Recount{at->first, span, {key.placement, span, at->first}});
    return true;
  }
  return false;
}

std::optional<std::size_t> KeyIndex::StepRecount(Partition& partition, std::size_t rows_max,
                                                 SummaryNeed need) {
  std::vector<KeyWalk::Key> keys;
  const std::optional<std::size_t> work = Read(partition.recount->walk, rows_max, need, keys);
  if (!work) return work;
  std::optional<KeyFigures>& sum = partition.recount->sum;
  for (const KeyWalk::Key& key : keys) (sum ? *sum : sum.emplace()).Merge(key.figures);
  if (!partition.recount->walk.has_ended()) return work;
  const std::unique_ptr<Recount> ended = std::move(partition.recount);
  Edit(partition, ended->space, [&](KeyBuckets& table) {
    expired_keys_ += table.ExpiredIn(ended->span, ended->sum.value_or(KeyFigures{}), as_of_ms_);
    table.Set(ended->span, ended->sum, ended->is_disturbed);
  });
  return work;
}

// A pass is finished before the next partition has its turn, so that some counts are known early.
std::size_t KeyIndex::Work(std::size_t rows_max, SummaryNeed need) {
  std::size_t done = 0;
  while (done < rows_max && !busy_.empty() && !gate_.IsWaiting(turn_)) {
    const auto next = busy_.lower_bound(next_busy_);
    const crdt::PartitionKey key = next_busy_ = next == busy_.end() ? *busy_.begin() : *next;
    Partition& partition = partitions_.at(key);
    if (!log_.Holds(key)) {
      Drop(key);
    } else if (partition.pass) {
      done += StepPass(partition, rows_max - done, need).value_or(0);
    } else if (!partition.recount && !BeginRecount(key, partition)) {
      busy_.erase(key);
    } else if (const auto work = StepRecount(partition, rows_max - done, need)) {
      done += *work;
      ++next_busy_.partition.value;
    }
  }
  if (busy_.empty()) credit_ = 0;
  return done;
}

void KeyIndex::Tick(Moment now) {
  if (now.monotonic < NextDeadline()) return;
  MarkDue();
  if (credit_ == 0 && passes_ != 0) credit_ = options_.rows_at_once;
  const bool may_read = !turn_.prefetches().IsOverloaded();
  const std::size_t rows_max = may_read ? std::min(credit_, options_.rows_at_once) : 0;
  const std::size_t done = Work(rows_max, SummaryNeed::kKept);
  credit_ -= std::min(credit_, done);
  next_step_ = may_read && credit_ != 0 ? now.monotonic : now.monotonic + options_.pause;
}

Instant KeyIndex::NextDeadline() const {
  if (!IsOn() || gate_.IsWaiting(turn_)) return kNever;
  if (credit_ != 0 || passes_ != 0) return next_step_;
  if (due_ms_ == UINT64_MAX) return kNever;
  const std::uint64_t now_ms = std::max(as_of_ms_, EpochMilliseconds(now_->wall));
  const std::uint64_t left_ms = std::min(due_ms_ - std::min(due_ms_, now_ms), kSleepMsMax);
  return std::max(next_step_,
                  now_->monotonic + std::chrono::milliseconds(static_cast<std::int64_t>(left_ms)));
}

void KeyIndex::Describe(Moment, api::Report& report) const {
  report.Gauge("key_index_buckets", "Entries of the index that locates and counts keys.", buckets_);
  report.Gauge("key_index_partitions_building", "Partitions whose index is being built.", passes_);
  report.Counter("key_index_rows_read_total", "Rows that were read to keep that index up to date.",
                 rows_read_);
}

}  // namespace meridian::local
