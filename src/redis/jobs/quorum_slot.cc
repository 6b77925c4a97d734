#include "redis/jobs/quorum_slot.h"

#include <algorithm>

#include "api/request_rules.h"
#include "types/key_view.h"

namespace meridian::redis {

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
    if (look != nullptr && !value && crdt::TraitsOf(kind).shape == types::Shape::kString)
      LookAt(kind);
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

void QuorumKey::Plan(ByteView name, std::vector<Bytes> arguments) {
  static constexpr std::size_t kCommandsOfAStep = 2000;
  static constexpr std::size_t kBytesOfAStep = std::size_t{1} << 20;
  if (run_.IsSpoiled()) return;
  arguments.insert(arguments.begin(), {Bytes(name), key_.key});
  std::size_t bytes = 0;
  for (const Bytes& word : arguments) bytes += word.size();
  const auto has_room = [&](const PlannedWrite& last) {
    return !last.request && last.step.commands[0][1] == key_.key &&
           last.step.commands.size() < kCommandsOfAStep && last.bytes + bytes <= kBytesOfAStep;
  };
  if (run_.writes.empty() || !has_room(run_.writes.back())) run_.writes.emplace_back();
  run_.writes.back().step.commands.push_back(std::move(arguments));
  run_.writes.back().bytes += bytes;
}

void QuorumKey::RefuseEdit() {
  if (!run_.IsSpoiled())
    run_.failure = api::Refused(api::Status::kTooLarge, "this is too large for one transaction");
}

// No command writes a block of a HyperLogLog, but that replaces only what was read, and merges with
// the rest.
void QuorumKey::Put(Kind kind, ByteView name, ByteView value, std::uint64_t ttl_ms) {
  if (crdt::HasMaxima(kind)) {
    const api::ListedElement* const held = FindListed(kind, name);
    run_.writes.push_back({.request = api::Put{On(types::ElementOf(kind, name)), Bytes(value),
                                               held == nullptr ? Bytes() : held->context}});
  } else if (crdt::HasScores(kind)) {
    Plan("zadd", {Bytes(value), Bytes(name)});
  } else if (crdt::HasOnlyNames(kind)) {
    Plan("sadd", {Bytes(name)});
  } else if (!crdt::HasValues(kind)) {
    RefuseEdit();
  } else if (ttl_ms == 0) {
    Plan("hset", {Bytes(name), Bytes(value)});
  } else {
    Plan("hsetex", {"pxat", DeadlineText(ttl_ms), "fields", "1", Bytes(name), Bytes(value)});
  }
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
    const auto rule = value_ttl_ms == 0 ? types::EndRule::kIfSome : types::EndRule::kAlways;
    run_.writes.push_back({.request = api::Expire{On(), value_ttl_ms, rule, Kind::kCounter}});
  }
  const std::vector<Bytes>& counts = done->answer->values;
  if (counts.empty()) return types::IncrementFailure::kSumUnknown;
  const auto sum = types::Sum(held.base(), types::AmountIn(counts[0]).value_or(0));
  return sum ? types::Incremented(*sum) : types::IncrementFailure::kOverflow;
}

// This is asked only for a key that has just been filled.
bool QuorumKey::Expire(Kind, std::uint64_t ttl_ms, types::EndRule) {
  ttl_ms == 0 ? Plan("persist", {}) : Plan("pexpireat", {DeadlineText(ttl_ms)});
  return true;
}

void QuorumKey::Replace(ByteView value, std::uint64_t ttl_ms) {
  ttl_ms == 0 ? Plan("set", {Bytes(value)})
              : Plan("set", {Bytes(value), "pxat", DeadlineText(ttl_ms)});
}

QuorumRun& QuorumSlot::BeginRun(std::uint64_t now_ms) {
  used_before_ = std::move(run_.used_wholes);
  return run_ = {run_.number + 1, now_ms};
}

types::OpenKey& QuorumSlot::Open(ByteView name) {
  const auto at = keys_.find(name);
  if (at != keys_.end()) return at->second;
  return keys_.try_emplace(Bytes(name), run_, api::OnKey{space_, Bytes(name), options_})
      .first->second;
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
