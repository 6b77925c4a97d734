#include "node/paged_requests.h"

#include <algorithm>

#include "api/request_rules.h"
#include "base/overloaded.h"
#include "crdt/types/counter.h"
#include "node/outcome_answer.h"

namespace meridian::node {
namespace {

// Where a deletion goes on, and what it may remove.
struct ClearPlace {
  Bytes from;
  crdt::SeenVector seen;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(from, seen);
  }
};

// Live or expired, of those that the deletion had seen.
std::vector<crdt::Dot> Observed(const crdt::Row& row, const crdt::SeenVector& seen) {
  std::vector<crdt::Dot> dots;
  for (const crdt::Version& version : row.versions) {
    if (version.value && seen.Contains(version.dot)) dots.push_back(version.dot);
  }
  return dots;
}

// What of a cell the deletion had seen.
crdt::Cell ObservedCell(crdt::Row row, const crdt::SeenVector& seen) {
  std::erase_if(row.versions, [&](const auto& version) { return !seen.Contains(version.dot); });
  return crdt::CellOf(row);
}

api::ClientAnswer AnswerWith(Bytes value) {
  api::ClientAnswer answer;
  answer.values = {std::move(value)};
  return answer;
}

}  // namespace

// Within what the key has, however the caller came by the ends.
void PagedRequests::Limit(Request& request, ByteView from, ByteView to) const {
  request.from = std::max(request.from, request.start + Bytes(from));
  request.to = std::min(request.to, request.start + Bytes(to));
}

void PagedRequests::Prepare(Moment now, Request& request, const api::List& list) {
  const auto element_of = [&](const Bytes& name) {
    return list.kind == api::Kind::kMap ? crdt::FieldElement(name) : crdt::MemberElement(name);
  };
  Limit(request, list.from.empty() ? crdt::FirstOf(list.kind) : element_of(list.from),
        list.to.empty() ? crdt::EndOf(list.kind) : element_of(list.to));
  if (!list.after.empty()) {
    Limit(request, list.reverse ? Bytes() : list.after,
          list.reverse ? list.after : crdt::EndOf(list.kind));
  }
  request.backward = list.reverse;
  // One more says where the next page begins.
  request.rows_max = std::min(kRowsAtOnce, list.limit + 1);
  const topology::Namespace* const space = ring_.topology().FindNamespace(request.what.row.space);
  // Who asks for one field wants to know what its next value is to follow.
  const bool is_one = list.kind == api::Kind::kMap && list.to == list.from + '\0';
  request.lister.emplace(ElementLister::Options{request.what.row, space->policy, list.limit,
                                                list.reverse, EpochMilliseconds(now.wall), is_one},
                         signer_);
}

std::optional<api::ClientAnswer> PagedRequests::Prepare(Request& request, const api::Clear& clear) {
  const Bytes& element = request.what.row.element;
  if (element.empty() || clear.kind == api::Kind::kCounter) {
    Limit(request, crdt::FirstOf(clear.kind), crdt::EndOf(clear.kind));
  } else {
    Limit(request, element, crdt::EndOfElement(element));
  }
  request.rows_max = std::min(kRowsAtOnce, clear.limit);
  request.clears = request.sees = true;
  if (clear.after.empty()) return std::nullopt;
  Result<ClearPlace> place = Decode<ClearPlace>(clear.after);
  if (!place) return Refused(api::Status::kBadRequest, "this is no place where a deletion goes on");
  Limit(request, place->from, crdt::EndOf(clear.kind));
  request.seen = std::move(place->seen);
  request.sees = false;
  return std::nullopt;
}

void PagedRequests::PrepareSum(Request& request) const {
  const Bytes& element = request.what.row.element;
  const bool is_field = element != crdt::CounterElement();
  Limit(request, element + '\0',
        is_field ? crdt::EndOfElement(element) : crdt::EndOf(crdt::Kind::kCounter));
  request.counts = true;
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
  started.to = started.start + '\xff';
  const auto belongs_elsewhere = [](const auto&) { MERIDIAN_CHECK(false); };
  Visit(Overloaded{
            [&](const api::List& list) {
              Prepare(now, started, list);
              ReadOn(now, id, started);
            },
            [&](const api::Clear& clear) {
              if (auto refusal = Prepare(started, clear)) return End(at, std::move(*refusal));
              ReadOn(now, id, started);
            },
            [&](const api::GetCounter&) {
              PrepareSum(started);
              ReadOn(now, id, started);
            },
            [&](const api::Increment& increment) { Increase(now, at, increment); },
            [&](const api::Get& command) { belongs_elsewhere(command); },
            [&](const api::GetConflicts& command) { belongs_elsewhere(command); },
            [&](const api::Put& command) { belongs_elsewhere(command); },
            [&](const api::Delete& command) { belongs_elsewhere(command); },
            [&](const api::WriteIf& command) { belongs_elsewhere(command); },
            [&](const api::Expire& command) { belongs_elsewhere(command); },
        },
        started.what.command);
}

void PagedRequests::Increase(Moment now, RequestMap::iterator at, const api::Increment& increment) {
  Request& request = at->second;
  local::PutOrder order = WriteOf(now, request, request.what.row.element);
  if (increment.contributor.empty()) {
    order.cell = crdt::CellWrite{increment.by, {}, false};
    order.is_own = true;
  } else {
    order.cell = crdt::CellWrite{0, {increment.nth, increment.total, 0, 0}, false};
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
  steps_.emplace(order.ticket.value, id);
  coordinator_.ReadRange(now, std::move(order));
}

void PagedRequests::OnRange(Moment now, local::RangeOutcome outcome) {
  const auto step = steps_.extract(outcome.end.ticket.value);
  const auto at = step.empty() ? requests_.end() : requests_.find(step.mapped());
  if (at == requests_.end()) return;
  Request& request = at->second;
  if (outcome.end.status != local::OutcomeStatus::kDone) {
    // The increment is done, and this tells so.
    if (request.has_increased) return End(at, {});
    return End(at, AnswerOf(now.wall, outcome.end, Shown::kValues, ring_.topology(), signer_));
  }
  request.after = std::max(request.after, outcome.end.after);
  (request.backward ? request.to : request.from) = outcome.next;
  if (request.lister) return AddToList(now, at, outcome);
  if (request.counts) return AddToSum(now, at, outcome);
  ClearPage(now, at, outcome);
}

void PagedRequests::AddToList(Moment now, RequestMap::iterator at,
                              const local::RangeOutcome& page) {
  Request& request = at->second;
  ElementLister& lister = *request.lister;
  bool is_full = false;
  for (const local::StoredRow& row : page.rows) {
    is_full = !lister.Add(ByteView(row.key).substr(request.start.size()), row.row);
    if (is_full) break;
  }
  if (!is_full && !page.next.empty()) {
    // Much that was deleted may lie ahead; the client goes on where this ends.
    request.rows_max = std::min(kRowsAtOnce, 2 * request.rows_max);
    if (now.monotonic < request.stops || !lister.StopEarly())
      return ReadOn(now, at->first, request);
  } else if (!is_full) {
    lister.Close();
  }
  End(at, AnswerWith(Encode(lister.TakePage())));
}

void PagedRequests::AddToSum(Moment now, RequestMap::iterator at, const local::RangeOutcome& page) {
  Request& request = at->second;
  for (const local::StoredRow& row : page.rows) {
    const crdt::Cell cell = crdt::CellOf(row.row);
    request.sum = crdt::AddWithinBounds(request.sum, cell.Value());
    request.is_live |= cell.IsLive();
  }
  if (!page.next.empty()) return ReadOn(now, at->first, request);
  if (!request.is_live && !request.has_increased) {
    return End(at, Refused(api::Status::kNotFound, {}));
  }
  End(at, AnswerWith(std::to_string(request.sum)));
}

void PagedRequests::ClearPage(Moment now, RequestMap::iterator at,
                              const local::RangeOutcome& page) {
  Request& request = at->second;
  if (request.sees) request.seen = page.seen;
  request.sees = false;
  std::vector<local::PutOrder> orders;
  for (const local::StoredRow& row : page.rows) {
    Bytes element = row.key.substr(request.start.size());
    const std::optional<crdt::Element> name = crdt::ParseElement(element);
    if (!name) continue;
    const std::vector<crdt::Dot> observed = Observed(row.row, request.seen);
    const crdt::Cell cell = name->IsCell() ? ObservedCell(row.row, request.seen) : crdt::Cell{};
    if (observed.empty() || (name->IsCell() && !cell.IsLive())) continue;
    if (request.last_cleared != name->name) {
      if (HasClearedEnough(request)) {
        request.from = row.key;  // the next page begins here
        break;
      }
      ++request.cleared.removed;
      request.last_cleared = name->name;
    }
    local::PutOrder& order = orders.emplace_back(WriteOf(now, request, std::move(element)));
    if (name->IsCell()) {
      order.cell = crdt::CellWrite{0, cell, true};
    } else {
      order.only = observed;
      order.observed.emplace(row.row);  // this node's own copy may lack what others showed
    }
  }
  if (!orders.empty() && !MayWrite(at)) return;
  request.writing = orders.size();
  for (local::PutOrder& order : orders) {
    steps_.emplace(order.ticket.value, at->first);
    coordinator_.Put(now, std::move(order));
  }
  if (orders.empty()) GoOnClearing(now, at);
}

// A member, field or counter is one thing to its client; a whole set or map comes in pages.
bool PagedRequests::IsOne(const Request& request) {
  return ClearOf(request).kind == api::Kind::kCounter || !request.what.row.element.empty();
}

bool PagedRequests::HasClearedEnough(const Request& request) {
  return !IsOne(request) && request.cleared.removed >= ClearOf(request).limit;
}

const api::Clear& PagedRequests::ClearOf(const Request& request) {
  return std::get<api::Clear>(std::get<api::WriteCommand>(request.what.command));
}

void PagedRequests::GoOnClearing(Moment now, RequestMap::iterator at) {
  Request& request = at->second;
  if (request.refusal) return End(at, *request.refusal);
  if (!request.from.empty() && !HasClearedEnough(request) && now.monotonic < request.stops) {
    // A cell tells its total, not what was added since the first page: of one that is deleted at
    // once, each page covers what is seen when it is read.
    request.sees = IsOne(request);
    return ReadOn(now, at->first, request);
  }
  if (!request.from.empty()) {
    request.cleared.next =
        Encode(ClearPlace{request.from.substr(request.start.size()), std::move(request.seen)});
  }
  End(at, AnswerWith(Encode(request.cleared)));
}

bool PagedRequests::OnWritten(Moment now, const local::Outcome& outcome) {
  const auto step = steps_.extract(outcome.ticket.value);
  if (step.empty()) return false;
  const auto at = requests_.find(step.mapped());
  if (at == requests_.end()) return true;
  Request& request = at->second;
  const bool done = outcome.status == local::OutcomeStatus::kDone;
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
  ReadOn(now, at->first, request);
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
  ended_.push_back({at->first, std::move(answer), at->second.after});
  requests_.erase(at);
}

}  // namespace meridian::node
