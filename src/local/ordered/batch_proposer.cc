#include "local/ordered/batch_proposer.h"

#include <algorithm>
#include <ranges>

#include "base/check.h"
#include "crdt/sole_value.h"
#include "local/ordered/proposals.h"

namespace meridian::local {
namespace {

using std::chrono::milliseconds;

constexpr Duration kSilentLeast = milliseconds(40);
constexpr Duration kSilentMost = milliseconds(250);
constexpr Duration kLookInterval = milliseconds(500);
constexpr Duration kOrphanPatience = std::chrono::seconds(5);
constexpr std::size_t kOrphansAtOnce = 64;

enum class Phase {
  kQueued,     // another batch of the slot runs
  kPreparing,  // asks for promises
  kProposing,  // waits until it may mint
  kAccepting,  // asks for votes
  kWriting,    // the proposal is decided, and its rows are on their way
  kPausing,    // was outbid
};

}  // namespace

// An own proposal. While it is here, it is not known whether it was decided.
struct BatchProposer::Attempt {
  std::vector<crdt::RowUpdate> rows;
  std::vector<std::size_t> keys;  // of the rows, by their place in the order
  std::vector<crdt::Dot> dots;    // of the rows
  std::vector<crdt::Row> before;
  Bytes result;
};
struct BatchProposer::Batch {
  std::uint64_t id = 0;
  BatchOrder order;  // without keys: only ends what is open in the slot
  OrderSlot slot;
  crdt::PartitionKey partition;
  Instant deadline;
  Phase phase = Phase::kQueued;
  OrderBallot ballot;
  Majorities quorum;
  std::size_t voters = 0;  // of `quorum`, when it began
  Bytes message;           // for those who are silent
  Instant next = kNever;
  unsigned rounds = 0;

  OrderBallot written;          // the latest proposal that is known to be
  bool is_even = true;          // whether all promises know the same latest proposal
  SlotVote latest;              // the proposal with the highest ballot that promises told of
  std::vector<crdt::Row> held;  // of the keys, by all promises
  RangeRows ranges;             // likewise
  std::vector<Attempt> attempts;
  BatchDecision decision;  // of the own proposal to come

  std::vector<crdt::RowUpdate> rows;  // that are voted for, or written
  std::uint64_t write_id = 0;
  std::optional<BatchOutcome> outcome;  // once the rows are written; none: it begins again
};

BatchProposer::BatchProposer(const topology::Ring& ring, Turn& turn, Replica& replica,
                             SlotVoter& voter, const Liveness& liveness,
                             BatchProposerOptions options)
    : ring_(ring),
      turn_(turn),
      replica_(replica),
      voter_(voter),
      liveness_(liveness),
      options_(options),
      clock_(options.clock_drift_max) {}

BatchProposer::~BatchProposer() = default;

BatchOutcome BatchProposer::OutcomeOf(const Batch& batch, BatchStatus status) const {
  BatchOutcome outcome = BareOutcome(batch.order, status);
  outcome.keys = batch.order.keys;
  outcome.before = batch.held;
  for (const crdt::Row& row : batch.held) outcome.after.push_back(TokenOfRow(row, ring_.format()));
  return outcome;
}

BatchOutcome BatchProposer::Success(BatchOutcome outcome, const Attempt& attempt) const {
  outcome.status = BatchStatus::kDone;
  outcome.before = attempt.before;
  outcome.result = attempt.result;
  outcome.dots = attempt.dots;
  for (std::size_t i = 0; i < attempt.rows.size(); ++i) {
    outcome.after[attempt.keys[i]] = TokenOfRow(attempt.rows[i].row, ring_.format());
  }
  return outcome;
}

void BatchProposer::Run(Moment now, BatchOrder order) {
  MERIDIAN_CHECK(!order.keys.empty());
  auto added = std::make_unique<Batch>();
  Batch& batch = *added;
  batch.slot = OrderSlot::Of(order.keys.front());
  batch.partition = voter_.PartitionOf(batch.slot);
  batch.deadline = std::min(now.monotonic + order.timeout, order.begin_by);
  batch.order = std::move(order);
  const auto refuse = [&](BatchStatus status) { outcomes_.push_back(OutcomeOf(batch, status)); };
  if (!MayPropose(replica_, batch.partition)) return refuse(BatchStatus::kNotReady);
  if (batches_.size() >= options_.in_flight_max) return refuse(BatchStatus::kOverloaded);
  if (auto refusal = RefusalForTooFew(ring_, liveness_, batch.partition, batch.order)) {
    return outcomes_.push_back(*std::move(refusal));
  }
  ++counters_.batches;
  Add(now, std::move(added));
}

void BatchProposer::Add(Moment now, std::unique_ptr<Batch> batch) {
  const std::uint64_t id = batch->id = ++last_id_;
  std::deque<std::uint64_t>& queue = slots_[batch->slot];
  queue.push_back(id);
  timers_.Arm(batch->deadline, id);
  Batch& added = *batches_.emplace(id, std::move(batch)).first->second;
  if (queue.front() == id) Prepare(now, added);
}

BatchProposer::Batch* BatchProposer::Running(OrderSlot slot) {
  const auto queue = slots_.find(slot);
  return queue == slots_.end() ? nullptr : batches_.at(queue->second.front()).get();
}

void BatchProposer::Prepare(Moment now, Batch& batch) {
  if (batch.attempts.empty()) LeaveLane(now, batch.id, batch.partition);
  batch.phase = Phase::kPreparing;
  ++batch.rounds;
  highest_round_ = std::max(highest_round_, voter_.PromisedRound(batch.slot)) + 1;
  batch.ballot = {highest_round_, replica_.actor()};
  batch.latest = {};
  batch.is_even = true;
  batch.held.assign(batch.order.keys.size(), {});
  batch.ranges = RangeRows(batch.order.ranges);
  batch.outcome.reset();
  const SlotVote written{batch.slot.slot, {}, batch.written, false, {}};
  AskVoters(now, batch,
            {OrderCallKind::kPrepare,
             batch.slot,
             batch.ballot,
             batch.order.keys,
             {},
             {written},
             batch.order.ranges});
}

void BatchProposer::AskVoters(Moment now, Batch& batch, const OrderCall& call) {
  batch.quorum = Majorities::OfVoters(ring_, batch.partition);
  batch.voters = batch.quorum.waiting().size();
  batch.message = Pack(call);
  AskSilent(now, batch);
  std::optional<OrderCall> own = voter_.Answer(now, call);
  // A refusal is no news: others have promised as much, and say so.
  if (own && own->kind != OrderCallKind::kRefuse) {
    own_answers_.emplace_back(turn_.Open(), std::move(*own));
  }
}

void BatchProposer::AskSilent(Moment now, Batch& batch) {
  for (const NodeId node : batch.quorum.waiting()) {
    if (node != self()) turn_.Send(ring_.Process(node), batch.message);
  }
  const Duration left = std::max(batch.deadline - now.monotonic, Duration(1));
  batch.next = now.monotonic + std::clamp(left / 8, kSilentLeast, kSilentMost);
  timers_.Arm(batch.next, batch.id);
}

void BatchProposer::OnAnswer(Moment now, NodeId from, OrderCall call) {
  if (call.kind == OrderCallKind::kRefuse) {
    highest_round_ = std::max(highest_round_, call.votes.front().promised.round);
  }
  Batch* const running = Running(call.slot);
  if (running == nullptr || running->ballot != call.ballot) return;
  Batch& batch = *running;
  if (now.monotonic >= batch.deadline) return Fail(now, batch, BatchStatus::kTimedOut);
  if (call.kind == OrderCallKind::kPromise) return OnPromise(now, from, batch, std::move(call));
  if (call.kind == OrderCallKind::kRefuse) return OnRefused(now, batch);
  if (call.kind != OrderCallKind::kAccepted || batch.phase != Phase::kAccepting) return;
  batch.quorum.Record(from);
  if (batch.quorum.IsMet()) WriteRows(now, batch);
}

void BatchProposer::OnPromise(Moment now, NodeId from, Batch& batch, OrderCall call) {
  if (batch.phase != Phase::kPreparing || call.held.size() != batch.held.size()) return;
  if (call.ranges.size() != batch.order.ranges.size()) return;
  batch.ranges.Add(std::move(call.ranges));
  SlotVote& vote = call.votes.front();
  const bool is_first = batch.quorum.waiting().size() == batch.voters;
  const bool is_same =
      vote.accepted == batch.latest.accepted && vote.is_open == batch.latest.is_open;
  batch.is_even = batch.is_even && (is_first || is_same);
  const bool ends = vote.accepted == batch.latest.accepted && !vote.is_open;
  if (vote.accepted > batch.latest.accepted || ends) batch.latest = std::move(vote);
  for (std::size_t i = 0; i < batch.held.size(); ++i) {
    batch.held[i] = crdt::Join(batch.held[i], std::move(call.held[i]));
  }
  batch.quorum.Record(from);
  if (batch.quorum.IsMet()) Judge(now, batch);
}

// What is open comes first, and then this batch again, which is to see it.
void BatchProposer::Judge(Moment now, Batch& batch) {
  if (batch.latest.is_open) {
    ++counters_.finished;
    return AskForVotes(now, batch, std::move(batch.latest.rows));
  }
  if (batch.order.keys.empty()) {
    TellDone(now, batch, batch.latest.accepted);
    return End(now, batch.id, std::nullopt);
  }
  if (!batch.is_even) {
    batch.written = batch.latest.accepted;
    return Prepare(now, batch);
  }
  if (const Attempt* const decided = Decided(batch)) {
    BatchOutcome done = Success(OutcomeOf(batch, BatchStatus::kDone), *decided);
    GiveUpAttempts(batch);
    return End(now, batch.id, std::move(done));
  }
  if (!Decide(now, batch)) return Prepare(now, batch);
  if (!batch.decision.writes.empty()) return Propose(now, batch);
  BatchOutcome outcome =
      OutcomeOf(batch, batch.decision.is_met ? BatchStatus::kDone : BatchStatus::kNotMet);
  outcome.result = std::move(batch.decision.result);
  if (batch.attempts.empty()) return End(now, batch.id, std::move(outcome));
  // An own proposal may have a vote somewhere. A later one, of nothing, sees that it never wins.
  AskForVotes(now, batch, {});
  batch.outcome = std::move(outcome);
}

// Rows that are written become keys of the batch: by them it learns whether its proposal has won.
bool BatchProposer::Decide(Moment now, Batch& batch) {
  BatchOrder& order = batch.order;
  if (!order.decide_ranges) {
    batch.decision = order.decide(batch.held);
    return true;
  }
  RangeDecision decided = order.decide_ranges(now, batch.ranges);
  order.ranges.insert(order.ranges.end(), decided.more.begin(), decided.more.end());
  std::map<crdt::RowKey, std::size_t> places;
  for (const crdt::RowKey& key : order.keys) places.emplace(key, places.size());
  for (BatchWrite& write : decided.decision.writes) {
    const auto [place, is_new] = places.try_emplace(decided.keys[write.key], places.size());
    write.key = place->second;
    if (!is_new) continue;
    const auto row = batch.ranges.rows().find(crdt::StorageKey(place->first));
    batch.held.push_back(row == batch.ranges.rows().end() ? crdt::Row{} : row->second);
    order.keys.push_back(place->first);
  }
  batch.decision = std::move(decided.decision);
  return decided.more.empty();
}

const BatchProposer::Attempt* BatchProposer::Decided(const Batch& batch) const {
  for (const Attempt& attempt : batch.attempts | std::views::reverse) {
    if (batch.held[attempt.keys.front()].context.Covers(attempt.dots.front())) return &attempt;
  }
  return nullptr;
}

bool BatchProposer::IsFirstInLane(std::uint64_t id, crdt::PartitionKey partition) {
  std::deque<std::uint64_t>& lane = lanes_[partition];
  if (std::ranges::find(lane, id) == lane.end()) lane.push_back(id);
  return lane.front() == id;
}

void BatchProposer::LeaveLane(Moment now, std::uint64_t id, crdt::PartitionKey partition) {
  const auto lane = lanes_.find(partition);
  if (lane == lanes_.end() || std::erase(lane->second, id) == 0) return;
  if (lane->second.empty()) {
    lanes_.erase(lane);
    return;
  }
  const std::uint64_t next = lane->second.front();
  Batch& batch = *batches_.at(next);
  if (batch.phase == Phase::kProposing) Propose(now, batch);
}

void BatchProposer::GiveUpAttempts(Batch& batch) {
  if (!std::exchange(batch.attempts, {}).empty()) {
    replica_.minter().EndOrdered(batch.partition);
  }
}

void BatchProposer::Propose(Moment now, Batch& batch) {
  batch.phase = Phase::kProposing;
  if (!IsFirstInLane(batch.id, batch.partition)) return;
  if (!replica_.minter().MayMintOrdered(batch.partition)) return;  // OnDurable goes on
  Attempt attempt = Mint(now, batch, batch.decision);
  std::vector<crdt::RowUpdate> rows = attempt.rows;
  batch.attempts.push_back(std::move(attempt));
  AskForVotes(now, batch, std::move(rows));
  batch.outcome = Success(OutcomeOf(batch, BatchStatus::kDone), batch.attempts.back());
}

// The rows also list the dots of own proposals that this one replaces: if it wins, those never do.
BatchProposer::Attempt BatchProposer::Mint(Moment now, const Batch& batch,
                                           const BatchDecision& decision) {
  Attempt attempt;
  attempt.before = batch.held;
  attempt.result = decision.result;
  for (const BatchWrite& write : decision.writes) {
    const crdt::RowKey& key = batch.order.keys[write.key];
    MintedRow minted = MintRow(now, replica_, clock_, key, batch.held[write.key], write);
    attempt.dots.push_back(minted.dot);
    attempt.keys.push_back(write.key);
    attempt.rows.push_back({key, std::move(minted.row), {}});
  }
  std::vector<crdt::Dot>& listed = attempt.rows.front().listed;
  for (const Attempt& before : batch.attempts) {
    listed.insert(listed.end(), before.dots.begin(), before.dots.end());
  }
  return attempt;
}

void BatchProposer::AskForVotes(Moment now, Batch& batch, std::vector<crdt::RowUpdate> rows) {
  batch.phase = Phase::kAccepting;
  batch.rows = std::move(rows);
  const SlotVote vote{batch.slot.slot, batch.ballot, batch.ballot, true, batch.rows};
  AskVoters(now, batch, {OrderCallKind::kAccept, batch.slot, batch.ballot, {}, {}, {vote}});
}

void BatchProposer::OnRefused(Moment now, Batch& batch) {
  if (batch.phase != Phase::kPreparing && batch.phase != Phase::kAccepting) return;
  ++counters_.outbid;
  batch.phase = Phase::kPausing;
  batch.next = now.monotonic + PauseOf(batch.ballot, batch.rounds);
  timers_.Arm(batch.next, batch.id);
}

// Decided: whoever asks from now on is told of these rows, and would write them as well.
void BatchProposer::WriteRows(Moment now, Batch& batch) {
  const bool is_own = batch.outcome && !batch.rows.empty();
  const bool closes = batch.outcome && batch.rows.empty();
  batch.phase = Phase::kWriting;
  batch.quorum = Majorities::OfWriters(ring_, batch.partition);
  bool is_kept = true;
  for (const crdt::RowUpdate& row : batch.rows) {
    turn_.prefetches().AllowBlocking();
    is_kept = replica_.Apply(row) && is_kept;  // writes nothing if another proposer has brought it
    if (is_own && ring_.LeavesRegion(row.key.placement)) minted_.push_back({row, turn_.Barrier()});
  }
  if (is_own && is_kept) batch.attempts.clear();  // all their dots are known here now
  if (closes || (is_own && !is_kept)) GiveUpAttempts(batch);
  if (batch.attempts.empty()) LeaveLane(now, batch.id, batch.partition);
  batch.write_id = replica_.minter().NewMessageId();
  writes_[batch.write_id] = batch.id;
  batch.message = Pack(
      Replicate{batch.write_id, batch.rows, RequestDeadline::Until(now.monotonic, batch.deadline)});
  if (!batch.rows.empty()) AskSilent(now, batch);
  const BatchId after = turn_.Barrier();
  if (is_kept && after == BatchId{}) batch.quorum.Record(self());
  if (is_kept && after != BatchId{}) own_copies_.emplace_back(after, batch.write_id);
  EndIfWritten(now, batch);
}

void BatchProposer::EndIfWritten(Moment now, Batch& batch) {
  if (!batch.quorum.IsMet() && !batch.rows.empty()) return;
  writes_.erase(batch.write_id);
  TellDone(now, batch, batch.ballot);
  if (batch.outcome || batch.order.keys.empty())
    return End(now, batch.id, std::move(batch.outcome));
  batch.written = batch.ballot;
  Prepare(now, batch);
}

void BatchProposer::TellDone(Moment now, const Batch& batch, OrderBallot ballot) {
  const OrderCall done{OrderCallKind::kDone, batch.slot, ballot, {}, {}, {}};
  const Bytes message = Pack(done);
  const Majorities voters = Majorities::OfVoters(ring_, batch.partition);
  for (const NodeId node : voters.waiting()) {
    if (node != self()) turn_.Send(ring_.Process(node), message);
  }
  voter_.Answer(now, done);
}

bool BatchProposer::OnReplicateAck(Moment now, NodeId from, std::uint64_t id) {
  const auto write = writes_.find(id);
  if (write == writes_.end()) return false;
  Batch& batch = *batches_.at(write->second);
  batch.quorum.Record(from);
  EndIfWritten(now, batch);
  return true;
}

void BatchProposer::OnDurable(Moment now, BatchId up_to) {
  std::vector<OrderCall> answers;
  std::erase_if(own_answers_, [&](auto& answer) {
    if (answer.first > up_to) return false;
    answers.push_back(std::move(answer.second));
    return true;
  });
  std::vector<std::uint64_t> copies;
  std::erase_if(own_copies_, [&](const auto& copy) {
    if (copy.first > up_to) return false;
    copies.push_back(copy.second);
    return true;
  });
  for (OrderCall& answer : answers) OnAnswer(now, self(), std::move(answer));
  for (const std::uint64_t copy : copies) OnReplicateAck(now, self(), copy);
  std::vector<std::uint64_t> first;
  for (const auto& [partition, lane] : lanes_) first.push_back(lane.front());
  for (const std::uint64_t id : first) {
    const auto at = batches_.find(id);
    if (at != batches_.end() && at->second->phase == Phase::kProposing) {
      Propose(now, *at->second);
    }
  }
}

// Answers under the view before count for nothing. What was decided is written all the same.
void BatchProposer::FollowView(Moment now) {
  std::vector<std::uint64_t> ids;
  for (const auto& [id, batch] : batches_) ids.push_back(id);
  for (const std::uint64_t id : ids) {
    const auto at = batches_.find(id);
    if (at == batches_.end()) continue;
    Batch& batch = *at->second;
    const bool has_spaces = std::ranges::all_of(batch.order.keys, [&](const crdt::RowKey& key) {
      return ring_.topology().FindNamespace(key.space) != nullptr;
    });
    if (!has_spaces || !MayPropose(replica_, batch.partition)) {
      Fail(now, batch, BatchStatus::kNotReady);
    } else if (batch.phase == Phase::kWriting) {
      batch.quorum = Majorities::OfWriters(ring_, batch.partition);
      AskSilent(now, batch);
      own_copies_.emplace_back(turn_.Open(), batch.write_id);
    } else if (batch.phase != Phase::kQueued) {
      Prepare(now, batch);
    }
  }
}

bool BatchProposer::HasOpenVotes() const {
  return voter_.open() != 0 && ring_.format() < kNewestFormat;
}

std::vector<PendingOrder> BatchProposer::HandOver() {
  std::vector<PendingOrder> orders;
  for (auto& [id, batch] : std::exchange(batches_, {})) {
    if (batch->order.keys.empty()) continue;
    std::vector<BatchOutcome> proposed;
    // A proposal that is decided is no attempt any more.
    if (batch->phase == Phase::kWriting && batch->outcome && !batch->rows.empty()) {
      proposed.push_back(*std::move(batch->outcome));
    } else {
      for (const Attempt& attempt : batch->attempts) {
        proposed.push_back(Success(OutcomeOf(*batch, BatchStatus::kDone), attempt));
      }
    }
    GiveUpAttempts(*batch);
    orders.push_back({std::move(batch->order), batch->deadline, std::move(proposed)});
  }
  slots_.clear();
  lanes_.clear();
  writes_.clear();
  return orders;
}

void BatchProposer::Tick(Moment now) {
  for (const std::uint64_t id : timers_.DueBy(now.monotonic)) {
    const auto at = batches_.find(id);
    if (at == batches_.end()) continue;
    Batch& batch = *at->second;
    if (now.monotonic >= batch.deadline) {
      Fail(now, batch, BatchStatus::kTimedOut);
    } else if (now.monotonic < batch.next || batch.phase == Phase::kQueued) {
      continue;
    } else if (batch.phase == Phase::kPausing) {
      Prepare(now, batch);
    } else if (batch.phase != Phase::kProposing) {
      AskSilent(now, batch);
    }
  }
  if (HasOpenVotes() && now.monotonic >= next_look_) EndOrphans(now);
}

Instant BatchProposer::NextDeadline() const {
  return !HasOpenVotes() ? timers_.Next() : std::min(timers_.Next(), next_look_);
}

// One voter after the other, so that they do not outbid each other.
void BatchProposer::EndOrphans(Moment now) {
  next_look_ = now.monotonic + kLookInterval;
  const Duration patience = OrphanPatience(ring_, options_.orphaned_after);
  std::size_t begun = 0;
  for (const OrderSlot slot : voter_.OpenSince(now.monotonic - patience)) {
    const crdt::PartitionKey partition = voter_.PartitionOf(slot);
    if (slots_.contains(slot) || !MayPropose(replica_, partition)) continue;
    if (++begun > kOrphansAtOnce) break;
    auto batch = std::make_unique<Batch>();
    batch->slot = slot;
    batch->partition = partition;
    batch->deadline = now.monotonic + kOrphanPatience;
    Add(now, std::move(batch));
  }
}

void BatchProposer::Fail(Moment now, Batch& batch, BatchStatus status) {
  if (batch.order.keys.empty()) return End(now, batch.id, std::nullopt);
  if (status == BatchStatus::kTimedOut) ++counters_.timeouts;
  const bool is_decided = batch.phase == Phase::kWriting && batch.outcome &&
                          batch.outcome->status == BatchStatus::kDone;
  BatchOutcome outcome = OutcomeOf(batch, status);
  outcome.maybe = is_decided || !batch.attempts.empty();
  GiveUpAttempts(batch);
  End(now, batch.id, std::move(outcome));
}

void BatchProposer::End(Moment now, std::uint64_t id, std::optional<BatchOutcome> outcome) {
  if (outcome) {
    if (outcome->status == BatchStatus::kNotMet) ++counters_.not_met;
    outcomes_.push_back(std::move(*outcome));
  }
  const auto at = batches_.find(id);
  const OrderSlot slot = at->second->slot;
  const crdt::PartitionKey partition = at->second->partition;
  writes_.erase(at->second->write_id);
  batches_.erase(at);
  LeaveLane(now, id, partition);
  const auto queue = slots_.find(slot);
  const bool ran = queue->second.front() == id;
  std::erase(queue->second, id);
  if (queue->second.empty()) {
    slots_.erase(queue);
  } else if (ran) {
    Prepare(now, *batches_.at(queue->second.front()));
  }
}

}  // namespace meridian::local
