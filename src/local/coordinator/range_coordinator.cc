#include "local/coordinator/range_coordinator.h"

#include <algorithm>
#include <utility>

#include "local/coordinator/coordinator_options.h"
#include "local/hints/stand_ins.h"
#include "local/replica/key_walk.h"
#include "types/counter.h"

namespace meridian::local {
namespace {

constexpr Duration kAskedLastFor = std::chrono::seconds(5);

// The last key that every answer has told of; nothing when all have told of all.
std::optional<Bytes> LastToldByAll(const std::vector<const RangeRead*>& pages, bool backward) {
  std::optional<Bytes> last;
  for (const RangeRead* const page : pages) {
    if (page->is_last || page->rows.empty()) continue;
    const Bytes& key = page->rows.back().key;
    if (!last || (backward ? *last < key : key < *last)) last = key;
  }
  return last;
}

}  // namespace

void RangeCoordinator::Read(Moment now, RangeOrder order, std::optional<RangePage> own) {
  const std::uint64_t id = last_id_ += 2;
  const Instant deadline = now.monotonic + order.timeout;
  if (own && !own->read.is_last && !order.acknowledged) {
    order.with_seen |= order.skips_hidden || replica_.sums().Find(order.counter) != nullptr;
  }
  const auto at = reads_.emplace(id, Pending{std::move(order), deadline, {}, {}, {}}).first;
  if (own && !replica_.WaitsForRoom(own->after)) {
    at->second.after = own->after;
    at->second.alone = std::move(own->alone);
    if (at->second.alone) at->second.order.r = 1;
    at->second.answers.push_back({self(), std::move(own->read)});
  }
  Ask(now, id, at->second, at->second.order.r - at->second.answers.size());
  timers_.Arm(now.monotonic + at->second.order.timeout / kStepsPerTimeout, id);
  Settle(at);
}

std::optional<RangePage> RangeCoordinator::ReadOwn(const RangeOrder& order) const {
  const topology::PreferenceList* const list = ring_.ListOf(order.partition);
  if (list == nullptr || !list->IsPrimary(self()) || replica_.Lacks(order.partition)) return {};
  const auto can_read = [this](NodeId node) {
    return liveness_.IsUp(node) && liveness_.HealthOf(node).CountsAsReplica();
  };
  if (liveness_.HealthOf(self()).is_disk_hung &&
      std::cmp_greater_equal(std::ranges::count_if(list->Primaries(), can_read), order.r))
    return {};
  if (auto live = order.wants_live_cells ? ReadLiveCells(order) : std::nullopt) return live;
  ReadRange range{0, order.partition, order.from, order.to, order.backward, order.rows_max};
  range.with_seen = order.with_seen;
  range.life = order.life;
  range.wish = order.wish;
  std::optional<RangePage> page = ReadPage(ring_, turn_, replica_, range);
  if (!page || page->read.is_last) return page;
  KeySummaries& summaries = replica_.summaries();
  if (!order.counter.empty() && page->read.rows.size() >= summaries.options().small_rows) {
    replica_.sums().Count(order.counter);
  }
  if (order.skips_hidden && !replica_.IsReadOnly()) {
    summaries.TallyOf(CollectionOf(order.from), SummaryNeed::kIndexed);
  }
  return page;
}

bool RangeCoordinator::HasSeen(crdt::PartitionKey partition,
                               const std::optional<crdt::SeenVector>& acknowledged) const {
  const PartitionLog& log = replica_.log();
  return acknowledged && log.Holds(partition) && !replica_.Lacks(partition) &&
         log.Seen(partition).Covers(*acknowledged) && !replica_.IsReadOnly();
}

std::optional<RangePage> RangeCoordinator::ReadLiveCells(const RangeOrder& order) const {
  if (order.counter.empty() || !HasSeen(order.partition, order.acknowledged)) return std::nullopt;
  replica_.sums().Count(order.counter);
  const LiveCells* const live = replica_.sums().LiveCellsOf(order.counter);
  if (live == nullptr) return std::nullopt;
  const ByteView counter = crdt::ElementOf(order.counter);
  const Bytes key = order.counter.substr(0, order.counter.size() - counter.size());
  const Bytes end = std::min(order.to, key + types::CellsOf(counter).to);
  const std::size_t common = CommonStart(order.from, order.to).size();
  RangePage page{{0, {}, true, {}}, turn_.Barrier()};
  if (order.with_seen) page.read.seen = replica_.log().Seen(order.partition);
  Bytes cell = key + live->Next(crdt::ElementOf(order.from));
  for (std::size_t rows = 0; cell < end && rows < order.rows_max; ++rows) {
    crdt::Row scratch;
    const crdt::Row* const row = replica_.Look(cell, scratch);
    if (row == nullptr) return std::nullopt;
    if (*row != crdt::Row{}) page.read.rows.push_back({cell.substr(common), *row});
    cell = key + live->Next(Bytes(crdt::ElementOf(cell)) + '\0');
  }
  page.alone = {cell < order.to ? std::move(cell) : Bytes(), live->latest()};
  return page;
}

void RangeCoordinator::Ask(Moment now, std::uint64_t id, Pending& read, std::size_t count) {
  const topology::PreferenceList* const list = ring_.ListOf(read.order.partition);
  if (list == nullptr || count == 0) return;
  const RangeOrder& order = read.order;
  const Bytes body = Pack(ReadRange{
      id, order.partition, order.from, order.to, order.backward, order.rows_max, order.with_seen,
      RequestDeadline::Until(now.monotonic, read.deadline), order.life, order.wish});
  std::vector<NodeId> nodes = HealthyOf(*list, liveness_, self()).primaries;
  // A listing reads many ranges, and must not wait for the same silent node at each.
  std::erase_if(asked_last_until_, [&](const auto& one) { return one.second <= now.monotonic; });
  if (!asked_last_until_.empty())
    std::ranges::stable_partition(nodes,
                                  [&](NodeId node) { return !asked_last_until_.contains(node); });
  for (const NodeId node : nodes) {
    if (count == 0) return;
    if (node == self() || std::ranges::find(read.asked, node) != read.asked.end()) continue;
    read.asked.push_back(node);
    turn_.Send(ring_.Process(node), body);
    --count;
  }
}

void RangeCoordinator::OnRangeRead(NodeId from, RangeRead answer) {
  asked_last_until_.erase(from);
  const auto at = reads_.find(answer.id);
  if (at == reads_.end()) return;
  Pending& read = at->second;
  if (std::ranges::find(read.answers, from, &Answer::from) != read.answers.end()) return;
  read.answers.push_back({from, std::move(answer)});
  Settle(at);
}

// It is being filled, or its disk is full: the others are asked at once.
void RangeCoordinator::OnReadRefused(Moment now, NodeId, const ReadRefused& refused) {
  const auto at = reads_.find(refused.id);
  if (at != reads_.end()) Ask(now, at->first, at->second, at->second.order.r);
}

// Answers of the view before do not count, and come to ids that are nobody's.
void RangeCoordinator::FollowView(Moment now) {
  for (auto& [old_id, read] : std::exchange(reads_, {})) {
    read.order.timeout = std::max(read.deadline - now.monotonic, Duration{1});
    turn_.prefetches().AllowBlocking();
    Read(now, read.order);
  }
}

void RangeCoordinator::Step(Moment now, std::uint64_t id, Pending& read) {
  std::erase_if(read.asked, [&](NodeId node) {
    if (std::ranges::find(read.answers, node, &Answer::from) != read.answers.end()) return false;
    asked_last_until_[node] = now.monotonic + kAskedLastFor;
    return true;
  });
  Ask(now, id, read, read.order.r);
  timers_.Arm(std::min(now.monotonic + read.order.timeout / kStepsPerTimeout, read.deadline), id);
}

std::size_t RangeCoordinator::PossibleAnswers(const Pending& read) const {
  const topology::PreferenceList* const list = ring_.ListOf(read.order.partition);
  if (list == nullptr) return 0;
  std::size_t may_answer = read.answers.size();
  for (const NodeId node : HealthyOf(*list, liveness_, self()).primaries) {
    const bool has = std::ranges::find(read.answers, node, &Answer::from) != read.answers.end();
    may_answer += has || node == self() ? 0U : 1U;
  }
  return may_answer;
}

void RangeCoordinator::Settle(ReadMap::iterator at) {
  if (at->second.answers.size() >= at->second.order.r) return End(at, OutcomeStatus::kDone);
  if (PossibleAnswers(at->second) < at->second.order.r) End(at, OutcomeStatus::kTooFewUp);
}

void RangeCoordinator::End(ReadMap::iterator at, OutcomeStatus status) {
  Pending& read = at->second;
  RangeOutcome outcome;
  outcome.end.ticket = read.order.ticket;
  outcome.end.status = status;
  outcome.end.reached =
      status == OutcomeStatus::kTooFewUp ? PossibleAnswers(read) : read.answers.size();
  outcome.end.needed = read.order.r;
  outcome.end.sloppy = false;
  outcome.end.after = read.after;
  if (const auto* const list = ring_.ListOf(read.order.partition)) {
    outcome.end.asked = list->primaries;
  }
  if (status == OutcomeStatus::kDone) {
    Merge(read, outcome);
    UseOwnCopy(read.order, outcome);
    if (read.alone) {
      outcome.next = std::move(read.alone->next);
      outcome.latest = read.alone->latest;
    }
  }
  outcomes_.push_back(std::move(outcome));
  reads_.erase(at);
}

// A copy that is behind has usually caught up when the next page has been read.
void RangeCoordinator::UseOwnCopy(const RangeOrder& order, RangeOutcome& outcome) {
  outcome.acknowledged = order.acknowledged;
  if (order.with_seen && !order.acknowledged) outcome.acknowledged = outcome.seen;
  const bool has_use = order.skips_hidden || (!order.counter.empty() && !order.wants_live_cells);
  if (outcome.next.empty() || !has_use || !HasSeen(order.partition, outcome.acknowledged)) return;
  if (order.skips_hidden) {
    SkipHidden(order.backward, outcome);
  } else if (const types::CounterTally* const sum = replica_.sums().Find(order.counter)) {
    outcome.sum = *sum;
  }
  if (outcome.sum || outcome.has_skipped) outcome.end.after = turn_.Barrier();
}

void RangeCoordinator::SkipHidden(bool backward, RangeOutcome& outcome) {
  if (outcome.rows.empty()) return;
  const Bytes& last = outcome.rows.back().key;
  const ByteView element = crdt::ElementOf(last);
  const MemberIndex* const index = replica_.summaries().CurrentIndexOf(CollectionOf(last));
  const auto end = index == nullptr ? std::nullopt : index->EndOfHidden(element, backward);
  if (!end) return;
  const Bytes next = last.substr(0, last.size() - element.size()) + *end;
  outcome.next = backward ? std::min(outcome.next, next) : std::max(outcome.next, next);
  outcome.has_skipped = true;
}

void RangeCoordinator::Merge(Pending& read, RangeOutcome& outcome) {
  const RangeOrder& order = read.order;
  const Bytes start(CommonStart(order.from, order.to));
  std::vector<const RangeRead*> pages;
  for (const Answer& answer : read.answers) pages.push_back(&answer.read);
  const std::optional<Bytes> last = LastToldByAll(pages, order.backward);
  std::map<Bytes, crdt::Row> rows;
  for (Answer& answer : read.answers) {
    outcome.seen.Merge(answer.read.seen);
    outcome.life = crdt::Join(outcome.life, std::move(answer.read.life));
    for (StoredRow& row : answer.read.rows) {
      if (last && (order.backward ? row.key < *last : *last < row.key)) break;
      const auto [known, is_new] = rows.try_emplace(std::move(row.key));
      known->second = is_new ? std::move(row.row) : crdt::Join(known->second, std::move(row.row));
    }
  }
  for (auto& [key, row] : rows) outcome.rows.push_back({start + key, std::move(row)});
  if (order.backward) std::ranges::reverse(outcome.rows);
  if (last) outcome.next = start + *last + (order.backward ? Bytes() : Bytes(1, '\0'));
  if (last) MergeSummaries(read, outcome);
}

// What no replica shows, their join does not show either, as long as one header judges them all.
void RangeCoordinator::MergeSummaries(const Pending& read, RangeOutcome& outcome) {
  RangeSummary all = read.answers.front().read.summary;
  if (all.collection.empty() || !outcome.next.starts_with(all.collection)) return;
  for (const Answer& answer : read.answers) {
    const RangeSummary& one = answer.read.summary;
    if (one.collection != all.collection || one.header != all.header) return;
    all.extent.Merge(one.extent);
    if (one.count != all.count) all.count.reset();
  }
  if (all.count == 0) {
    outcome.next = all.collection;
    if (!read.order.backward) ++outcome.next.back();
  }
  outcome.summary = std::move(all);
}

void RangeCoordinator::Tick(Moment now) {
  for (const std::uint64_t id : timers_.DueBy(now.monotonic)) {
    const auto at = reads_.find(id);
    if (at == reads_.end()) continue;
    if (now.monotonic >= at->second.deadline) {
      End(at, OutcomeStatus::kTimedOut);
    } else {
      Step(now, id, at->second);
      Settle(at);
    }
  }
}

}  // namespace meridian::local
