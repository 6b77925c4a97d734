// The part of TransactionKey that writes an update and not its result, so that regions merge.

#include <algorithm>

#include "node/transactions/transaction_key.h"

namespace meridian::node {
namespace {

Bytes CounterOfEntry(crdt::Kind kind, ByteView name) {
  return types::ElementOf(crdt::IsCollection(kind) ? kind : crdt::Kind::kCounter, name);
}

}  // namespace

// A run writes one version of a row, so a field that it has set takes its TTL with the value.
bool TransactionKey::MayTimeField(ByteView field) const {
  const crdt::Version* const own = rows_.OwnVersionOf(field);
  return MergesUpdates() && run_.space.policy == crdt::Policy::kLww &&
         (own == nullptr || !own->HasClientValue());
}

// Cells know nothing of the TTL that a value carries, so that becomes a timer. A field that begins
// anew loses the timers of the one before.
bool TransactionKey::PrepareField(Kind kind, ByteView name, const Bytes& field) {
  const crdt::Row& row = rows_.Find(field);
  const bool has_timers = crdt::HasTimers(row);
  const auto expires = [](const crdt::Version& version) { return version.expires_ms != 0; };
  if (!has_timers && std::ranges::none_of(row.versions, expires)) return true;
  const std::optional<types::Item> held = Find(kind, name);
  if (!held && has_timers) writes_.Remove(kind, field);
  if (!held || held->ttl_ms == 0 || !writes_.TimersOfField(field).empty()) return true;
  if (!MayTimeField(field)) return false;
  writes_.ExpireField(field, types::DeadlineAfter(run_.now_ms(), held->ttl_ms));
  return true;
}

// A counter can outgrow 64 bits although the sum fits.
void TransactionKey::AddOrPut(Kind kind, ByteView name, crdt::Amount by, ByteView sum) {
  const Bytes counter = CounterOfEntry(kind, name);
  if (crdt::IsCollection(kind) && !PrepareField(kind, name, counter))
    return OpenKey::AddUpTo(kind, name, sum);
  writes_.Increment(counter, by);
  const std::optional<types::Item> after = Find(kind, name);
  if (!after || !after->IsSum() || after->text() != sum) PutSum(kind, name, sum);
}

void TransactionKey::PutSum(Kind kind, ByteView name, ByteView sum) {
  if (!run_.MustMergeExactly()) return OpenKey::AddUpTo(kind, name, sum);
  run_.Refuse(api::Refused(
      api::Status::kBadRequest,
      "under `merge: strict`, increments add up only on a plain decimal number, and within 64 "
      "bits; SET the number, or use a database with a `home`"));
}

// The amount is the difference of the two texts. It includes the rounding error, so one region
// shows what Redis would.
void TransactionKey::AddUpTo(Kind kind, ByteView name, ByteView sum) {
  const std::optional<types::Item> held = Find(kind, name);
  const std::optional<crdt::Amount> before = types::AmountIn(held ? held->text() : "0");
  const std::optional<crdt::Amount> after = types::AmountIn(sum);
  if (!MergesUpdates() || !before || !after) return PutSum(kind, name, sum);
  const crdt::Amount by = crdt::Minus(*after, *before).amount;
  if (run_.Allows(api::Increment{OnElement(CounterOfEntry(kind, name)), by.whole}))
    AddOrPut(kind, name, by, sum);
}

void TransactionKey::ExpireField(Kind kind, ByteView name, std::uint64_t ttl_ms) {
  const Bytes field = crdt::ElementOfName(kind, name);
  if (!MayTimeField(field)) return OpenKey::ExpireField(kind, name, ttl_ms);
  if (run_.Allows(api::Expire{OnElement(), ttl_ms, types::EndRule::kAlways, kind}))
    writes_.ExpireField(field, types::DeadlineAfter(run_.now_ms(), ttl_ms));
}

void TransactionKey::PutScore(ByteView name, ByteView score, types::ScoreRule replaces) {
  if (replaces == types::ScoreRule::kAny || !MergesUpdates())
    return Put(types::kRankedKind, name, score, 0);
  const Bytes member = crdt::ElementOfName(types::kRankedKind, name);
  if (run_.Allows(api::Put{OnElement(member), Bytes(score)}))
    writes_.Put(member, types::StoredScore(score, replaces), 0);
}

void TransactionKey::DeleteIncrements(ByteView element) {
  if (!element.empty()) return writes_.DeleteCells(crdt::KindOf(element), element);
  if (writes_.Holds(Kind::kCounter)) writes_.Clear(Kind::kCounter);
}

}  // namespace meridian::node
