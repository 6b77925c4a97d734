#include "node/transactions/transaction_key.h"

#include <algorithm>
#include <set>
#include <utility>

#include "api/request_rules.h"
#include "base/hash.h"
#include "types/entry_reader.h"
#include "types/register.h"

namespace meridian::node {
namespace {

// Drawing a name costs about as much as reading some dozen.
constexpr std::uint64_t kReadsOfADraw = 32;
constexpr std::uint64_t kDrawnMax = 10'000;

}  // namespace

std::optional<crdt::Amount> TransactionKey::Count() {
  types::CounterValue sum;
  const auto add = [&](ByteView element, const crdt::Row& row) {
    sum.Add(rows_.ViewOf(Kind::kCounter), element, row);
    return true;
  };
  const auto known = tallies_.ScanOrSum(crdt::CounterElement(), add);
  return known ? known->Value() : sum.Value();
}

bool TransactionKey::Shows(Kind kind) {
  if (kind == Kind::kRegister)
    return types::ShownValueIn(run_.space.policy, rows_.Find({}), run_.now_ms()).has_value();
  if (!rows_.HasAny(crdt::FirstOf(kind), crdt::EndOf(kind))) return false;
  return kind == Kind::kCounter ? Count().has_value() : tallies_.GlanceAt(kind).exists;
}

std::uint64_t TransactionKey::TtlMsOf(Kind kind) {
  if (kind == Kind::kRegister)
    return crdt::ExpiresInMs(crdt::TypeOf(run_.space.policy), rows_.Find({}), run_.now_ms());
  return rows_.ViewOf(kind).TtlMsUntil(tallies_.ExtentOf(kind).deadline_ms);
}

// Of a collection, the first visible entry stands for all.
std::uint64_t TransactionKey::WrittenMsOf(Kind kind) {
  if (kind == Kind::kRegister) {
    const types::KeyView plain(run_.space.policy, run_.now_ms());
    return EpochMilliseconds(types::ReadRegister(plain, {}, rows_.Find({})).written.wall());
  }
  types::KeyView view = rows_.ViewOf(kind);
  std::uint64_t written_ms = 0;
  Bytes first;
  const auto note = [&](ByteView element, const crdt::Row& row) {
    if (!first.empty() && types::EntryOf(element) != first) return false;
    if (!view.Add(element, row)) return true;
    first = types::EntryOf(element);
    for (const types::Content& content : view.contents()) {
      if (content.deadline_ms <= view.now_ms()) continue;
      written_ms = std::max(written_ms, EpochMilliseconds(content.stamp.wall()));
    }
    return true;
  };
  const auto note_sum = [&](const types::CounterTally& sum) {
    if (!sum.Value()) return;
    written_ms = std::max(written_ms, EpochMilliseconds(sum.ExtentOf().latest.wall()));
  };
  if (crdt::IsCollection(kind)) {
    tallies_.ScanVisible(kind, note, note_sum);
  } else if (const auto sum = tallies_.ScanOrSum(crdt::CounterElement(), note)) {
    note_sum(*sum);
  }
  return written_ms;
}

std::optional<types::Item> TransactionKey::Find(Kind kind, ByteView name) {
  if (!crdt::IsCollection(kind)) {
    const std::optional<ByteView> value =
        types::ShownValueIn(run_.space.policy, rows_.Find({}), run_.now_ms());
    return types::Item::Of(value, types::AddsCounter(value) ? Count() : std::nullopt);
  }
  const Bytes element = crdt::ElementOfName(kind, name);
  const bool may_be_too_long = !crdt::HasFields(kind) && name.size() > kLargestKeyBytes;
  if (may_be_too_long && !run_.Allows(api::Get{OnElement(element)})) return std::nullopt;
  types::EntryReader entry;
  const auto sum = tallies_.ScanOrSum(element, [&](ByteView own, const crdt::Row& row) {
    entry.Add(rows_.ViewOf(kind), own, row);
    return true;
  });
  if (sum) entry.SetCount(sum->Value());
  return entry.Take();
}

std::vector<types::Item> TransactionKey::ReadAll(Kind kind) {
  std::vector<types::Item> items;
  types::EntryReader entry;
  ByteView open;
  const auto close = [&] {
    std::optional<types::Item> item = entry.Take();
    if (!item) return;
    item->name = crdt::ParseElement(open).value().name;
    items.push_back(*std::move(item));
  };
  const auto add = [&](ByteView element, const crdt::Row& row) {
    if (types::EntryOf(element) != open) close();
    open = types::EntryOf(element);
    entry.Add(rows_.ViewOf(kind), element, row);
    return true;
  };
  tallies_.ScanVisible(kind, add,
                       [&](const types::CounterTally& sum) { entry.SetCount(sum.Value()); });
  close();
  return items;
}

std::optional<std::vector<Bytes>> TransactionKey::Draw(Kind kind, std::int64_t count) {
  const std::uint64_t size = SizeOf(kind);
  const auto wanted = static_cast<std::uint64_t>(std::abs(count));
  if (size == 0 || wanted > kDrawnMax) return std::nullopt;
  if (wanted != 1 && wanted * (size > kDrawnMax ? 2 : kReadsOfADraw) >= size) return std::nullopt;
  Random dice = run_.Dice();
  std::vector<Bytes> names;
  for (std::set<Bytes> drawn; names.size() < wanted;) {
    const std::optional<Bytes> entry = tallies_.Draw(kind, dice);
    if (!entry) return std::nullopt;
    if (count < 0 || drawn.insert(*entry).second)
      names.push_back(crdt::ParseElement(*entry).value().name);
  }
  return names;
}

std::uint64_t TransactionKey::Digest() {
  std::uint64_t digest = 0;
  types::KeyView view(run_.space.policy, run_.now_ms());
  const auto add = [&](ByteView element, const crdt::Row& row) {
    digest = HashOf(Encode(row.context), digest + (view.Add(element, row) ? 1 : 0));
    return true;
  };
  const auto add_kind = [&](Kind kind, std::optional<std::uint64_t> print) {
    if (print) digest = HashOf(std::to_string(*print), digest);
    if (!print) rows_.Scan(crdt::FirstOf(kind), crdt::EndOf(kind), add);
  };
  rows_.Scan({}, crdt::FirstOf(Kind::kCounter), add);
  add_kind(Kind::kCounter, tallies_.PrintOfLargeCounter());
  for (const Kind kind : crdt::kCollections) add_kind(kind, tallies_.PrintOfLarge(kind));
  return digest;
}

void TransactionKey::Put(Kind kind, ByteView name, ByteView value, std::uint64_t ttl_ms) {
  api::KeyCommand request =
      api::Put{OnElement(types::ElementOf(kind, name)), Bytes(value), {}, ttl_ms};
  auto& put = std::get<api::Put>(std::get<api::WriteCommand>(request));
  // A field gets a new TTL together with its value, which may exceed limits that were lowered.
  const auto only_renews = [&] {
    const std::optional<types::Item> held = crdt::HasValues(kind) ? Find(kind, name) : std::nullopt;
    return held && held->text() == value;
  };
  const bool is_exempt = api::SizeObjection(run_.ring.topology().limits, request) && only_renews();
  if (is_exempt ? !run_.Allows(api::Expire{OnElement(), ttl_ms, types::EndRule::kAlways, kind})
                : !run_.Allows(request)) {
    return;
  }
  writes_.Put(put.element, std::move(put.value), types::DeadlineAfter(run_.now_ms(), ttl_ms));
}

types::Incremented TransactionKey::Add(Kind kind, ByteView name,
                                       const types::Increment& increment) {
  const bool is_string = !crdt::IsCollection(kind);
  const Bytes counter = types::ElementOf(is_string ? Kind::kCounter : kind, name);
  if (!run_.Allows(api::Increment{OnElement(counter), increment.by, Bytes(increment.id)}))
    return increment.sum;
  if (!increment.id.empty()) {
    run_.Refuse(api::Refused(api::Status::kBadRequest, "this cannot be part of a transaction"));
    return increment.sum;
  }
  AddOrPut(kind, name, increment.by, std::to_string(increment.sum));
  return increment.sum;
}

void TransactionKey::AddToScore(ByteView name, double by) {
  const Bytes member = crdt::ElementOfName(types::kRankedKind, name);
  const std::int64_t amount = types::AmountOfScore(by);
  if (run_.Allows(api::Increment{OnElement(member), amount})) writes_.Increment(member, amount);
}

void TransactionKey::ForgetTtlIfEmpty(Kind kind) {
  if (rows_.ViewOf(kind).TtlMsOfEmpty(kind) == 0) return;
  if (run_.Allows(api::Expire{OnElement(), 0, types::EndRule::kIfSome, kind, true}))
    writes_.Expire(kind, {0, types::EndRule::kIfSome}, true);
}

std::uint64_t TransactionKey::Remove(Kind kind, std::span<const Bytes> names) {
  std::uint64_t removed = 0;
  for (const Bytes& name : names) {
    const Bytes element = crdt::ElementOfName(kind, name);
    if (!run_.Allows(api::Clear{OnElement(element), kind})) return removed;
    if (writes_.Remove(kind, element)) ++removed;
  }
  if (removed != 0) ForgetTtlIfEmpty(kind);
  return removed;
}

void TransactionKey::Clear(Kind kind) {
  if (kind != Kind::kRegister) {
    if (run_.Allows(api::Clear{OnElement(), kind})) writes_.Clear(kind);
  } else if ((writes_.Holds(kind) || run_.EndsEras()) &&
             run_.Allows(api::Delete{OnElement(), {}})) {
    writes_.DeleteValue();
  }
}

bool TransactionKey::Expire(Kind kind, std::uint64_t ttl_ms, types::EndRule rule) {
  const crdt::NewEnd end{types::DeadlineAfter(run_.now_ms(), ttl_ms), rule};
  return run_.Allows(api::Expire{OnElement(), ttl_ms, rule, kind}) &&
         writes_.Expire(kind, end, false) == types::ExpiryChange::kChanged;
}

void TransactionKey::ClearHeld() {
  const bool has_elements = rows_.HasAny(crdt::kFirstElement, crdt::kEndOfElements);
  const auto clear = [&](Kind kind) {
    if (has_elements ? writes_.Holds(kind) : writes_.HoldsInValue(kind)) Clear(kind);
  };
  clear(Kind::kCounter);
  std::ranges::for_each(crdt::kCollections, clear);
}

void TransactionKey::Replace(ByteView value, std::uint64_t ttl_ms) {
  ClearHeld();
  Put(Kind::kRegister, {}, value, ttl_ms);
}

Bytes TransactionKey::EraseSlice(ByteView from, ByteView to, std::size_t rows) {
  if (!run_.Allows(api::Clear{OnElement(), Kind::kCounter})) return {};
  return writes_.DeleteSlice({Bytes(from), Bytes(std::min(to, crdt::kEndOfElements))}, rows);
}

void TransactionKey::Erase() {
  ClearHeld();
  Clear(Kind::kRegister);
}

}  // namespace meridian::node
