// The part of PagedRequests that deletes a member, a field, a counter or a whole collection.

#include "api/request_rules.h"
#include "crdt/types/counter.h"
#include "node/requests/outcome_answer.h"
#include "node/requests/paged_requests.h"

namespace meridian::node {
namespace {

// Where a deletion goes on, and what it may remove.
struct ClearPlace {
  Bytes from;
  crdt::SeenVector seen;
  std::uint64_t began_ms = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(from, seen, began_ms);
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

}  // namespace

std::optional<api::ClientAnswer> PagedRequests::Prepare(Request& request, const api::Clear& clear) {
  Limit(request, clear.kind == api::Kind::kCounter
                     ? RowsOfCounter(request)
                     : types::RowsOf(clear.kind, request.what.row.element));
  // A field's value lies before its cells, and so do the value and the header of a counter.
  const std::uint32_t first_rows = first_cells_ + (clear.kind == api::Kind::kCounter ? 3 : 1);
  request.rows_max = std::min(IsOne(request) ? first_rows : kRowsAtOnce, clear.limit);
  request.clears = request.sees = true;
  request.kind = clear.kind;
  if (clear.after.empty()) return std::nullopt;
  Result<ClearPlace> place = Decode<ClearPlace>(clear.after);
  if (!place)
    return Refused(api::Status::kBadRequest,
                   "invalid cursor in 'after': pass 'next' from the previous response");
  Limit(request, {place->from, crdt::EndOf(clear.kind)});
  request.seen = std::move(place->seen);
  request.began_ms = place->began_ms;
  request.sees = false;
  return std::nullopt;
}

std::optional<local::PutOrder> PagedRequests::DeleteOf(Moment now, Request& request,
                                                       const crdt::Element& name,
                                                       const local::StoredRow& row) const {
  const ByteView element = crdt::ElementOf(row.key);
  if (name.IsCell() && request.view.contents().empty()) return std::nullopt;
  if (element.empty() && !ShowsNumber(row.row, request.view.now_ms())) return std::nullopt;
  local::PutOrder order = WriteOf(now, request, Bytes(element));
  if (name.owner == crdt::kFoldOwner) {
    const crdt::Fold fold = crdt::FoldOf(row.row);
    if (Observed(row.row, request.seen).empty() && fold.last_ms >= request.began_ms)
      return std::nullopt;
    order.edit =
        local::CellEdit{.write = {0, {}, true}, .in_fold = types::DeleteInFold(fold, name.owner)};
  } else if (name.IsCell()) {
    const crdt::Cell observed = ObservedCell(row.row, request.seen);
    if (!observed.IsLive()) return std::nullopt;
    order.edit = local::CellEdit{{0, observed, true}};
  } else {
    order.only = Observed(row.row, request.seen);  // also what has ended, for that may be put off
    if (order.only.empty()) return std::nullopt;
    order.observed.emplace(row.row);  // this node's own copy may lack what others showed
  }
  return order;
}

// If the page ends amid the many cells of a counter, the rest of them may have been deleted before.
void PagedRequests::PlanNextDeletion(Request& request, const local::RangeOutcome& page) const {
  request.rows_max = std::min(kRowsAtOnce, ClearOf(request).limit);
  Bytes counter = CounterAtEndOf(request, page);
  if (EndsInManyCells(page, counter)) request.counter = std::move(counter);
  if (!request.from.starts_with(request.counter)) request.counter.clear();
}

void PagedRequests::ClearPage(Moment now, RequestMap::iterator at,
                              const local::RangeOutcome& page) {
  Request& request = at->second;
  if (request.sees) request.seen = page.seen;
  request.sees = false;
  std::vector<local::PutOrder> orders;
  for (const local::StoredRow& row : page.rows) {
    const std::optional<crdt::Element> name = crdt::ParseElement(crdt::ElementOf(row.key));
    const bool shows = request.view.Add(crdt::ElementOf(row.key), row.row);
    std::optional<local::PutOrder> order = name ? DeleteOf(now, request, *name, row) : std::nullopt;
    if (!order) continue;
    request.has_deleted = true;
    if (request.last_cleared != name->name && shows) {
      if (HasClearedEnough(request)) {
        request.from = row.key;  // the next page begins here
        break;
      }
      ++request.cleared.removed;
      request.last_cleared = name->name;
    }
    orders.push_back(*std::move(order));
  }
  PlanNextDeletion(request, page);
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
    request.cleared.next = Encode(ClearPlace{request.from.substr(request.start.size()),
                                             std::move(request.seen), request.began_ms});
  }
  // What is added from now on begins without an end, unless that was given since.
  const bool is_whole = types::IsWhole(request.kind, request.what.row.element);
  const types::WriteRules rules = RulesOf(request);
  const types::Extent extent{.holds_any = request.has_deleted || !ClearOf(request).after.empty(),
                             .latest = request.written};
  if (is_whole && request.from.empty() && rules.NeedsMark(extent)) {
    return WriteHeader(now, at, {extent, true}, false, AnswerWith(Encode(request.cleared)));
  }
  End(at, AnswerWith(Encode(request.cleared)));
}

}  // namespace meridian::node
