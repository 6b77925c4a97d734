#include "local/transfer/fill_pass.h"

#include <optional>

#include "local/replica/partition_range.h"

namespace meridian::local {

std::uint64_t ApplyAll(Replica& replica, std::vector<crdt::RowUpdate>& rows) {
  std::uint64_t bytes = 0;
  const std::vector<bool> absent = replica.AbsentOf(rows);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const std::size_t size = rows[i].ApproximateBytes();
    if (replica.Apply(std::move(rows[i]), absent[i])) bytes += size;
  }
  return bytes;
}

void RehearseApplyAll(Replica& replica, const std::vector<crdt::RowUpdate>& rows) {
  const std::vector<bool> absent = replica.AbsentOf(rows);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (!absent[i]) replica.RehearseRead(rows[i].key);
    if (!rows[i].key.element.empty()) replica.RehearseFollowers(crdt::StorageKey(rows[i].key));
  }
}

void FillPass::RehearsePage(Replica& replica, const FillRows& answer) const {
  if (!answer.page) return;
  const auto partition = PartitionRange::Of(key_, replica.ring().topology().partition_bits);
  PageRange(partition, after_, {}, {.to = answer.page->to}).Rehearse(replica);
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

std::uint64_t FillPass::Take(const Turn& turn, Replica& replica, FillRows& answer) {
  std::optional<PageRange> range;
  if (answer.page) {
    answer.page->is_whole = is_whole_ = is_whole_ && answer.page->is_whole;
    range.emplace(PartitionRange::Of(key_, replica.ring().topology().partition_bits), after_,
                  answer.rows, *answer.page);
  }
  const std::uint64_t bytes = ApplyAll(replica, answer.rows);
  if (range) TakePage(turn, replica, *range, *answer.page);
  floor_.Merge(answer.trimmed);
  if (!answer.more && pages_came_) replica.log().TakeTrimmed(key_, BelowFloor());
  return bytes;
}

// What the source shows from its first page on is what it had seen then, or later.
void FillPass::Begin(Replica& replica, const FillPage& first) {
  passed_ = std::make_shared<Replica::Passed>(Replica::Passed{{}, first.seen});
  replica.KeepOut(key_, passed_);
}

void FillPass::TakePage(const Turn& turn, Replica& replica, const PageRange& range,
                        const FillPage& page) {
  if (after_.empty()) Begin(replica, page);
  if (!is_whole_) passed_->seen = {};
  if (!page.seen.Covers(passed_->seen)) {  // it has lost something, and is another source now
    *this = FillPass(key_, until_);
    return;
  }
  NoteWithheld(page);
  floor_.Merge(page.floor);
  replica.log().RaiseFloor(key_, page.floor);
  after_ = range.HideUnshown(turn, replica);
  pages_came_ = after_.empty();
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
