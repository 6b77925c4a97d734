#include "local/coordinator/put_coordinator.h"

#include <algorithm>

#include "crdt/element.h"
#include "crdt/sole_value.h"
#include "crdt/types/types.h"
#include "local/coordinator/cell_choice.h"
#include "local/coordinator/plain_write.h"

namespace meridian::local {
namespace {

// Bytes of a hint beside key and value, roughly.
constexpr std::size_t kHintOverhead = 128;
constexpr std::size_t kRowsAheadOfAWrite = 32;
// In a flood all puts are late at once, and each resend is a copy. The rest waits for its next
// step.
constexpr std::size_t kResentBytesOfATurn = std::size_t{8} << 20;

// What the client may hand back: everything, if its value is all there is; else only what it had
// read and its own version, because it has not read the siblings.
crdt::ContextToken TokenAfter(const crdt::RowUpdate& update, const crdt::Dot& dot,
                              crdt::Context read) {
  crdt::ContextToken token = TokenOfRow(update.row);
  if (update.row.versions.size() > 1) {
    token.context = std::move(read);
    token.own = dot;
  }
  return token;
}

// A delete removes what is known of the row. Its client says what it had read, and then a write of
// its own that it names must be known as well; or it says nothing, and a quorum has to be asked.
// One that was seen here and is not in the row has been deleted and collected.
bool MustReadFirst(const crdt::Row& held, const crdt::SeenVector* seen, const PutOrder& order) {
  if (order.FollowsFromHeld()) return !order.observed;
  if (order.KnowsWhatItReplaces()) return false;
  if (!order.read) return !order.observed;
  if (NamedSoleValue(*order.read)) return false;  // The context covers it.
  if (!order.read->own || held.context.Covers(*order.read->own)) return false;
  return seen == nullptr || !seen->Contains(*order.read->own);
}

// A new stamp exceeds those of the row and of the client's context (rule 7).
crdt::Stamp StampAbove(crdt::HybridClock& clock, Moment now, const crdt::Row& held,
                       const PutOrder& order, crdt::Stamp floor) {
  floor = std::max({floor, held.MaxStamp(), order.read ? order.read->stamp : crdt::Stamp{}});
  const crdt::Stamp stamp = clock.Next(now.wall, floor);
  MERIDIAN_CHECK(stamp > held.MaxStamp() || stamp.packed == UINT64_MAX);
  return stamp;
}

// The same rows, as a stand-in is asked to keep them.
Bytes HintOf(ByteView replicate, std::size_t needed, std::vector<NodeId> absent) {
  std::optional<Replicate> rows = UnpackIf<Replicate>(replicate);
  MERIDIAN_CHECK(rows.has_value());
  return Pack(KeepHint{rows->id, static_cast<std::uint32_t>(needed), rows->rows.Decode(),
                       std::move(absent)});
}

}  // namespace

PutCoordinator::PutCoordinator(const topology::Ring& ring, Turn& turn, Replica& replica,
                               HintStore& hints, const Liveness& liveness,
                               CoordinatorOptions options)
    : ring_(ring),
      turn_(turn),
      replica_(replica),
      hints_(hints),
      liveness_(liveness),
      options_(options),
      clock_(options.clock_drift_max) {}

PutCoordinator::Place PutCoordinator::PlaceOf(const crdt::RowKey& key) const {
  const Token token = key.token();
  const crdt::PartitionKey partition = ring_.PartitionOfToken(key.placement, token);
  const topology::Namespace* space = ring_.topology().FindNamespace(key.space);
  const topology::PreferenceList* list = ring_.ListOf(partition);
  MERIDIAN_CHECK(space != nullptr && list != nullptr);
  return {token, partition, *list, *space, !list->IsPrimary(self())};
}

bool PutCoordinator::CanBeHad(const PutOrder& order, const Place& place) {
  const std::size_t up = CountHealthy(place.list, liveness_, self(), order.sloppy);
  if (up >= order.w) return true;
  ++counters_.too_few_up;
  Refuse(order, OutcomeStatus::kTooFewUp, up,
         order.sloppy ? place.list.nodes.size() : place.list.primaries);
  return false;
}

std::optional<crdt::Change> PutCoordinator::Decide(const crdt::Row& held, PutOrder& order,
                                                   const Place& place) {
  if (auto* const fold = std::get_if<crdt::Fold>(&order.edit)) {
    fold->Merge(crdt::FoldOf(held));
    order.value = Encode(*fold);
  }
  const std::size_t added = order.value ? order.value->size() : 0;
  std::optional<crdt::Change> change =
      crdt::ChangeOf(crdt::TypeOf(place.space.policy, order.key.element), held,
                     {std::move(order.value), std::move(order.read), order.expires_ms,
                      std::move(order.only), std::nullopt, order.lineage, order.is_header},
                     {options_.siblings_max, options_.row_bytes_max});
  if (!change) {
    Refuse(order, OutcomeStatus::kTooManySiblings);
  } else if (!place.list.Contains(self())) {  // The ring has changed while the order waited.
    Refuse(order, OutcomeStatus::kNotReady);
    return std::nullopt;
  } else if (place.stands_in && !hints_.HasRoomFor(order.key.key.size() + added + kHintOverhead)) {
    Refuse(order, OutcomeStatus::kHintsFull);
    return std::nullopt;
  }
  return change;
}

void PutCoordinator::Refuse(const PutOrder& order, OutcomeStatus status, std::size_t reached,
                            std::size_t asked) {
  Outcome outcome;
  outcome.ticket = order.ticket;
  outcome.status = status;
  outcome.key = order.key;
  outcome.reached = reached;
  outcome.needed = order.w;
  outcome.asked = asked;
  outcome.sloppy = order.sloppy;
  outcomes_.push_back(std::move(outcome));
}

// Draws a new incarnation where one is needed; then not before that is durable.
bool PutCoordinator::MayMint(const Place& place) {
  Minter& minter = replica_.minter();
  minter.Ensure(place.partition, place.stands_in ? TermKind::kStandIn : TermKind::kPrimary);
  return minter.MayMint(place.partition);
}

void PutCoordinator::Put(Moment now, PutOrder order) {
  MERIDIAN_CHECK(order.w >= 1);
  const Place place = PlaceOf(order.key);
  if (!CanBeHad(order, place)) return;
  if (MayMint(place)) return Run(now, std::move(order), place);
  const Instant deadline = now.monotonic + order.timeout;
  awaiting_term_.push_back({std::move(order), deadline});
  timers_.Arm(deadline, 0);
}

bool PutCoordinator::IsInMemory(Moment now, const PutOrder& order, Token token, ReadGate& gate) {
  if (order.key.element.empty() &&
      ring_.IsMine(ring_.PartitionOfToken(order.key.placement, token))) {
    crdt::Row scratch;
    return gate.Try(turn_, [&] { replica_.Look(StorageKey(order.key, token), scratch); });
  }
  const Place place = PlaceOf(order.key);
  // Put will refuse such an order, or leave it to RunDelayed.
  if (CountHealthy(place.list, liveness_, self(), order.sloppy) < order.w || !MayMint(place)) {
    return true;
  }
  const auto rehearse = [&] {
    PutOrder tried = order;
    ChooseCell(now.wall, replica_, token, tried);
    if (PlainWrite::Concerns(tried)) {
      const PlainWrite typed(now.wall, replica_, turn_, tried, place.stands_in);
    }
    place.stands_in ? hints_.Rehearse(tried.key) : replica_.RehearseApply(tried.key);
  };
  return gate.Try(turn_, rehearse, kRowsAheadOfAWrite);
}

void PutCoordinator::Run(Moment now, PutOrder order, const Place& place) {
  const OutcomeStatus chosen = ChooseCell(now.wall, replica_, place.token, order);
  if (chosen != OutcomeStatus::kDone) return Refuse(order, chosen);
  std::optional<PlainWrite> typed;
  if (PlainWrite::Concerns(order)) {
    typed.emplace(now.wall, replica_, turn_, order, place.stands_in);
  }
  crdt::Row scratch;
  Bytes storage_key = crdt::StorageKey(order.key, place.token);
  const crdt::Row* const copy = LookAtOwn(order, place, storage_key, scratch);
  // Over a copy that cannot be read nothing may be minted (rule 2); another primary can.
  if (copy == nullptr) return Refuse(order, OutcomeStatus::kNotReady);
  const crdt::Row& stored = *copy;
  if (order.yields && !order.observed->row.context.Covers(stored.context))
    return Refuse(order, OutcomeStatus::kDone);
  crdt::Row joined;
  if (order.observed) joined = crdt::Join(stored, std::move(order.observed->row));
  const crdt::Row& held = order.observed ? joined : stored;
  if (replica_.minter().RenewIfOutrun(place.partition, held.context))
    return Refuse(order, OutcomeStatus::kNotReady);
  const crdt::SeenVector* const seen =
      place.stands_in ? nullptr : &replica_.log().Seen(place.partition);
  if (MustReadFirst(held, seen, order)) {
    const Instant deadline = now.monotonic + order.timeout;
    return unread_.push_back({std::move(order), deadline});
  }
  if (typed && !typed->Judge(held, order)) return EndUnchanged(order, held);
  crdt::Stamp stamp = StampAbove(clock_, now, held, order, typed ? typed->Floor() : crdt::Stamp{});
  if (typed) stamp = typed->Complete(held, order, stamp);
  std::optional<crdt::Change> change = Decide(held, order, place);
  if (!change) return;

  ++counters_.puts;
  if (place.stands_in) ++counters_.stood_in;
  change->dot = replica_.minter().Mint(place.partition);
  change->stamp = stamp;
  const crdt::Dot dot = change->dot;
  crdt::Context read = change->read;
  Replicate message{replica_.minter().NewMessageId(),
                    {},
                    RequestDeadline::Until(now.monotonic, now.monotonic + order.timeout)};
  crdt::RowUpdate update{order.key, crdt::Updated(held, *std::move(change)), {}};
  if (!place.stands_in) replica_.minter().ShortenContext(now.wall, place.partition, update.row);
  MERIDIAN_CHECK(update.row.context.Covers(stored.context));  // This is rule 1.
  Outcome outcome;
  outcome.ticket = order.ticket;
  outcome.key = order.key;
  outcome.token = TokenAfter(update, dot, std::move(read));
  outcome.dot = dot;
  outcome.needed = order.w;
  if (order.As<crdt::NewEnd>() != nullptr) outcome.row = update.row;
  message.rows.Add(update);
  Bytes body = Pack(message);
  if (!place.stands_in && ring_.LeavesRegion(order.key.placement))
    minted_.push_back({std::move(message.rows), turn_.Open()});
  WriteOwn(now, stored, std::move(update), order, place, std::move(storage_key));
  StartPut(now, order, message.id, std::move(outcome), std::move(body), place);
}

void PutCoordinator::EndUnchanged(const PutOrder& order, const crdt::Row& held) {
  Outcome outcome;
  outcome.ticket = order.ticket;
  outcome.key = order.key;
  outcome.row = held;
  outcome.needed = order.w;
  outcome.after = turn_.Barrier();  // nobody is told what a power cut could take back
  outcomes_.push_back(std::move(outcome));
}

// A stand-in knows of a row what it keeps of it, which may be nothing. Null: the copy cannot be
// read. Else valid as what Replica::Look gives.
const crdt::Row* PutCoordinator::LookAtOwn(const PutOrder& order, const Place& place,
                                           const Bytes& storage_key, crdt::Row& scratch) {
  if (!place.stands_in) return replica_.Look(storage_key, scratch);
  std::optional<Hint> hint = hints_.Find(order.key, place.token);
  if (hint) scratch = std::move(hint->row);
  return &scratch;
}

void PutCoordinator::WriteOwn(Moment now, const crdt::Row& stored, crdt::RowUpdate update,
                              const PutOrder& order, const Place& place, Bytes storage_key) {
  if (place.stands_in) {
    // Refusal has seen to the room, but for the bytes of contexts. What a stand-in minted, gateways
    // find in the logs of the primaries.
    hints_.KeepOwn(now, update, order.w, place.list.Primaries());
    return;
  }
  replica_.ApplyOver(std::move(storage_key), stored, std::move(update), place.token);
}

void PutCoordinator::StartPut(Moment now, const PutOrder& order, std::uint64_t id, Outcome outcome,
                              Bytes message, const Place& place) {
  const Instant deadline = now.monotonic + order.timeout;
  PendingPut put{QuorumFor(place, order.w), std::move(outcome), std::move(message), deadline,
                 order.timeout / kStepsPerTimeout};
  bytes_ += put.message.size();
  put.sloppy = order.sloppy;
  put.list = &place.list;
  for (const NodeId node : put.quorum.waiting()) {
    if (node != self()) turn_.Send(ring_.Process(node), put.message);
  }
  if (place.stands_in && !put.quorum.WasAsked(self())) put.quorum.AddStandIn(self());
  if (order.sloppy) {
    const std::size_t up = CountHealthy(place.list, liveness_, self(), false);
    const std::size_t had = up + (place.stands_in ? 1 : 0);
    if (had < order.w) AskStandIns(put, order.w - had);
  }
  if (place.space.durability == topology::Durability::kSync) {
    own_copies_.emplace_back(turn_.Open(), id);
  } else {
    put.quorum.RecordAck(self());
  }
  timers_.Arm(now.monotonic + put.step, id);
  SettlePut(puts_.emplace(id, std::move(put)).first);
}

// W of the primaries, and while the partition moves W of those of the other layout.
WriteQuorum PutCoordinator::QuorumFor(const Place& place, std::size_t w) const {
  WriteQuorum quorum(place.list.Primaries(), std::min<std::size_t>(w, place.list.primaries));
  if (const topology::PreferenceList* also = ring_.AlsoWrittenTo(place.partition)) {
    std::vector<NodeId> others = also->Primaries();
    if (place.stands_in) std::erase(others, self());  // what it has is a hint
    quorum.AlsoRequire(others);
  }
  return quorum;
}

// Messages of the view before are refused from now on, so all who have not answered are asked anew.
void PutCoordinator::FollowView(Moment) {
  std::vector<std::uint64_t> ids;
  for (auto& [id, put] : puts_) {
    ids.push_back(id);
    const crdt::RowKey& key = put.outcome.key;
    if (ring_.topology().FindNamespace(key.space) == nullptr ||
        ring_.ListOf(ring_.PartitionOfToken(key.placement, key.token())) == nullptr) {
      put.quorum.RecordDeadline();
      continue;
    }
    const Place place = PlaceOf(put.outcome.key);
    const WriteQuorum before = std::exchange(put.quorum, QuorumFor(place, put.quorum.needed()));
    put.quorum.CarryOver(before, self());
    put.list = &place.list;
    for (const NodeId node : put.quorum.waiting()) {
      if (node != self()) turn_.Send(ring_.Process(node), put.message);
    }
    EndIfHopeless(put);
  }
  for (const std::uint64_t id : ids) SettlePut(puts_.find(id));
}

// The primaries that are down; where none is, those that have not answered.
std::vector<NodeId> PutCoordinator::AbsentOf(const PendingPut& put) const {
  std::vector<NodeId> silent;
  std::vector<NodeId> down;
  for (const NodeId node : put.quorum.waiting()) {
    if (node == self() || !put.list->IsPrimary(node)) continue;
    (liveness_.IsUp(node) ? silent : down).push_back(node);
  }
  return down.empty() ? silent : down;
}

std::size_t PutCoordinator::AskStandIns(PendingPut& put, std::size_t count) {
  std::size_t asked = 0;
  Bytes message;
  for (const NodeId node : HealthyOf(*put.list, liveness_, self()).fallbacks) {
    if (asked == count) break;
    if (put.quorum.WasAsked(node)) continue;
    if (message.empty()) message = HintOf(put.message, put.quorum.needed(), AbsentOf(put));
    put.quorum.AddStandIn(node);
    turn_.Send(ring_.Process(node), message);
    ++counters_.stand_ins;
    ++asked;
  }
  return asked;
}

// One for each silent primary, whatever became of those asked before.
void PutCoordinator::StandInForTheSilent(PendingPut& put) {
  const auto silent = static_cast<std::size_t>(std::ranges::count_if(
      put.quorum.waiting(), [&](NodeId node) { return put.list->IsPrimary(node); }));
  const auto holding = static_cast<std::size_t>(std::ranges::count_if(
      put.quorum.acked(), [&](NodeId node) { return put.quorum.IsStandIn(node); }));
  if (silent > holding) AskStandIns(put, silent - holding);
}

void PutCoordinator::OnReplicateAck(NodeId from, std::uint64_t id) {
  const auto put = puts_.find(id);
  if (put == puts_.end()) return;
  put->second.quorum.RecordAck(from);
  SettlePut(put);
}

void PutCoordinator::OnHintRefused(Moment, NodeId from, const HintRefused& refusal) {
  const auto put = puts_.find(refusal.id);
  if (put == puts_.end()) return;
  put->second.quorum.RecordRefusal(from);
  put->second.refused = true;
  if (AskStandIns(put->second, 1) == 0) EndIfHopeless(put->second);
  SettlePut(put);
}

void PutCoordinator::EndIfHopeless(PendingPut& put) {
  if (!put.refused || !IsHopeless(put) || AskStandIns(put, 1) != 0) return;
  put.outcome.status = OutcomeStatus::kHintsFull;
  put.quorum.RecordDeadline();
}

bool PutCoordinator::IsHopeless(const PendingPut& put) const {
  return !put.quorum.CanBeMet([&](NodeId node) { return node == self() || liveness_.IsUp(node); });
}

void PutCoordinator::OnDurable(Moment now, BatchId up_to) {
  for (; !own_copies_.empty() && own_copies_.front().first <= up_to; own_copies_.pop_front()) {
    const auto put = puts_.find(own_copies_.front().second);
    if (put == puts_.end()) continue;
    put->second.quorum.RecordAck(self());
    SettlePut(put);
  }
  if (!awaiting_term_.empty()) RunDelayed(now);
}

void PutCoordinator::RunDelayed(Moment now) {
  std::deque<Delayed> delayed = std::exchange(awaiting_term_, {});
  for (Delayed& one : delayed) {
    const bool is_known = ring_.topology().FindNamespace(one.order.key.space) != nullptr &&
                          ring_.Serves(one.order.key.placement);
    if (now.monotonic >= std::min(one.deadline, one.order.begin_by) || !is_known) {
      Refuse(one.order, OutcomeStatus::kNotReady);
      continue;
    }
    const Place place = PlaceOf(one.order.key);
    if (MayMint(place)) {
      one.order.timeout = one.deadline - now.monotonic;
      turn_.prefetches().AllowBlocking();
      Run(now, std::move(one.order), place);
    } else {
      awaiting_term_.push_back(std::move(one));
    }
  }
}

void PutCoordinator::StepPut(Moment now, std::uint64_t id, PendingPut& put,
                             std::size_t& resent_bytes) {
  if (now.monotonic >= put.deadline) return put.quorum.RecordDeadline();
  EndIfHopeless(put);  // who was up when another refused may be down by now
  if (put.quorum.verdict() != WriteQuorum::Verdict::kPending) return;
  Bytes hint;
  for (const NodeId node : put.quorum.waiting()) {
    if (node == self() || resent_bytes >= kResentBytesOfATurn) continue;
    resent_bytes += put.message.size();
    const bool primary = put.list->IsPrimary(node) || put.quorum.IsAlsoRequired(node);
    if (!primary && hint.empty()) hint = HintOf(put.message, put.quorum.needed(), AbsentOf(put));
    turn_.Send(ring_.Process(node), primary ? put.message : hint);
    ++counters_.resends;
  }
  if (++put.steps >= kStepsUntilStandIns && put.sloppy) StandInForTheSilent(put);
  timers_.Arm(std::min(now.monotonic + put.step, put.deadline), id);
}

bool PutCoordinator::SettlePut(PutMap::iterator put) {
  PendingPut& pending = put->second;
  if (pending.quorum.verdict() == WriteQuorum::Verdict::kPending) return false;
  if (pending.quorum.verdict() == WriteQuorum::Verdict::kFailed &&
      pending.outcome.status == OutcomeStatus::kDone) {
    pending.outcome.status = OutcomeStatus::kTimedOut;
    ++counters_.timeouts;
  }
  pending.outcome.reached = pending.quorum.acks();
  bytes_ -= pending.message.size();
  outcomes_.push_back(std::move(pending.outcome));
  puts_.erase(put);
  return true;
}

void PutCoordinator::Tick(Moment now) {
  std::size_t resent_bytes = 0;
  for (const std::uint64_t id : timers_.DueBy(now.monotonic)) {
    const auto put = puts_.find(id);
    if (put == puts_.end()) continue;
    StepPut(now, id, put->second, resent_bytes);
    SettlePut(put);
  }
  const bool is_late = std::ranges::any_of(
      awaiting_term_, [&](const Delayed& one) { return one.deadline <= now.monotonic; });
  if (is_late) RunDelayed(now);
}

}  // namespace meridian::local
