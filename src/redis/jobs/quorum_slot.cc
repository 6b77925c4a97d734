#include "redis/jobs/quorum_slot.h"

#include <algorithm>

#include "api/request_rules.h"
#include "types/key_view.h"

namespace meridian::redis {

api::Clear QuorumKey::ClearOf(Kind kind, Bytes element) const {
  if (kind == Kind::kCounter) element = api::CounterElement();
  return {On(std::move(element)), kind, {}, api::kPageMax};
}

api::KeyCommand QuorumKey::LookOf(Kind kind) const {
  if (kind == Kind::kRegister) return api::Get{On()};
  if (kind == Kind::kCounter) return api::GetCounter{On(api::CounterElement())};
  return api::List{On(), kind, {}, {}, {}, 1};
}

const QuorumRead* QuorumKey::Await(QuorumRead& read, api::KeyCommand request) {
  if (!std::exchange(read.is_asked, true)) run_.reads.emplace_back(std::move(request), &read);
  return read.answer ? &read : nullptr;
}

const QuorumRead* QuorumKey::LookAt(Kind kind) {
  return contents_missed_by_ == run_.number ? nullptr : Await(looks_[kind], LookOf(kind));
}

WholeRead& QuorumKey::Whole(Kind kind, bool keeps_entries) {
  WholeRead& whole = wholes_[{kind, keeps_entries}];
  if (whole.is_complete) return whole;
  contents_missed_by_ = run_.number;
  if (std::exchange(whole.wanted_by, run_.number) != run_.number) {
    whole.next = {On(), kind, {}, {}, {}, api::kPageMax};
    whole.keeps_entries = keeps_entries;
    run_.wholes.push_back(&whole);
  }
  return whole;
}

// A list may run out of time among deleted rows, before it knows whether there is anything else.
bool QuorumKey::Shows(Kind kind) {
  const QuorumRead* const look = LookAt(kind);
  if (look == nullptr) return false;
  if (!crdt::IsCollection(kind)) return IsFound(*look->answer);
  if (look->page.elements.empty() && !look->page.next.empty()) {
    run_.failure = api::Refused(api::Status::kTimeout,
                                "this key has too many deleted rows to be read in time; try again");
  }
  return !look->page.elements.empty();
}

// The TTL has run on since it was read.
std::uint64_t QuorumKey::TtlMsOf(Kind kind) {
  const QuorumRead* const look = LookAt(kind);
  if (look == nullptr) return 0;
  return TtlMsLeft(look->answer->expires_in_ms, look->answered_ms, run_.now_ms);
}

std::uint64_t QuorumKey::WrittenMsOf(Kind kind) {
  const QuorumRead* const look = LookAt(kind);
  return look == nullptr ? 0 : look->answer->written_ms;
}

// The counter takes a range read, so it is not asked for unless it can change the string.
std::optional<types::Item> QuorumKey::FindString() {
  std::optional<ByteView> value;
  const QuorumRead* look = LookAt(Kind::kRegister);
  if (look != nullptr && IsFound(*look->answer)) value = look->answer->values[0];
  if (!types::AddsCounter(value)) return types::Item::Of(value, std::nullopt);
  // A string that has no register may be a sketch, which is looked for in the same round.
  for (const Kind kind : crdt::kCollections) {
    if (look != nullptr && !value && crdt::TraitsOf(kind).shape == Shape::kString) LookAt(kind);
  }
  if (look != nullptr) look = LookAt(Kind::kCounter);
  if (look == nullptr) {
    contents_missed_by_ = run_.number;
    return std::nullopt;
  }
  const api::ClientAnswer& counted = *look->answer;
  return types::Item::Of(value,
                         IsFound(counted) ? types::AmountIn(counted.values[0]) : std::nullopt);
}

const WholeRead* QuorumKey::KnownWhole(Kind kind) const {
  const auto whole = wholes_.find({kind, true});
  return whole != wholes_.end() && whole->second.is_complete ? &whole->second : nullptr;
}

const api::ListedElement* QuorumKey::FindListed(Kind kind, ByteView name) {
  if (const WholeRead* const whole = KnownWhole(kind)) {
    const std::vector<api::ListedElement>& all = whole->entries;
    const auto at = std::ranges::lower_bound(all, name, std::less<>(), &api::ListedElement::name);
    return at == all.end() || at->name != name ? nullptr : &*at;
  }
  const QuorumRead* const read =
      Await(entries_[api::ElementOfName(kind, name)],
            api::List{On(), kind, Bytes(name), Bytes(name) + '\0', {}, 1});
  return read == nullptr || read->page.elements.empty() ? nullptr : read->page.elements.data();
}

std::optional<types::Item> QuorumKey::Find(Kind kind, ByteView name) {
  if (!crdt::IsCollection(kind)) return FindString();
  if (crdt::HasFields(kind) || KnownWhole(kind) != nullptr) {
    const api::ListedElement* const listed = FindListed(kind, name);
    return listed == nullptr ? std::nullopt : ItemOf(kind, *listed);
  }
  const Bytes element = api::ElementOfName(kind, name);
  const QuorumRead* const read = Await(entries_[element], api::Get{On(element)});
  if (read == nullptr || read->answer->status == api::Status::kNotFound) return std::nullopt;
  return types::Item::Of(ByteView(), std::nullopt);
}

std::vector<types::Item> QuorumKey::ReadAll(Kind kind) {
  WholeRead& whole = Whole(kind, true);
  if (whole.is_complete) run_.used_wholes.push_back(&whole);
  return ItemsOf(kind, whole.entries);
}

Ranking QuorumKey::RankingOf() {
  if (!scores_) {
    const WholeRead& whole = Whole(types::kRankedKind, true);
    if (!whole.is_complete) return {};
    scores_.emplace();
    for (const api::ListedElement& member : whole.entries)
      scores_->Insert({ItemOf(types::kRankedKind, member).value().score, member.name});
  }
  return Ranking(*scores_);
}

// A field that was counted is cleared first, or its count would be added to the new value. Maxima
// replace only what was read, and merge with the rest.
void QuorumKey::Put(Kind kind, ByteView name, ByteView value, std::uint64_t ttl_ms) {
  const bool may_be_counted = crdt::HasFields(kind) && erased_by_ != run_.number;
  const api::ListedElement* const held = may_be_counted ? FindListed(kind, name) : nullptr;
  if (run_.IsSpoiled()) return;
  const Bytes element = types::ElementOf(kind, name);
  if (held != nullptr && held->count) run_.writes.Early(Sort::kPut).Add(ClearOf(kind, element));
  Bytes context = held != nullptr && crdt::HasMaxima(kind) ? held->context : Bytes();
  run_.writes.AddPut({On(element), Bytes(value), std::move(context), ttl_ms});
}

// The reply has the sum that the node has read back, so the increment is awaited like a read.
types::Incremented QuorumKey::Add(Kind kind, ByteView name, const types::Increment& increment) {
  const bool is_string = !crdt::IsCollection(kind);
  const types::Item held = Find(kind, name).value_or(types::Item{});
  const std::uint64_t value_ttl_ms = is_string ? TtlMsOf(Kind::kRegister) : 0;
  const std::uint64_t counter_ttl_ms = is_string ? TtlMsOf(Kind::kCounter) : 0;
  if (run_.IsSpoiled()) return increment.sum;
  const Bytes counter = types::ElementOf(is_string ? Kind::kCounter : kind, name);
  const QuorumRead* const done =
      Await(increments_[counter],
            api::Increment{On(counter), increment.by, Bytes(increment.id), 1, increment.by});
  if (done == nullptr) return increment.sum;
  // A plain increment does not inherit the TTL of the value beside it.
  if (value_ttl_ms != counter_ttl_ms && (!held.count || counter_ttl_ms == 0)) {
    Expire(Kind::kCounter, value_ttl_ms,
           value_ttl_ms == 0 ? types::EndRule::kIfSome : types::EndRule::kAlways);
  }
  const std::vector<Bytes>& counts = done->answer->values;
  if (counts.empty()) return types::IncrementFailure::kSumUnknown;
  const auto sum = types::Sum(held.base(), types::AmountIn(counts[0]).value_or(0));
  return sum ? types::Incremented(*sum) : types::IncrementFailure::kOverflow;
}

void QuorumKey::AddToScore(ByteView, double) {
  if (run_.IsSpoiled()) return;
  run_.failure = api::Refused(api::Status::kTooLarge,
                              "a score is incremented in one step, and this is too large for one");
}

// An entry that is not shown is cleared too, for another region may lengthen its TTL.
std::uint64_t QuorumKey::Remove(Kind kind, std::span<const Bytes> names) {
  const auto is_there = [&](const Bytes& name) { return Find(kind, name).has_value(); };
  const auto removed = static_cast<std::uint64_t>(std::ranges::count_if(names, is_there));
  const bool has_ttl = TtlMsOf(kind) != 0;
  if (run_.IsSpoiled()) return removed;
  for (const Bytes& name : names)
    run_.writes.Early(Sort::kRemove).Add(ClearOf(kind, api::ElementOfName(kind, name)));
  if (removed != 0 && has_ttl)
    run_.writes.Late(Sort::kRemove).Add(api::Expire{On(), 0, types::EndRule::kIfSome, kind, true});
  return removed;
}

void QuorumKey::Clear(Kind kind) {
  run_.writes.Late(Sort::kErase).Add(ClearOf(kind));
}

// The node applies the rule again, to what is there by then.
bool QuorumKey::Expire(Kind kind, std::uint64_t ttl_ms, types::EndRule rule) {
  const crdt::NewEnd end{types::DeadlineAfter(run_.now_ms, ttl_ms), rule};
  run_.writes.Late(Sort::kExpire).Add(api::Expire{On(), ttl_ms, rule, kind});
  return Shows(kind) && end.Follows(types::DeadlineAfter(run_.now_ms, TtlMsOf(kind)));
}

// This reads nothing first, so that it can do without a majority. A number would be added to the
// counter beside it, so a quorum deletes that. A key has anything else only if it changes its type,
// and for that one copy is looked at, which costs nothing between nodes.
void QuorumKey::Replace(ByteView value, std::uint64_t ttl_ms) {
  WriteRound& round = run_.writes.Late(Sort::kReplace);
  round.Add(api::Put{On(), Bytes(value), {}, ttl_ms});
  if (types::IntegerIn(value)) {
    round.Add(ClearOf(Kind::kCounter));
  } else {
    round.AddClearIfFound(LookOf(Kind::kCounter), ClearOf(Kind::kCounter));
  }
  for (const Kind kind : crdt::kCollections) round.AddClearIfFound(LookOf(kind), ClearOf(kind));
}

void QuorumKey::Erase() {
  erased_by_ = run_.number;
  if (Has(types::Shape::kString)) {
    Clear(Kind::kCounter);
    run_.writes.Late(Sort::kErase).Add(api::Delete{On(), {}});
  }
  for (const Kind kind : crdt::kCollections) {
    if (Shows(kind)) Clear(kind);
  }
}

QuorumRun& QuorumSlot::BeginRun(std::uint64_t now_ms) {
  used_before_ = std::move(run_.used_wholes);
  return run_ = {run_.number + 1, now_ms};
}

types::OpenKey& QuorumSlot::Open(ByteView name) {
  const auto at = keys_.find(name);
  if (at != keys_.end()) return at->second;
  return keys_.try_emplace(Bytes(name), run_, api::OnKey{space_, Bytes(name)}).first->second;
}

// A set that was empty may not be combined yet, because its key's type has to be known first.
bool QuorumSlot::MayReturn(std::size_t bytes) {
  if (bytes <= returned_bytes_max_) return true;
  run_.failure = TooMuchAtOnce(returned_bytes_max_);
  return false;
}

types::CombinedSets& QuorumSlot::ResumeCombining() {
  for (WholeRead* const whole : std::exchange(used_before_, {})) {
    if (whole->count != 0) *whole = {};
  }
  return combined_;
}

}  // namespace meridian::redis
