#include "node/requests/row_requests.h"

#include <algorithm>
#include <utility>

#include "api/request_rules.h"
#include "base/overloaded.h"
#include "types/key_view.h"

namespace meridian::node {

bool RowRequests::Suits(const api::KeyCommand& command) {
  return Visit(Overloaded{
                   [](const api::Get&) { return true; },
                   [](const api::GetConflicts&) { return true; },
                   [](const api::Put&) { return true; },
                   [](const api::Delete&) { return true; },
                   [](const api::Expire& expire) { return expire.kind == api::Kind::kRegister; },
                   [](const api::List&) { return false; },
                   [](const api::GetCounter&) { return false; },
                   [](const api::Increment&) { return false; },
                   [](const api::Clear&) { return false; },
                   [](const api::WriteIf&) { return false; },
                   [](const api::Transact&) { return false; },
               },
               command);
}

void RowRequests::Start(Moment now, std::uint64_t id, KeyRequest request, Terms terms) {
  if (!std::holds_alternative<api::WriteCommand>(request.command)) {
    return Read(now, id, std::move(request), std::move(terms));
  }
  PendingWrite write{id, std::move(request), std::move(terms)};
  if (!write.terms.lacks.empty()) return ReadBeforeWrite(now, std::move(write));
  Write(now, std::move(write), std::nullopt);
}

void RowRequests::Read(Moment now, std::uint64_t id, KeyRequest request, Terms terms) {
  const api::RequestOptions& options = request.options();
  const local::GetOrder order{{id},
                              std::move(request.row),
                              api::ReplicasAsked(options, request.list->primaries),
                              terms.deadline - now.monotonic,
                              options.level == api::Level::kEachQuorum,
                              options.sloppy,
                              std::move(terms.lacks),
                              options.level == api::Level::kGlobalQuorum};
  if (!order.key.element.empty()) element_reads_.emplace(id, ElementRead{order, terms.deadline});
  coordinator_.Get(now, order);
}

bool RowRequests::Complete(Moment now, local::Outcome& outcome) {
  const auto at = element_reads_.find(outcome.ticket.value);
  if (at == element_reads_.end()) return true;
  ElementRead& read = at->second;
  const bool is_done = outcome.status == local::OutcomeStatus::kDone;
  if (is_done && !read.row && ReadLife(now, read, outcome)) return false;
  if (is_done && read.row) {
    const crdt::Kind kind = crdt::KindOf(read.row->key.element);
    types::KeyView view({}, EpochMilliseconds(now.wall));
    view.SetHeader(kind, outcome.row);
    read.row->after = std::max(read.row->after, outcome.after);
    outcome = *std::move(read.row);
    outcome.row = view.WithoutHidden(kind, std::move(outcome.row));
    // Whoever answers has no header, and must not judge these versions by what they carry.
    for (crdt::Version& version : outcome.row.versions) version.lineage = {};
  }
  element_reads_.erase(at);
  return true;
}

bool RowRequests::ReadLife(Moment now, ElementRead& read, local::Outcome& outcome) {
  if (outcome.row.versions.empty()) return false;
  if (!coordinator_.MayRun(outcome.key)) {
    outcome.status = local::OutcomeStatus::kNotReady;
    return false;
  }
  read.order.key.element = crdt::LifeElement(crdt::KindOf(outcome.key.element));
  read.order.timeout =
      std::max<Duration>(read.deadline - now.monotonic, std::chrono::milliseconds(1));
  read.row = std::move(outcome);
  coordinator_.Get(now, read.order);
  return true;
}

// The write must replace, and come after, what the session has written elsewhere.
void RowRequests::ReadBeforeWrite(Moment now, PendingWrite write) {
  const local::GetOrder order{{tickets_.Next()},
                              write.request.row,
                              write.request.list->primaries / 2 + 1,
                              write.terms.deadline - now.monotonic,
                              false,
                              false,
                              write.terms.lacks};
  writes_.emplace(order.ticket.value, std::move(write));
  coordinator_.Get(now, order);
}

std::optional<std::uint64_t> RowRequests::WriteAfterRead(Moment now, local::Outcome read) {
  PendingWrite write = std::move(writes_.extract(read.ticket.value).mapped());
  if (read.status != local::OutcomeStatus::kDone || !coordinator_.MayRun(read.key) ||
      now.monotonic >= write.terms.deadline) {
    return write.id;
  }
  write.request.list = ring_.ListOf(write.request.partition);
  Write(now, std::move(write), std::move(read.row));
  return std::nullopt;
}

void RowRequests::Write(Moment now, PendingWrite write, std::optional<crdt::Row> observed) {
  KeyRequest& request = write.request;
  const api::RequestOptions& options = request.options();
  local::PutOrder order{{write.id},
                        std::move(request.row),
                        std::nullopt,
                        std::move(request.read),
                        api::ReplicasAsked(options, request.list->primaries),
                        write.terms.deadline - now.monotonic,
                        options.sloppy,
                        options.level == api::Level::kEachQuorum,
                        write.terms.begin_by};
  const std::uint64_t now_ms = EpochMilliseconds(now.wall);
  auto& command = std::get<api::WriteCommand>(request.command);
  if (auto* const put = std::get_if<api::Put>(&command)) {
    order.value = std::move(put->value);
    order.expires_ms = types::DeadlineAfter(now_ms, put->expires_in_ms);
    if (put->keeps_end) order.edit = local::KeptEnd{};
  } else if (const auto* const expire = std::get_if<api::Expire>(&command)) {
    order.edit = crdt::NewEnd{types::DeadlineAfter(now_ms, expire->expires_in_ms), expire->rule};
  }
  if (observed) order.observed.emplace(*std::move(observed));
  coordinator_.Put(now, std::move(order));
}

}  // namespace meridian::node
