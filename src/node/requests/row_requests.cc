#include "node/requests/row_requests.h"

#include <algorithm>
#include <utility>

#include "api/request_rules.h"
#include "base/overloaded.h"
#include "local/coordinator/increments_beside.h"
#include "types/key_view.h"
#include "types/string.h"

namespace meridian::node {
namespace {

// A write goes on without an answer about increments after this part of its time.
constexpr int kPartOfTimeForALook = 4;

api::ClientAnswer RingHasChanged() {
  return Refused(api::Status::kUnavailable, "the ring has changed meanwhile; try again");
}

// An ordered step is acknowledged by a majority of one region, or of most regions.
bool ExceedsOrderedStep(const api::RequestOptions& options, std::size_t primaries) {
  return options.level == api::Level::kEachQuorum ||
         api::ReplicasAsked(options, primaries) > primaries / 2 + 1;
}

local::IncrementsWanted IncrementsWantedBy(const KeyRequest& write) {
  const bool ends_ttl = api::WriteIn<api::Delete>(write.command) != nullptr &&
                        !ExceedsOrderedStep(write.options(), write.list->primaries);
  return ends_ttl ? local::IncrementsWanted::kForDelete : local::IncrementsWanted::kAlways;
}

}  // namespace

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

bool RowRequests::IsOfWhole(const KeyRequest& request) const {
  const api::KeyCommand& command = request.command;
  const auto* const put = api::WriteIn<api::Put>(command);
  const bool reads_or_replaces =
      std::get_if<api::Get>(std::get_if<api::ReadCommand>(&command)) != nullptr ||
      (put != nullptr && !put->keeps_end) || api::WriteIn<api::Delete>(command) != nullptr;
  const Bytes& element = request.row.element;
  return reads_or_replaces && (element.empty() || crdt::HasValues(crdt::KindOf(element))) &&
         !request.options().keeps_halves_apart && local::JoinsIncrements(ring_, request.row.space);
}

void RowRequests::Start(Moment now, std::uint64_t id, KeyRequest request, Terms terms) {
  if (!std::holds_alternative<api::WriteCommand>(request.command)) {
    return Read(now, id, std::move(request), std::move(terms));
  }
  PendingWrite write{id, std::move(request), std::move(terms)};
  if (!write.terms.lacks.empty()) return ReadBeforeWrite(now, std::move(write));
  if (IsOfWhole(write.request)) return LookForIncrements(now, std::move(write));
  Write(now, std::move(write), std::nullopt);
}

// A text hides any increments that this copy lacks. A number or a delete would show them, so those
// ask as many replicas as they are written to, up to a majority.
void RowRequests::LookForIncrements(Moment now, PendingWrite write) {
  const KeyRequest& request = write.request;
  const auto* const put = api::WriteIn<api::Put>(request.command);
  const std::size_t majority = request.list->primaries / 2 + 1;
  std::size_t replicas =
      std::min(majority, api::ReplicasAsked(request.options(), request.list->primaries));
  if (put != nullptr && !types::AmountIn(put->value)) replicas = 1;
  if (put == nullptr && !request.read) replicas = majority;  // Such a delete reads them anyway.
  if (replicas == 1) {
    local::Replica& replica = coordinator_.replica();
    const bool has_copy = request.list->IsPrimary({ring_.self().number});
    bool may_hold = false;
    ReadGate gate;
    const bool counts_ttl = IncrementsWantedBy(request) == local::IncrementsWanted::kForDelete;
    const auto look = [&] {
      may_hold = local::MayHoldIncrements(replica, request.row, counts_ttl);
    };
    if (!has_copy || gate.Try(replica.turn(), look)) {
      return may_hold ? HandOnWrite(now, std::move(write))
                      : Write(now, std::move(write), std::nullopt);
    }
    replica.turn().prefetches().Cancel(gate.id());
  }
  local::GetOrder order{{tickets_.Next()},
                        request.row,
                        replicas,
                        (write.terms.deadline - now.monotonic) / kPartOfTimeForALook};
  order.sloppy = false;
  order.increments = IncrementsWantedBy(request);
  writes_.emplace(order.ticket.value, std::move(write));
  coordinator_.Get(now, std::move(order));
}

// A sloppy write does not fail for want of replicas to ask.
void RowRequests::WriteAfterLook(Moment now, PendingWrite write, local::Outcome look) {
  if (!coordinator_.MayRun(look.key)) return handed_on_.push_back({write.id, RingHasChanged()});
  if (now.monotonic >= std::min(write.terms.deadline, write.terms.begin_by)) {
    return handed_on_.push_back(
        {write.id, Refused(api::Status::kTimeout,
                           "the key could not be read in time; nothing was written: try again")});
  }
  write.request.list = ring_.ListOf(write.request.partition);
  if (look.may_have_increments) return HandOnWrite(now, std::move(write));
  const bool has_observed = look.status == local::OutcomeStatus::kDone && !write.request.read &&
                            api::WriteIn<api::Delete>(write.request.command) != nullptr;
  Write(now, std::move(write), has_observed ? std::optional(std::move(look.row)) : std::nullopt);
}

// Under `lww`, a context does not change what a write replaces.
void RowRequests::HandOnWrite(Moment now, PendingWrite write) {
  const std::size_t primaries = write.request.list->primaries;
  api::KeyCommand command = CommandOf(std::move(write.request));
  api::WriteIf ordered{std::move(api::OnKeyOf(command)), api::Condition::kAlways};
  api::RequestOptions& options = ordered.options;
  if (ExceedsOrderedStep(options, primaries)) {
    return handed_on_.push_back(
        {write.id, Refused(api::Status::kBadRequest,
                           "this number was incremented, so it is replaced in one ordered step; "
                           "write it at local_quorum or global_quorum")});
  }
  if (options.level != api::Level::kGlobalQuorum) options.level = api::Level::kLocalQuorum;
  options.replicas = 0;
  options.timeout_ms = static_cast<std::uint32_t>(
      std::max<std::int64_t>(Milliseconds(write.terms.deadline - now.monotonic), 1));
  if (auto* const put = std::get_if<api::Put>(&std::get<api::WriteCommand>(command))) {
    ordered.value = std::move(put->value);
    ordered.expires_in_ms = put->expires_in_ms;
  }
  handed_on_.push_back({write.id, api::KeyCommand(api::WriteCommand(std::move(ordered)))});
}

void RowRequests::HandOnGet(local::Outcome outcome, api::RequestOptions options) {
  const std::uint64_t id = outcome.ticket.value;
  if (!coordinator_.MayRun(outcome.key)) return handed_on_.push_back({id, RingHasChanged()});
  const crdt::PartitionKey partition =
      ring_.PartitionOfToken(outcome.key.placement, outcome.key.token());
  api::Get get{
      {ring_.topology().FindNamespace(outcome.key.space)->name, {}, std::move(options), {}}};
  KeyRequest request{api::ReadCommand(std::move(get)), std::move(outcome.key), partition,
                     ring_.ListOf(partition), std::nullopt};
  request.found = std::move(outcome.row);
  handed_on_.push_back({id, std::move(request)});
}

void RowRequests::Read(Moment now, std::uint64_t id, KeyRequest request, Terms terms) {
  const api::RequestOptions& options = request.options();
  const bool is_of_whole = IsOfWhole(request);
  if (is_of_whole) whole_reads_.emplace(id, options);
  local::GetOrder order{{id},
                        std::move(request.row),
                        api::ReplicasAsked(options, request.list->primaries),
                        terms.deadline - now.monotonic,
                        options.level == api::Level::kEachQuorum,
                        options.sloppy,
                        std::move(terms.lacks),
                        options.level == api::Level::kGlobalQuorum};
  if (!order.key.element.empty()) element_reads_.emplace(id, ElementRead{order, terms.deadline});
  if (is_of_whole) order.increments = local::IncrementsWanted::kBesideNumber;
  coordinator_.Get(now, order);
}

bool RowRequests::Complete(Moment now, local::Outcome& outcome) {
  if (auto whole = whole_reads_.extract(outcome.ticket.value);
      whole && outcome.status == local::OutcomeStatus::kDone && outcome.may_have_increments &&
      local::IsOpenToIncrements(outcome.key.element, outcome.row, EpochMilliseconds(now.wall))) {
    element_reads_.erase(outcome.ticket.value);
    HandOnGet(std::move(outcome), std::move(whole.mapped()));
    return false;
  }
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
  local::GetOrder order{{tickets_.Next()},
                        write.request.row,
                        write.request.list->primaries / 2 + 1,
                        write.terms.deadline - now.monotonic,
                        false,
                        false,
                        write.terms.lacks};
  if (IsOfWhole(write.request)) order.increments = IncrementsWantedBy(write.request);
  writes_.emplace(order.ticket.value, std::move(write));
  coordinator_.Get(now, order);
}

std::optional<std::uint64_t> RowRequests::WriteAfterRead(Moment now, local::Outcome read) {
  PendingWrite write = std::move(writes_.extract(read.ticket.value).mapped());
  if (write.terms.lacks.empty()) {
    WriteAfterLook(now, std::move(write), std::move(read));
    return std::nullopt;
  }
  if (read.status != local::OutcomeStatus::kDone || !coordinator_.MayRun(read.key) ||
      now.monotonic >= write.terms.deadline) {
    return write.id;
  }
  write.request.list = ring_.ListOf(write.request.partition);
  read.may_have_increments ? HandOnWrite(now, std::move(write))
                           : Write(now, std::move(write), std::move(read.row));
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
