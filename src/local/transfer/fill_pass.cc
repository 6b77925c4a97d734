#include "local/transfer/fill_pass.h"

#include <optional>

#include "base/check.h"
#include "local/replica/partition_range.h"

namespace meridian::local {

std::uint64_t ApplyAll(Replica& replica, std::vector<crdt::RowUpdate>& rows) {
  std::uint64_t bytes = 0;
  for (crdt::RowUpdate& row : rows) {
    const std::size_t size = row.ApproximateBytes();
    if (replica.Apply(std::move(row))) bytes += size;
  }
  return bytes;
}

std::optional<PageRange> FillPass::Scan(Replica& replica, const FillRows& answer) const {
  if (answer.page) return PageRange(replica, after_, answer, baseline_);
  for (const crdt::RowUpdate& row : answer.rows) replica.RehearseApply(row.key);
  return std::nullopt;
}

std::vector<OfferedLeaf> FillPass::LeavesToSkip(const Replica& replica) {
  if (!std::exchange(has_baseline_, true) && !passed_) baseline_ = LeafBaseline::Of(replica, key_);
  return baseline_.sums;
}

FillRequest FillPass::Request(std::uint64_t id, const PartitionLog& log) {
  if (after_.empty()) seen_ = log.Seen(key_);
  if (pages_came_) seen_.Merge(BelowFloor());
  if (pages_came_ && until_ == Until::kFirstPageIsCovered) {
    seen_.Merge(withheld_);
    for (const auto& [actor, sequences] : passed_->seen.entries()) {
      seen_.Add(actor, crdt::IntervalSet({sequences.Max() + 1, UINT64_MAX / 2}));
    }
  }
  return {id, key_, seen_, after_, pages_came_};
}

std::uint64_t FillPass::Take(Replica& replica, FillRows& answer, std::optional<PageRange> range) {
  const std::uint64_t bytes = range ? range->Apply(answer.rows) : ApplyAll(replica, answer.rows);
  const bool may_skip =
      !baseline_.sums.empty() && baseline_.rows_restored == replica.counters().rows_restored;
  if (!may_skip) baseline_ = {};
  if (!may_skip && !answer.streamed.skipped.empty()) return bytes;  // The page is asked for again.
  if (range) {
    answer.page->is_whole = is_whole_ = is_whole_ && answer.page->is_whole;
    TakePage(replica, *range, *answer.page);
  }
  floor_.Merge(answer.trimmed);
  if (answer.more || !pages_came_) return bytes;
  // Trimmed dots count as seen only once pages have hidden what they replaced, in all rows.
  MERIDIAN_CHECK(passed_ != nullptr && after_.empty());
  replica.log().TakeTrimmed(key_, BelowFloor());
  return bytes;
}

// What the source shows from its first page on is what it had seen then, or later.
void FillPass::Begin(Replica& replica, const FillPage& first) {
  passed_ = std::make_shared<Replica::Passed>(Replica::Passed{{}, first.seen});
  replica.KeepOut(key_, passed_);
  brought_ = first.seen.Without(seen_);
}

void FillPass::TakePage(Replica& replica, PageRange& range, const FillPage& page) {
  if (after_.empty()) Begin(replica, page);
  if (!is_whole_) passed_->seen = {};
  if (!page.seen.Covers(passed_->seen)) {  // it has lost something, and is another source now
    *this = FillPass(key_, until_);
    return;
  }
  NoteWithheld(page);
  floor_.Merge(page.floor);
  replica.log().RaiseFloor(key_, page.floor);
  range.HideUnshown();
  after_ = range.last_key();
  pages_came_ = after_.empty();
  if (pages_came_) baseline_ = {};
  passed_->to = pages_came_ ? Bytes(11, '\xff') : after_;  // behind all placements and tokens
}

void FillPass::NoteWithheld(const FillPage& page) {
  for (const KnownRow& row : page.known) {
    for (const crdt::Dot& dot : row.shown) {
      if (!seen_.Contains(dot)) withheld_.Add(dot);
    }
  }
  if (!withheld_.empty()) passed_->seen = passed_->seen.Without(withheld_);
}

double FillPass::Share(unsigned partition_bits) const {
  return pages_came_ ? 1 : PartitionRange::ShareBefore(after_, partition_bits);
}

}  // namespace meridian::local
