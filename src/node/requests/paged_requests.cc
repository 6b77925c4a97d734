#include "node/requests/paged_requests.h"

#include <algorithm>
#include <array>

#include "api/request_rules.h"
#include "base/overloaded.h"
#include "crdt/kind_traits.h"
#include "crdt/sole_value.h"
#include "crdt/types/counter.h"
#include "crdt/types/lww_register.h"
#include "local/coordinator/increments_beside.h"
#include "node/requests/outcome_answer.h"
#include "types/entry_reader.h"
#include "types/key_state.h"

namespace meridian::node {
namespace {

constexpr std::uint32_t kFirstRowsOfAnExpiry = 32;
// An increment goes on without the value beside it after this part of its time.
constexpr int kPartOfTimeForTheValue = 4;

bool IsGet(const api::KeyCommand& command) {
  return std::get_if<api::Get>(std::get_if<api::ReadCommand>(&command)) != nullptr;
}

}  // namespace

// Within what the key has, however the caller came by the ends.
void PagedRequests::Limit(Request& request, const types::ElementRange& range) const {
  request.from = std::max(request.from, request.start + range.from);
  request.to = std::min(request.to, request.start + range.to);
}

void PagedRequests::Prepare(Request& request, const api::List& list) {
  Limit(request, types::RowsBetween(list.kind, list.from, list.to));
  if (!list.after.empty()) {
    Limit(request, {list.reverse ? Bytes() : list.after,
                    list.reverse ? list.after : crdt::EndOf(list.kind)});
  }
  request.backward = list.reverse;
  request.kind = list.kind;
  // One more says where the next page begins.
  request.rows_max = std::min(kRowsAtOnce, list.limit + 1);
  // Who asks for one field wants to know what its next value is to follow.
  const bool is_one = crdt::HasValues(list.kind) && list.to == list.from + '\0';
  request.is_one = is_one;
  if (is_one && !list.reverse && types::CounterTally::Suits(list.kind)) {
    request.counter = request.start + crdt::ElementOfName(list.kind, list.from);
  }
  request.lister.emplace(
      ElementLister::Options{request.what.row, list.limit, list.reverse, is_one,
                             local::JoinsIncrements(ring_, request.what.row.space)},
      signer_);
}

types::ElementRange PagedRequests::RowsOfCounter(const Request& request) {
  const types::ElementRange cells = types::CellsOf(crdt::CounterElement());
  return {request.is_whole ? Bytes() : cells.from, cells.to};
}

ByteView PagedRequests::ValueElementOf(const Request& request) {
  return request.kind == api::Kind::kCounter ? ByteView() : ByteView(request.what.row.element);
}

bool PagedRequests::ShowsNumber(const crdt::Row& value, std::uint64_t now_ms) {
  const std::optional<ByteView> text = types::ShownValueIn(crdt::Policy::kLww, value, now_ms);
  return text && types::AmountIn(*text);
}

// A field's row is read in any case, because it may have timers.
void PagedRequests::PrepareSum(Request& request) const {
  const bool is_field = request.kind != api::Kind::kCounter;
  const Bytes counter = is_field ? request.what.row.element : crdt::CounterElement();
  types::ElementRange rows = is_field ? types::CellsOf(counter) : RowsOfCounter(request);
  if (is_field && local::JoinsIncrements(ring_, request.what.row.space)) rows.from = counter;
  Limit(request, rows);
  request.counts = true;
  if (!types::CounterTally::Suits(request.kind)) return;
  request.counter = request.start + counter;
  request.rows_max = first_cells_;
}

void PagedRequests::Start(Moment now, std::uint64_t id, KeyRequest request, Instant deadline) {
  const Instant stops = deadline - (deadline - now.monotonic) / 4;
  const auto at = requests_.emplace(id, Request{std::move(request), deadline, stops}).first;
  Request& started = at->second;
  started.replicas = api::ReplicasAsked(started.what.options(), started.what.list->primaries);
  crdt::RowKey whole = started.what.row;
  whole.element.clear();
  started.start = crdt::StorageKey(whole);
  started.from = started.start;
  started.kind = crdt::KindOf(started.what.row.element);
  started.began_ms = EpochMilliseconds(now.wall);
  started.view = {ring_.topology().FindNamespace(whole.space)->policy, started.began_ms};
  started.to = started.start + '\xff';
  started.is_whole =
      !started.what.options().keeps_halves_apart && local::JoinsIncrements(ring_, whole.space);
  const auto belongs_elsewhere = [](const auto&) { MERIDIAN_CHECK(false); };
  Visit(Overloaded{
            [&](const api::List& list) {
              Prepare(started, list);
              ReadOn(now, id, started);
            },
            [&](const api::Clear& clear) {
              if (auto refusal = Prepare(started, clear)) return End(at, std::move(*refusal));
              ReadOn(now, id, started);
            },
            [&](const api::GetCounter&) {
              PrepareSum(started);
              AwaitSum(at);
            },
            [&](const api::Increment& increment) { Increase(now, at, increment); },
            [&](const api::Get&) {
              if (started.kind == api::Kind::kRegister) started.kind = api::Kind::kCounter;
              PrepareSum(started);
              AwaitSum(at);
            },
            [&](const api::GetConflicts& command) { belongs_elsewhere(command); },
            [&](const api::Put& command) { belongs_elsewhere(command); },
            [&](const api::Delete& command) { belongs_elsewhere(command); },
            [&](const api::WriteIf& command) { belongs_elsewhere(command); },
            [&](const api::Transact& command) { belongs_elsewhere(command); },
            [&](const api::Expire& expire) {
              started.kind = expire.kind;
              started.rows_max = kFirstRowsOfAnExpiry;
              const bool is_counter = expire.kind == api::Kind::kCounter;
              started.is_whole &= is_counter && !expire.if_empty;
              Limit(started, is_counter ? RowsOfCounter(started) : types::AllOf(expire.kind));
              if (is_counter) started.counter = started.start + crdt::CounterElement();
              ReadOn(now, id, started);
            },
        },
        started.what.command);
}

void PagedRequests::StartAfter(Moment now, EndedRequest done, KeyRequest request,
                               Instant deadline) {
  Start(now, done.id, std::move(request), deadline);
  Request& started = requests_.at(done.id);
  started.earlier_answer = std::move(done.answer);
  started.after = done.after;
}

void PagedRequests::Increase(Moment now, RequestMap::iterator at, const api::Increment& increment) {
  Request& request = at->second;
  constexpr std::uint64_t kSecondsAheadMax = 24 * 3600;
  if (crdt::GenerationOf(crdt::OwnerOf(increment.contributor)) >
      request.view.now_ms() / 1000 + kSecondsAheadMax) {
    return End(at,
               Refused(api::Status::kBadRequest,
                       "the generation of this id is in the future; it is the seconds since 1970"));
  }
  if (!request.is_whole || (request.kind != api::Kind::kCounter && !crdt::HasValues(request.kind)))
    return WriteIncrement(now, at);

  // An increment must end with the value that it is added to, which this node's copy may lack.
  local::GetOrder look{
      {tickets_.Next()},
      request.what.row.With(Bytes(ValueElementOf(request))),
      std::min<std::size_t>(request.replicas, request.what.list->primaries / 2 + 1),
      (request.deadline - now.monotonic) / kPartOfTimeForTheValue};
  look.sloppy = false;
  request.prelude = Prelude::kValue;
  steps_.emplace(look.ticket.value, at->first);
  coordinator_.Get(now, std::move(look));
}

// A sloppy increment does not fail for want of replicas to ask.
void PagedRequests::OnPrelude(Moment now, RequestMap::iterator at, const local::Outcome& outcome) {
  const Prelude prelude = std::exchange(at->second.prelude, Prelude::kNone);
  if (prelude == Prelude::kTimer && outcome.status != local::OutcomeStatus::kDone)
    return End(at, AnswerOf(now.wall, outcome, Shown::kNothing, ring_.topology(), signer_));
  if (now.monotonic >= at->second.deadline) {
    return End(at, Refused(api::Status::kTimeout,
                           "the key could not be read in time; nothing was written: try again"));
  }
  if (!MayWrite(at)) return;
  prelude == Prelude::kValue ? OnValueBeside(now, at, outcome.row) : WriteIncrement(now, at);
}

// Cells know nothing of the TTL that a field's value carries, so that becomes a timer first.
void PagedRequests::OnValueBeside(Moment now, RequestMap::iterator at, const crdt::Row& row) {
  Request& request = at->second;
  if (!ShowsNumber(row, EpochMilliseconds(now.wall))) return WriteIncrement(now, at);
  const crdt::Version& value = *crdt::LwwRegister::WinnerOf(row);
  if (request.kind == api::Kind::kCounter)
    return WriteIncrement(now, at, {value.stamp, crdt::ExpiryOf(row, value)});
  if (value.expires_ms == 0 || !types::FieldTimers(row).empty()) return WriteIncrement(now, at);

  local::PutOrder order = WriteOf(now, request, request.what.row.element);
  order.edit = crdt::NewEnd{value.expires_ms};
  order.lineage = value.lineage;
  order.observed.emplace(row);
  order.yields = true;
  request.prelude = Prelude::kTimer;
  steps_.emplace(order.ticket.value, at->first);
  coordinator_.Put(now, std::move(order));
}

void PagedRequests::WriteIncrement(Moment now, RequestMap::iterator at, crdt::Lineage number) {
  Request& request = at->second;
  const api::Increment& increment = *api::WriteIn<api::Increment>(request.what.command);
  local::PutOrder order = WriteOf(now, request, request.what.row.element);
  order.lineage = number;
  if (increment.contributor.empty()) {
    order.edit = local::CellEdit{{increment.by, {}, false}, local::CellEdit::Target::kOwn};
  } else {
    order.edit = local::CellEdit{{0, {increment.nth, increment.total, 0, 0}, false}};
    order.key.element += crdt::OwnerOf(increment.contributor);
  }
  PrepareSum(request);
  steps_.emplace(order.ticket.value, at->first);
  coordinator_.Put(now, std::move(order));
}

void PagedRequests::ReadOn(Moment now, std::uint64_t id, Request& request) {
  local::RangeOrder order;
  order.ticket = {tickets_.Next()};
  order.partition = request.what.partition;
  order.from = request.from;
  order.to = request.to;
  order.backward = request.backward;
  order.rows_max = request.rows_max;
  order.r = request.replicas;
  order.timeout = std::max(request.deadline - now.monotonic, Duration{1});
  order.with_seen = request.sees;
  order.counter = request.counter;
  order.wants_live_cells = request.clears;
  order.skips_hidden = request.skips_hidden;
  order.acknowledged = request.acknowledged;
  if (!request.life) order.life = request.start + crdt::LifeElement(request.kind);
  if (request.lister) order.wish = {local::SummaryWish::Kind::kIfDead};
  if (api::WriteIn<api::Expire>(request.what.command) != nullptr) {
    order.wish = {local::SummaryWish::Kind::kAlways};
  }
  steps_.emplace(order.ticket.value, id);
  coordinator_.ReadRange(now, std::move(order));
}

void PagedRequests::OnRange(Moment now, local::RangeOutcome outcome) {
  const auto step = steps_.extract(outcome.end.ticket.value);
  const auto at = step.empty() ? requests_.end() : requests_.find(step.mapped());
  if (at == requests_.end()) return;
  Request& request = at->second;
  if (outcome.end.status != local::OutcomeStatus::kDone) {
    if (request.counts) return FailSum(now, at, outcome.end);
    return End(at, AnswerOf(now.wall, outcome.end, Shown::kValues, ring_.topology(), signer_));
  }
  request.after = std::max(request.after, outcome.end.after);
  (request.backward ? request.to : request.from) = outcome.next;
  if (request.from >= request.to) outcome.next.clear();  // The rest is known to be empty.
  if (!request.life) {
    request.view.SetHeader(request.kind, outcome.life);
    request.life = std::move(outcome.life);
  }
  for (const local::StoredRow& row : outcome.rows) {
    const ByteView element = crdt::ElementOf(row.key);
    request.written = std::max(request.written, row.row.MaxStamp());
    types::FieldTimers timers = request.view.TimersOfField(request.kind, row.row);
    request.has_ended_fields |= timers.HasAnyPassed(request.view.now_ms());
    if (request.lister || request.clears || element != ValueElementOf(request)) continue;
    request.value = row.row;
    request.sum.SetTimers(std::move(timers));
  }
  request.written = std::max(request.written, outcome.latest);
  request.acknowledged = std::move(outcome.acknowledged);
  if (outcome.sum && !TakeSum(request, outcome)) outcome.sum.reset();
  if (request.lister) return AddToList(now, at, outcome);
  if (request.counts) return AddToSum(now, at, outcome);
  request.clears ? ClearPage(now, at, outcome) : ExpireIfThere(now, at, outcome);
}

// Only a request for the sum alone can do without the header that came with the first page.
bool PagedRequests::TakeSum(Request& request, local::RangeOutcome& page) const {
  if (request.has_ended_fields) return false;
  const bool lists_on = request.lister && !request.is_one;
  if (lists_on && CounterAtEndOf(request, page) != request.counter) return false;
  if (!page.sum->AdvanceTo(request.view.now_ms())) return false;
  if (!request.counts && !page.sum->HasHeaderOf(request.view)) return false;
  if (request.counts) request.view = page.sum->view();
  const types::Extent extent = page.sum->ExtentOf();
  request.view.AddDeadline(request.kind, extent.deadline_ms);
  request.written = std::max(request.written, extent.latest);
  if (lists_on) {
    const types::ElementRange cells = types::CellsOf(crdt::ElementOf(request.counter));
    Limit(request, request.backward ? types::ElementRange{{}, cells.from}
                                    : types::ElementRange{cells.to, crdt::EndOf(request.kind)});
  }
  if (!lists_on || request.from >= request.to) page.next.clear();
  return true;
}

Bytes PagedRequests::CounterAtEndOf(const Request& request, const local::RangeOutcome& page) {
  if (page.rows.empty() || !types::CounterTally::Suits(request.kind)) return {};
  const ByteView element = crdt::ElementOf(page.rows.back().key);
  const ByteView entry = types::EntryOf(element);
  return entry == element ? Bytes() : request.start + Bytes(entry);
}

bool PagedRequests::EndsInManyCells(const local::RangeOutcome& page, const Bytes& counter) const {
  return !counter.empty() && page.rows.size() >= first_cells_ &&
         page.rows[page.rows.size() - first_cells_].key.starts_with(counter);
}

// Much that was deleted may lie ahead, or many cells of one field.
void PagedRequests::PlanNextPage(Request& request, const local::RangeOutcome& page,
                                 std::size_t hidden) const {
  request.rows_max = std::min(kRowsAtOnce, 2 * request.rows_max);
  if (request.is_one) return;
  // A skip ends at a bucket of the index that has something visible, and the next may have nothing.
  if (page.has_skipped) request.rows_max = rows_after_skip_;
  Bytes counter = page.sum || page.has_skipped ? Bytes() : CounterAtEndOf(request, page);
  if (!counter.empty() && counter != request.counter) {
    if (EndsInManyCells(page, counter)) {
      request.rows_max = first_cells_;
    } else {
      counter.clear();
    }
  }
  request.counter = std::move(counter);
  request.skips_hidden = request.counter.empty() && 2 * hidden > page.rows.size();
}

void PagedRequests::ExpireIfThere(Moment now, RequestMap::iterator at,
                                  const local::RangeOutcome& page) {
  Request& request = at->second;
  if (!request.tally) request.tally.emplace(request.view, request.kind);
  for (const local::StoredRow& row : page.rows) {
    const ByteView element = crdt::ElementOf(row.key);
    if (crdt::KindOf(element) == request.kind) request.tally->Add(element, row.row);
  }
  const types::WriteRules rules = RulesOf(request);
  const api::Expire& expire = *api::WriteIn<api::Expire>(request.what.command);
  types::Extent extent = page.sum ? page.sum->ExtentOf() : request.tally->summary().ExtentOf();
  // A timer has to reach every visible era.
  const bool has_summary =
      !page.summary.collection.empty() && (extent.exists || page.summary.count);
  if (has_summary) extent.Merge(page.summary.extent);
  const bool knows_enough = has_summary || (extent.exists && expire.if_empty);
  request.rows_max = kRowsAtOnce;
  if (!knows_enough && !page.next.empty()) return ReadOn(now, at->first, request);
  const bool has_number = request.is_whole && ShowsNumber(request.value, request.view.now_ms());
  if (has_number) extent.Merge(types::ExtentOfValue(request.value, request.view.now_ms()));
  const crdt::NewEnd end{types::DeadlineAfter(request.view.now_ms(), expire.expires_in_ms),
                         expire.rule};
  switch (rules.JudgeExpiry(extent, end, expire.if_empty)) {
    case types::ExpiryChange::kNoKey: return End(at, Refused(api::Status::kNotFound, {}));
    case types::ExpiryChange::kRuleNotMet: return End(at, {});
    case types::ExpiryChange::kChanged: break;
  }
  types::HeaderEdit edit = types::WriteRules::EditForExpiry(extent, end.expires_ms);
  if (!has_number) return WriteHeader(now, at, std::move(edit), expire.if_empty, AnswerWith({}));
  if (!MayWrite(at)) return;
  request.after_value = std::move(edit);
  local::PutOrder order = WriteOf(now, request, {});
  order.edit = crdt::NewEnd{end.expires_ms};
  order.observed.emplace(std::move(request.value));
  steps_.emplace(order.ticket.value, at->first);
  coordinator_.Put(now, std::move(order));
}

void PagedRequests::WriteHeader(Moment now, RequestMap::iterator at, types::HeaderEdit edit,
                                bool yields, api::ClientAnswer answer) {
  if (!MayWrite(at)) return;
  Request& request = at->second;
  local::PutOrder order = WriteOf(now, request, crdt::LifeElement(request.kind));
  order.edit = std::move(edit);
  order.observed.emplace(*std::exchange(request.life, std::nullopt));
  order.yields = yields;
  request.answer = std::move(answer);
  steps_.emplace(order.ticket.value, at->first);
  coordinator_.Put(now, std::move(order));
}

void PagedRequests::AddToList(Moment now, RequestMap::iterator at,
                              const local::RangeOutcome& page) {
  Request& request = at->second;
  ElementLister& lister = *request.lister;
  bool is_full = false;
  std::size_t hidden = 0;
  for (const local::StoredRow& row : page.rows) {
    is_full = !lister.Add(request.view, ByteView(row.key).substr(request.start.size()), row.row);
    if (is_full) break;
    if (!request.view.Add(crdt::ElementOf(row.key), row.row)) ++hidden;
  }
  if (!is_full && page.sum) lister.SetCount(page.sum->Value());
  if (!is_full && page.has_skipped) lister.Discard();
  if (!is_full && !page.next.empty()) {
    PlanNextPage(request, page, hidden);
    // If time runs out, the client goes on where this page ends.
    if (now.monotonic < request.stops || !lister.StopEarly())
      return ReadOn(now, at->first, request);
  } else if (!is_full) {
    lister.Close();
  }
  End(at, AnswerWith(Encode(lister.TakePage())));
}

void PagedRequests::AddToSum(Moment now, RequestMap::iterator at, const local::RangeOutcome& page) {
  Request& request = at->second;
  if (page.sum) {
    request.sum = types::CounterValue(page.sum->Value());
    return EndSum(at);
  }
  request.rows_max = std::min(kRowsAtOnce, 2 * request.rows_max);
  for (const local::StoredRow& row : page.rows) {
    const ByteView element = crdt::ElementOf(row.key);
    if (crdt::KindOf(element) != request.kind) continue;
    if (element != ValueElementOf(request)) request.sum.Add(request.view, element, row.row);
    request.view.Add(element, row.row);
  }
  if (!page.next.empty()) return ReadOn(now, at->first, request);
  EndSum(at);
}

void PagedRequests::AwaitSum(RequestMap::iterator at) {
  awaiting_sum_[{at->second.from, at->second.replicas}].push_back(at->first);
}

// The request with the earliest deadline reads, as of the instant at which the last one began.
void PagedRequests::ReadSums(Moment now) {
  for (auto& [counter, ids] : std::exchange(awaiting_sum_, {})) {
    const std::uint64_t first =
        std::ranges::min(ids, {}, [&](std::uint64_t id) { return requests_.at(id).deadline; });
    Request& reader = requests_.at(first);
    std::erase(ids, first);
    for (const std::uint64_t id : ids) {
      reader.view.SetNow(std::max(reader.view.now_ms(), requests_.at(id).view.now_ms()));
    }
    reader.sharers = std::move(ids);
    ReadOn(now, first, reader);
  }
}

// A counter beside a text shows its increments alone, and a get only the text.
api::ClientAnswer PagedRequests::AnswerToSum(const Request& request,
                                             std::optional<crdt::Amount> sum) const {
  const bool is_field = request.kind != api::Kind::kCounter;
  const crdt::Row row = crdt::Join(request.what.found.value_or(crdt::Row{}), request.value);
  types::KeyView view(crdt::Policy::kLww, request.view.now_ms());
  view.SetHeader(request.kind, request.view.HeaderOf(request.kind));
  types::EntryReader entry;
  if (request.is_whole) entry.Add(view, ValueElementOf(request), row);
  entry.SetCount(sum);
  const std::optional<types::Item> item = entry.Take();
  const std::optional<crdt::Amount> number =
      item && (item->IsSum() || !sum) ? types::AmountIn(item->text()) : sum;
  const bool is_get = IsGet(request.what.command);
  api::ClientAnswer answer = Refused(api::Status::kNotFound, {});
  if (is_get && item) answer = AnswerWith(Bytes(item->text()));
  if (!is_get && (number || request.has_increased))
    answer = AnswerWith(types::TextOfAmount(number.value_or(0)));
  answer.expires_in_ms = request.view.TtlMsOf(request.kind);
  if (is_field && is_get) answer.expires_in_ms = item ? item->ttl_ms : 0;
  if (!is_field && item && item->value && (is_get || types::AmountIn(*item->value))) {
    const std::array<types::VisibleKind, 2> kinds{
        {{api::Kind::kRegister, item->ttl_ms}, {api::Kind::kCounter, answer.expires_in_ms}}};
    answer.expires_in_ms =
        types::StateOf(std::span(kinds).first(item->IsSum() ? 2 : 1)).expires_in_ms;
  }
  if (!is_get) return answer;
  const api::Level level = request.what.options().level;
  const bool is_sum = item && item->IsSum();
  if (is_sum && (level == api::Level::kEachQuorum || level == api::Level::kGlobalQuorum)) {
    return Refused(api::Status::kBadRequest,
                   "this number was incremented, and increments are read in one region; read it at "
                   "local_quorum");
  }
  if (!item) answer.expires_in_ms = 0;
  crdt::ContextToken token = crdt::TokenOfRow(row);
  if (is_sum) token.sum_digest = crdt::DigestOfSum(item->text());
  if (is_sum || !token.context.empty())
    answer.context = crdt::SealToken(token, request.what.row, signer_);
  return answer;
}

void PagedRequests::EndSum(RequestMap::iterator at) {
  const Request& reader = at->second;
  const auto end = [&, sum = reader.sum.Value()](RequestMap::iterator one) {
    api::ClientAnswer answer = AnswerToSum(one->second, sum);
    one->second.life.reset();  // The answer has its TTL.
    End(one, std::move(answer));
  };
  for (const std::uint64_t id : reader.sharers) {
    const auto sharer = requests_.find(id);
    Request& request = sharer->second;
    request.view = reader.view;
    request.value = reader.value;
    request.written = reader.written;
    request.after = reader.after;
    end(sharer);
  }
  end(at);
}

// An increment is done, and its answer tells so. A request that has time left reads again.
void PagedRequests::FailSum(Moment now, RequestMap::iterator at, const local::Outcome& failure) {
  const auto end = [&](RequestMap::iterator one) {
    End(one, one->second.has_increased
                 ? api::ClientAnswer{}
                 : AnswerOf(now.wall, failure, Shown::kValues, ring_.topology(), signer_));
  };
  for (const std::uint64_t id : at->second.sharers) {
    const auto sharer = requests_.find(id);
    const bool has_time = now.monotonic < sharer->second.deadline;
    has_time&& failure.status == local::OutcomeStatus::kTimedOut ? AwaitSum(sharer) : end(sharer);
  }
  end(at);
}

bool PagedRequests::OnWritten(Moment now, const local::Outcome& outcome) {
  const auto step = steps_.extract(outcome.ticket.value);
  if (step.empty()) return false;
  const auto at = requests_.find(step.mapped());
  if (at == requests_.end()) return true;
  Request& request = at->second;
  const bool done = outcome.status == local::OutcomeStatus::kDone;
  if (request.prelude != Prelude::kNone) {
    OnPrelude(now, at, outcome);
    return true;
  }
  request.dot = outcome.dot;
  if (request.answer) {
    End(at, done ? *request.answer
                 : AnswerOf(now.wall, outcome, Shown::kNothing, ring_.topology(), signer_));
    return true;
  }
  if (std::optional<types::HeaderEdit> edit = std::exchange(request.after_value, std::nullopt)) {
    done ? WriteHeader(now, at, *std::move(edit), false, AnswerWith({}))
         : End(at, AnswerOf(now.wall, outcome, Shown::kNothing, ring_.topology(), signer_));
    return true;
  }
  if (request.counts) {
    OnIncreased(now, at, outcome);
    return true;
  }
  if (!done && !request.refusal) {
    request.refusal = AnswerOf(now.wall, outcome, Shown::kNothing, ring_.topology(), signer_);
    request.refusal->maybe = true;  // others of the page are gone
  }
  if (--request.writing == 0) GoOnClearing(now, at);
  return true;
}

void PagedRequests::OnIncreased(Moment now, RequestMap::iterator at,
                                const local::Outcome& outcome) {
  Request& request = at->second;
  const auto& write = std::get<api::WriteCommand>(request.what.command);
  const bool is_over = outcome.status != local::OutcomeStatus::kDone ||
                       !std::get<api::Increment>(write).returns_value;
  if (is_over) {
    return End(at, AnswerOf(now.wall, outcome, Shown::kNothing, ring_.topology(), signer_));
  }
  request.has_increased = true;
  AwaitSum(at);
}

bool PagedRequests::MayWrite(RequestMap::iterator at) {
  if (coordinator_.MayRun(at->second.what.row)) return true;
  End(at, Refused(api::Status::kUnavailable, "the ring has changed meanwhile; try again"));
  return false;
}

local::PutOrder PagedRequests::WriteOf(Moment now, const Request& request, Bytes element) const {
  local::PutOrder order;
  order.ticket = {tickets_.Next()};
  order.key = request.what.row;
  order.key.element = std::move(element);
  order.w = request.replicas;
  order.timeout = std::max(request.deadline - now.monotonic, Duration{1});
  order.sloppy = request.what.options().sloppy;
  order.everywhere = request.what.options().level == api::Level::kEachQuorum;
  return order;
}

// A deletion that fails on a later page has removed what was on those before.
void PagedRequests::End(RequestMap::iterator at, api::ClientAnswer answer) {
  answer.maybe |= answer.status != api::Status::kOk && at->second.cleared.removed != 0;
  const Request& request = at->second;
  if (request.life) {
    answer.expires_in_ms = request.clears ? request.view.TtlMsOfEmpty(request.kind)
                                          : request.view.TtlMsOf(request.kind);
  }
  answer.written_ms = EpochMilliseconds(request.written.wall());
  answer.generation = request.view.now_ms() / 1000;
  if (request.earlier_answer) answer = *request.earlier_answer;
  ended_.push_back({at->first, std::move(answer), request.after, request.dot});
  requests_.erase(at);
}

}  // namespace meridian::node
