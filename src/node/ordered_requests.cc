#include "node/ordered_requests.h"

#include <utility>
#include <vector>

#include "api/home_backup.h"
#include "api/request_rules.h"
#include "local/coordinator/increments_beside.h"
#include "node/home_backups/row_journals.h"
#include "node/homes/home_order.h"
#include "node/homes/home_service.h"
#include "node/standbys/home_logs.h"
#include "node/transactions/transaction.h"

namespace meridian::node {
namespace {

local::BatchOrder::Decide DecisionOnRows(ConditionalWrite write, std::vector<crdt::RowKey> keys) {
  return [write = std::move(write), keys = std::move(keys)](Moment, local::LocalRows& copy, bool) {
    local::RangeDecision decided{keys};
    std::vector<crdt::Row>& rows = decided.before;
    for (const crdt::RowKey& key : keys) rows.push_back(copy.Find(key));
    decided.decision = rows.size() > 1 ? write.Decide(rows[0], rows[1]) : write.Decide(rows[0]);
    return decided;
  };
}

}  // namespace

std::optional<api::ClientAnswer> OrderedRequests::Start(Moment now, std::uint64_t id,
                                                        KeyRequest& request, Instant begin_by,
                                                        Instant deadline,
                                                        local::OrderTerms&& terms) {
  auto* const transact = std::get_if<api::Transact>(&std::get<api::WriteCommand>(request.command));
  if (transact != nullptr && !options_.interpreter) {
    return Refused(api::Status::kBadRequest, "this node runs no transactions");
  }
  if (auto refusal = homes_.logs().ObjectionTo(request.partition)) return refusal;
  local::BatchOrder order =
      transact != nullptr ? OrderOfStep(now, *transact, request) : OrderOfWrite(now, id, request);
  order.ticket = {id};
  order.timeout = deadline - now.monotonic;
  order.begin_by = begin_by;
  order.terms = std::move(terms);
  ordering_.Run(now, std::move(order));
  return std::nullopt;
}

local::BatchOrder OrderedRequests::OrderOfStep(Moment now, api::Transact& step,
                                               const KeyRequest& request) {
  if (step.ticket.empty()) {
    const auto run = [this, &request](Moment at, local::LocalRows& rows, bool has_waited) {
      return RunStep(at, request, options_, rows, has_waited);
    };
    return {.place = request.place(), .decide = run, .may_write = step.writes};
  }
  const crdt::RowKey& key = request.row;
  step.key = key.key;
  const bool reads_backup = api::IsHomeBackupStep(step) && !step.writes;
  return OrderOfHomeStep(
      step, *ring_.topology().FindNamespace(key.space), ring_, options_,
      {homes_.logs().MemberFor(now, key.placement),
       reads_backup ? homes_.journals().Open(now.monotonic, key.placement) : nullptr,
       homes_.awaited(), homes_.watched(), homes_.changes(), request.shortage, now.monotonic});
}

local::BatchOrder OrderedRequests::OrderOfWrite(Moment now, std::uint64_t id,
                                                const KeyRequest& request) {
  const auto& write = std::get<api::WriteIf>(std::get<api::WriteCommand>(request.command));
  const topology::Namespace& space = *ring_.topology().FindNamespace(request.row.space);
  const bool is_of_whole =
      !write.options.keeps_halves_apart && local::JoinsIncrements(ring_, space.id);
  std::vector<ExpectedVersion> expected;
  if (HasEntityTags(write)) expected = OpenEntityTags(write.context, request.row, signer_);
  const ConditionalWrite conditional({space.policy, EpochMilliseconds(now.wall)},
                                     request.row.element, write, request.read, std::move(expected));
  conditional_.emplace(id, conditional);
  std::vector<crdt::RowKey> keys = {request.row};
  if (!request.row.element.empty())
    keys.push_back(request.row.With(crdt::LifeElement(crdt::KindOf(request.row.element))));
  local::BatchOrder order{.place = request.place(), .judged_rows = keys.size()};
  order.decide =
      is_of_whole ? DecisionWithIncrements(conditional, std::move(keys), ring_, ordering_.minter())
                  : DecisionOnRows(conditional, std::move(keys));
  return order;
}

void OrderedRequests::End(local::BatchOutcome& outcome) {
  const auto conditional = conditional_.find(outcome.ticket.value);
  if (conditional == conditional_.end()) return AnswerTransaction(outcome);
  outcome.result = conditional->second.AnswerTo(outcome, signer_);
  conditional_.erase(conditional);
}

}  // namespace meridian::node
