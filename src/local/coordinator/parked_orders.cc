// How orders enter the coordinator: at once if this node's copy is in memory, else after a
// prefetch.

#include <utility>

#include "base/big_endian.h"
#include "base/check.h"
#include "base/overloaded.h"
#include "local/coordinator/coordinator.h"
#include "local/hints/stand_ins.h"

namespace meridian::local {
namespace {

constexpr Duration kBetweenParkedExpiries = std::chrono::milliseconds(20);
constexpr std::size_t kTokenEnd = 10;

std::uint64_t LaneOf(const PutOrder& order) {
  return order.key.token().value;
}

std::uint64_t LaneOf(const GetOrder& order) {
  return order.key.token().value;
}

std::uint64_t LaneOf(const RangeOrder& order) {
  const ByteView from = order.from;
  return from.size() < kTokenEnd ? 0 : ReadBigEndian<std::uint64_t>(from.substr(2));
}

}  // namespace

template <class Order>
void Coordinator::Admit(Moment now, Order order) {
  ReadGate gate;
  if (Offer(now, order, gate)) return;
  const std::uint64_t lane = LaneOf(order);
  const Instant deadline = now.monotonic + order.timeout;
  std::size_t bytes = 0;
  if constexpr (std::is_same_v<Order, PutOrder>) bytes = order.value ? order.value->size() : 0;
  Parked parked{std::move(order), deadline};
  if (!turn_.prefetches().IsOverloaded()) {
    return parked_.Park(lane, {std::move(parked), gate, bytes});
  }
  turn_.prefetches().Cancel(gate.id());
  Refuse(parked, OutcomeStatus::kOverloaded);
}

template void Coordinator::Admit(Moment now, PutOrder order);

void Coordinator::Put(Moment now, PutOrder order) {
  if (Refuse(order.ticket, order.key, order.w)) return;
  if (order.everywhere) every_region_.Expect(now, order.ticket, order.timeout);
  Admit(now, std::move(order));
}

void Coordinator::Get(Moment now, GetOrder order) {
  if (!Refuse(order.ticket, order.key, order.r)) Admit(now, std::move(order));
}

void Coordinator::ReadRange(Moment now, RangeOrder order) {
  MERIDIAN_CHECK(order.r >= 1);
  Admit(now, std::move(order));
}

bool Coordinator::Offer(Moment now, PutOrder& order, ReadGate& gate) {
  const Token token = order.key.token();
  if (!puts_.IsInMemory(now, order, token, gate) || parked_.Holds(token.value)) return false;
  puts_.Put(now, std::move(order));
  return true;
}

bool Coordinator::MeetsQuorums(crdt::PartitionKey partition, std::size_t r, bool sloppy) const {
  const topology::PreferenceList* const list = ring_.ListOf(partition);
  if (list == nullptr || r + list->primaries / 2 + 1 <= list->primaries) return false;
  return !sloppy || CountHealthy(*list, liveness_, {ring_.self().number}, false) >= r;
}

bool Coordinator::Offer(Moment now, GetOrder& order, ReadGate& gate) {
  const Token token = order.key.token();
  const crdt::PartitionKey partition = ring_.PartitionOfToken(order.key.placement, token);
  OpenVotes& votes = replica_.open_votes();
  if (votes.DotsOf(partition) != nullptr && MeetsQuorums(partition, order.r, order.sloppy) &&
      !votes.Admits(gate, partition, {token, token})) {
    return false;
  }
  const auto rehearse = [&] { gets_.Rehearse(order, token); };
  if (!gate.Try(turn_, rehearse) || parked_.Holds(token.value)) return false;
  gets_.Get(now, order);
  return true;
}

bool Coordinator::Offer(Moment now, RangeOrder& order, ReadGate& gate) {
  const auto tokens = OpenVotes::TokenRange::Between(order.from, order.to);
  if (MeetsQuorums(order.partition, order.r, false) &&
      !replica_.open_votes().Admits(gate, order.partition, tokens)) {
    return false;
  }
  std::optional<RangePage> own;
  const auto read = [&] { own = ranges_.ReadOwn(order); };
  if (!gate.Try(turn_, read, order.rows_max) || parked_.Holds(LaneOf(order))) return false;
  ranges_.Read(now, std::move(order), std::move(own));
  return true;
}

void Coordinator::Resume(Moment now, std::vector<ParkedItem> items) {
  // The ring may have changed meanwhile, and a put's client may have turned to another node.
  const auto may_begin = Overloaded{
      [&](const PutOrder& put) { return now.monotonic < put.begin_by && MayRun(put.key); },
      [&](const GetOrder& get) { return MayRun(get.key); },
      [](const RangeOrder&) { return true; },
  };
  for (ParkedItem& item : items) {
    Parked& parked = item.work;
    const auto offer = [&](auto& order) {
      order.timeout = parked.deadline - now.monotonic;
      return Offer(now, order, item.gate);
    };
    if (now.monotonic >= parked.deadline) {
      const bool awaits_vote = OpenVotes::HasParked(item.gate);
      Refuse(parked, awaits_vote ? OutcomeStatus::kVoteOpen : OutcomeStatus::kOverloaded);
    } else if (!std::visit(may_begin, parked.order)) {
      Refuse(parked, OutcomeStatus::kNotReady);
    } else if (!std::visit(offer, parked.order)) {
      const auto lane = std::visit([](const auto& order) { return LaneOf(order); }, parked.order);
      parked_.Park(lane, std::move(item));
    }
  }
}

void Coordinator::OnPrefetched(Moment now, const std::vector<std::uint64_t>& ids) {
  Resume(now, parked_.TakeReady(ids));
}

void Coordinator::ExpireParked(Moment now) {
  if (parked_.empty() || now.monotonic < next_expiry_) return;
  next_expiry_ = now.monotonic + kBetweenParkedExpiries;
  Resume(now, parked_.TakeLanesWith(
                  [&](const Parked& parked) { return now.monotonic >= parked.deadline; }));
}

void Coordinator::Refuse(const Parked& parked, OutcomeStatus status) {
  Outcome outcome;
  outcome.status = status;
  std::visit(Overloaded{
                 [&](const RangeOrder& range) {
                   outcome.ticket = range.ticket;
                   refused_ranges_.emplace_back().end = std::move(outcome);
                 },
                 [&](const auto& order) {
                   outcome.ticket = order.ticket;
                   outcome.key = order.key;
                   refused_.push_back(std::move(outcome));
                 },
             },
             parked.order);
}

}  // namespace meridian::local
