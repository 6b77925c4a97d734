#include "base/turn.h"

#include <algorithm>

#include "base/check.h"

namespace meridian {
namespace {

// Writes wait in memory until they are synced.
constexpr std::size_t kLazyBytesMax = std::size_t{16} << 10;
constexpr std::size_t kMissesNotedMax = 4096;
// A scan that misses fetches four times as much as its rehearsal has scanned, within these bounds.
constexpr std::size_t kReadAheadGrowth = 4;
constexpr std::size_t kBytesPerRowAhead = 1024;
constexpr std::size_t kBytesAheadMax = std::size_t{4} << 20;

// Most turns that have one have several.
template <class T>
void Reserve(std::vector<T>& of_turn) {
  constexpr std::size_t kUsual = 16;
  if (of_turn.empty()) of_turn.reserve(kUsual);
}

}  // namespace

void Turn::Send(ProcessId to, Bytes body, BatchId after) {
  Reserve(output_.messages);
  output_.messages.push_back({{self_, to, std::move(body), view_}, Unless(after)});
}

void Turn::Reply(Answer answer) {
  Reserve(output_.replies);
  answer.after = Unless(answer.after);
  output_.replies.push_back(std::move(answer));
}

BatchId Turn::Barrier() const {
  return Unless(output_.writes.writes.empty() ? last_taken_ : Open());
}

Output Turn::Take() {
  if (!output_.writes.writes.empty()) output_.writes.id = last_taken_ = Open();
  output_.defers_sync = !std::exchange(wants_sync_, false);
  if (!output_.defers_sync) sync_asked_ = last_taken_;
  prefetches_.MoveTo(output_);
  staged_rows_.Clear();
  staged_hints_.Clear();
  return std::exchange(output_, {});
}

void Turn::Stage(Column column, Bytes key, std::optional<Bytes> value) {
  MERIDIAN_CHECK(!IsRehearsing());
  wants_sync_ = wants_sync_ || !is_lazy_ || (value && value->size() > kLazyBytesMax);
  std::vector<Write>& writes = output_.writes.writes;
  if (IsReadBack(column)) {
    Staging& staged = column == Column::kData ? staged_rows_ : staged_hints_;
    const std::size_t place = staged.FindOrAdd(key);
    if (place != writes.size()) {
      writes[place].value = std::move(value);
      return;
    }
  }
  Reserve(writes);
  writes.push_back({column, std::move(key), std::move(value)});
}

const Write* Turn::Staged(Column column, ByteView key) const {
  if (!IsReadBack(column)) return nullptr;
  const Staging& staged = column == Column::kData ? staged_rows_ : staged_hints_;
  const std::optional<std::size_t> place = staged.Find(key);
  return place ? &output_.writes.writes[*place] : nullptr;
}

Result<std::optional<Bytes>> Turn::Get(Column column, ByteView key) const {
  if (const Write* write = Staged(column, key)) return write->value;
  if (IsRehearsing()) return RehearseGet(column, key);
  return disk_.Get(column, key);
}

Result<std::vector<std::optional<Bytes>>> Turn::MultiGet(Column column,
                                                         const std::vector<Bytes>& keys) const {
  if (IsRehearsing()) {
    std::vector<std::optional<Bytes>> cached;
    cached.reserve(keys.size());
    for (const Bytes& key : keys) cached.push_back(*Get(column, key));
    return cached;
  }
  Result<std::vector<std::optional<Bytes>>> values = disk_.MultiGet(column, keys);
  if (!values) return values;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    if (const Write* write = Staged(column, keys[i])) (*values)[i] = write->value;
  }
  return values;
}

Result<Done> Turn::Scan(Column column, ByteView from, ByteView to,
                        const std::function<bool(const Entry&)>& visit) const {
  if (IsRehearsing()) return RehearseScan(column, from, to, Direction::kForward, visit);
  if (column != Column::kData || staged_rows_.empty()) return disk_.Scan(column, from, to, visit);
  return ScanOverlaid(
      staged_rows_.Between(from, to, Direction::kForward), Direction::kForward,
      [&](const auto& shown) { return disk_.Scan(column, from, to, shown); }, visit);
}

Result<Done> Turn::ScanBack(Column column, ByteView from, ByteView to,
                            const std::function<bool(const Entry&)>& visit) const {
  if (IsRehearsing()) return RehearseScan(column, from, to, Direction::kBackward, visit);
  if (column != Column::kData || staged_rows_.empty()) {
    return disk_.ScanBack(column, from, to, visit);
  }
  return ScanOverlaid(
      staged_rows_.Between(from, to, Direction::kBackward), Direction::kBackward,
      [&](const auto& shown) { return disk_.ScanBack(column, from, to, shown); }, visit);
}

// Beside a slow disk every row is probed, so that one that is in memory does not queue for it.
bool Turn::Probe(Column column, ByteView key, std::optional<Bytes>& value) const {
  if (!is_predicting_ || !rehearsal_->is_first_) return disk_.GetCached(column, key, value);
  if (prefetches_.IsKeepingUp() && predictor_.SkipsProbe()) return false;
  const bool has_hit = disk_.GetCached(column, key, value);
  predictor_.OnProbe(has_hit);
  return has_hit;
}

std::optional<Bytes> Turn::RehearseGet(Column column, ByteView key) const {
  std::optional<Bytes> value;
  if (Probe(column, key, value)) return value;
  rehearsal_->Miss({column, Bytes(key)});
  return std::nullopt;
}

Done Turn::RehearseScan(Column column, ByteView from, ByteView to, Direction direction,
                        const std::function<bool(const Entry&)>& visit) const {
  Rehearsal& rehearsal = *rehearsal_;
  Bytes last_key;
  const auto count = [&](const Entry& entry) {
    ++rehearsal.rows_scanned_;
    rehearsal.bytes_scanned_ += entry.key.size() + entry.value.size();
    last_key.assign(entry.key);
    return visit(entry);
  };
  const bool is_complete =
      column != Column::kData || staged_rows_.empty()
          ? disk_.ScanCached(column, from, to, direction, std::cref(count))
          : ScanCachedOverlaid(staged_rows_.Between(from, to, direction), disk_, column, from, to,
                               direction, std::cref(count));
  if (is_complete) return {};
  ReadAhead rest{column, Bytes(from), Bytes(to)};
  if (!last_key.empty()) (direction == Direction::kForward ? rest.from : rest.to) = last_key;
  rest.rows_max = std::max(rehearsal.rows_ahead_, kReadAheadGrowth * rehearsal.rows_scanned_);
  rest.bytes_max = std::min(kBytesAheadMax, std::max(rehearsal.rows_ahead_ * kBytesPerRowAhead,
                                                     kReadAheadGrowth * rehearsal.bytes_scanned_));
  rest.direction = direction;
  rehearsal.Miss(std::move(rest));
  return {};
}

void Turn::Rehearsal::Miss(ReadAhead read) {
  if (misses_.size() < kMissesNotedMax) misses_.insert(std::move(read));
}

std::vector<ReadAhead> Turn::Rehearsal::TakeMisses() {
  turn_.output_.messages.resize(messages_);
  turn_.output_.replies.resize(replies_);
  return {misses_.begin(), misses_.end()};
}

}  // namespace meridian
