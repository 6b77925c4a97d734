#include "node/requests/outcome_answer.h"

#include "api/request_rules.h"
#include "base/overloaded.h"
#include "crdt/element.h"
#include "crdt/kind_traits.h"
#include "node/status/conflicts_json.h"

namespace meridian::node {
namespace {

// The row of a member or field has already lost what expired with its collection.
types::RegisterValue RegisterIn(WallTime now, const local::Outcome& outcome,
                                const topology::Topology& topology) {
  const topology::Namespace* const space = topology.FindNamespace(outcome.key.space);
  const topology::Policy policy = space == nullptr ? topology::Policy::kSiblings : space->policy;
  return types::ReadRegister({policy, EpochMilliseconds(now)}, outcome.key.element, outcome.row);
}

// Only registers and fields can be written with a context.
bool HasContext(const crdt::RowKey& key) {
  if (key.element.empty()) return true;
  const std::optional<crdt::Element> element = crdt::ParseElement(key.element);
  return element && crdt::HasContexts(element->kind) && !element->IsCell();
}

std::string Reached(const topology::Topology& topology, const local::Outcome& outcome) {
  std::string names;
  for (const RegionId region : outcome.missing) {
    names += (names.empty() ? "" : ", ") + topology.FindRegion(region)->name;
  }
  if (!names.empty()) names = "; no quorum of " + names + " answered in time";
  if (names.empty() && outcome.reached >= outcome.needed)
    return "not all replicas that it needs answered in time";
  return std::to_string(outcome.reached) + " of " + std::to_string(outcome.needed) +
         " replicas answered in time" + names;
}

api::ClientAnswer Success(WallTime now, const local::Outcome& outcome, Shown shown,
                          const topology::Topology& topology, const Signer& signer) {
  api::ClientAnswer answer;
  switch (shown) {
    case Shown::kNothing: break;
    case Shown::kNewEnd:
      answer.values = RegisterIn(now, outcome, topology).values;
      if (answer.values.empty()) answer.status = api::Status::kNotFound;
      if (outcome.dot == crdt::Dot{}) answer.values.clear();
      break;
    case Shown::kConflicts:
      answer.values = {ConflictsJson(topology, outcome.key, outcome.row)};
      break;
    case Shown::kValues: answer = AnswerOfRead(RegisterIn(now, outcome, topology)); break;
  }
  const bool has_token = !outcome.token.context.empty() || outcome.token.own;
  if (has_token && HasContext(outcome.key)) {
    answer.context = crdt::SealToken(outcome.token, outcome.key, signer);
  }
  return answer;
}

api::ClientAnswer NothingObserved(const local::Outcome& outcome, Shown shown) {
  const bool gives_end = shown == Shown::kNewEnd;
  return Refused(
      api::Status::kUnavailable,
      std::to_string(outcome.reached) + " replicas of the key could be read, and " +
          (gives_end ? "changing its TTL"
                     : "a delete without a context, or a write that keeps the TTL,") +
          " needs " + std::to_string(outcome.needed) +
          (gives_end ? "; nothing was changed: try again"
                     : "; nothing was deleted or written: try again, or delete with the context of "
                       "a read"));
}

api::ClientAnswer TooFewUp(const local::Outcome& outcome) {
  return Refused(
      api::Status::kUnavailable,
      std::to_string(outcome.reached) + " of " + std::to_string(outcome.asked) +
          (outcome.sloppy ? " nodes can serve this key" : " replicas are up") + ", and " +
          std::to_string(outcome.needed) + " are needed; " +
          (outcome.sloppy ? "try again when more are back, or use a weaker consistency"
                          : "use a weaker consistency, or allow fallback nodes (sloppy)"));
}

api::ClientAnswer IdTooOld() {
  return Refused(api::Status::kGone,
                 "the generation of this id has expired, and this attempt did not count; an "
                 "earlier one may have. Begin new ids with the generation of this answer");
}

}  // namespace

api::ClientAnswer AnswerOfRead(types::RegisterValue read) {
  api::ClientAnswer answer{.values = std::move(read.values), .expires_in_ms = read.ttl_ms};
  answer.written_ms = EpochMilliseconds(read.written.wall());
  if (answer.values.empty()) answer.status = api::Status::kNotFound;
  if (answer.values.size() > 1) answer.status = api::Status::kSiblings;
  return answer;
}

Shown ShownTo(const api::KeyCommand& command) {
  return Visit(Overloaded{
                   [](const api::Get&) { return Shown::kValues; },
                   [](const api::GetConflicts&) { return Shown::kConflicts; },
                   [](const api::List&) { return Shown::kValues; },
                   [](const api::GetCounter&) { return Shown::kValues; },
                   [](const api::Put&) { return Shown::kNothing; },
                   [](const api::Delete&) { return Shown::kNothing; },
                   [](const api::Increment&) { return Shown::kNothing; },
                   [](const api::Clear&) { return Shown::kNothing; },
                   [](const api::WriteIf&) { return Shown::kNothing; },
                   [](const api::Expire&) { return Shown::kNewEnd; },
                   [](const api::Transact&) { return Shown::kNothing; },
               },
               command);
}

api::ClientAnswer AnswerOf(WallTime now, const local::Outcome& outcome, Shown shown,
                           const topology::Topology& topology, const Signer& signer) {
  using local::OutcomeStatus;
  switch (outcome.status) {
    case OutcomeStatus::kDone: break;
    case OutcomeStatus::kTimedOut: {
      api::ClientAnswer answer = Refused(
          api::Status::kTimeout, Reached(topology, outcome) +
                                     (Writes(shown) ? "; the write may surface later"
                                                    : "; try again, or use a weaker consistency"));
      answer.maybe = Writes(shown);
      return answer;
    }
    case OutcomeStatus::kTooManySiblings:
      return Refused(api::Status::kConflict,
                     "the key has too many concurrent values, or too large ones; read it and "
                     "write one back with the context you get");
    case OutcomeStatus::kNotReady:
      return Refused(api::Status::kUnavailable, "this node is starting; try another or try again");
    case OutcomeStatus::kTooFewUp: return TooFewUp(outcome);
    case OutcomeStatus::kHintsFull: {
      api::ClientAnswer answer =
          Refused(api::Status::kUnavailable,
                  "too few replicas are up, and the fallback nodes have reached their hint limit; "
                  "try again when replicas are back");
      answer.maybe = outcome.dot != crdt::Dot{};
      return answer;
    }
    case OutcomeStatus::kNotEverywhere: {
      api::ClientAnswer answer = Refused(api::Status::kTimeout,
                                         "this region holds the write and will replicate it, but "
                                         "not every other region has confirmed it in time");
      answer.maybe = true;
      return answer;
    }
    case OutcomeStatus::kNothingObserved: return NothingObserved(outcome, shown);
    case OutcomeStatus::kOwnWriteMissing:
      return Refused(api::Status::kUnavailable,
                     "the write that the context names has not arrived here yet; nothing was "
                     "deleted: try again, or read the key and delete with the context you get");
    case OutcomeStatus::kIdTooOld: return IdTooOld();
    case OutcomeStatus::kFoldUnknown:
      return Refused(api::Status::kUnavailable,
                     "only a replica that holds all of the counter can do this, and none is "
                     "available here; nothing was written: try again");
    case OutcomeStatus::kVoteOpen:
      return Refused(api::Status::kTimeout,
                     "too few replicas answered in time to decide a write to this key; try again");
    case OutcomeStatus::kOverloaded:
      return Refused(api::Status::kOverloaded,
                     "too many requests in flight here, or waiting for the disk; try again later");
  }
  return Success(now, outcome, shown, topology, signer);
}

}  // namespace meridian::node
