#include "node/requests/write_condition.h"

#include <algorithm>
#include <string>

#include "api/entity_tags.h"
#include "api/request_rules.h"
#include "crdt/sole_value.h"

namespace meridian::node {
namespace {

constexpr const char* kNoUsableTag = "If-Match lists no strong ETag or context of this key";

// Whether the row is just as the client had read it. After a write that left siblings a context
// names the client's own version apart, because what its actor wrote before it may not have been
// read. A row that knows less than the client was deleted and then collected, most likely.
bool IsAsRead(const crdt::ContextToken& read, const crdt::Row& row) {
  if (const auto sole = NamedSoleValue(read); sole && sole == SoleValueOf(row)) return true;
  const auto knows = [&](const crdt::Dot& dot) {
    return read.context.Covers(dot) || read.own == dot;
  };
  return row.context.Covers(read.context) && (!read.own || row.context.Covers(*read.own)) &&
         std::ranges::all_of(row.context.entries(), knows) &&
         std::ranges::all_of(row.versions, knows, &crdt::Version::dot);
}

api::ClientAnswer TooFewUp(const local::BatchOutcome& outcome) {
  return Refused(
      api::Status::kUnavailable,
      std::to_string(outcome.reached) + " of the key's replicas are up, and this needs " +
          std::to_string(outcome.needed) + "; nothing was written: try again when they are back");
}

}  // namespace

bool HasEntityTags(const api::WriteIf& write) {
  return !api::IsBareContext(write.context);
}

std::vector<ExpectedVersion> OpenEntityTags(ByteView list, const crdt::RowKey& row,
                                            const Signer& signer) {
  std::vector<ExpectedVersion> expected;
  const auto tags = api::ParseEntityTags(list);
  if (!tags) return expected;
  for (const api::EntityTag& tag : *tags) {
    if (tag.is_weak) continue;
    Result<crdt::ContextToken> token = crdt::OpenToken(tag.context(), row, signer);
    if (token) expected.push_back({Bytes(tag.context()), std::move(*token), tag.has_digest()});
  }
  return expected;
}

ConditionalWrite::ConditionalWrite(types::KeyView view, Bytes element, api::WriteIf write,
                                   std::optional<crdt::ContextToken> read,
                                   std::vector<ExpectedVersion> expected)
    : view_(std::move(view)),
      element_(std::move(element)),
      write_(std::move(write)),
      expected_(std::move(expected)) {
  if (read) expected_.push_back({write_.context, std::move(*read)});
}

types::KeyView ConditionalWrite::ViewWith(const crdt::Row& life) const {
  types::KeyView view = view_;
  view.SetHeader(crdt::Kind::kMap, life);
  return view;
}

bool ConditionalWrite::IsMet(const crdt::Row& row, bool is_present,
                             std::uint64_t sum_digest) const {
  switch (write_.condition) {
    case api::Condition::kAlways: return true;
    case api::Condition::kAbsent: return !is_present;
    case api::Condition::kPresent: return is_present;
    case api::Condition::kUnchanged:
      return std::ranges::any_of(expected_, [&](const ExpectedVersion& one) {
        return (is_present || !one.needs_value) && IsAsRead(one.token, row) &&
               one.token.sum_digest == sum_digest;
      });
  }
  return false;
}

local::BatchDecision ConditionalWrite::Decide(const crdt::Row& stored, const crdt::Row& life,
                                              std::optional<ByteView> sum) const {
  types::KeyView view = ViewWith(life);
  const crdt::Kind kind = crdt::KindOf(element_);
  const bool is_present = view.Add(element_, stored) || sum;
  api::ClientAnswer before;
  if (sum && write_.returns_before) before.values = {Bytes(*sum)};
  if (!IsMet(view.WithoutHidden(kind, stored), is_present, sum ? crdt::DigestOfSum(*sum) : 0))
    return {false, {}, std::move(before)};
  if (!write_.value && !is_present) return {true, {}};
  local::BatchWrite write{0, write_.value,
                          types::DeadlineAfter(view.now_ms(), write_.expires_in_ms)};
  const crdt::Stamp floor = view.HeaderOf(kind).Latest();
  if (EpochMilliseconds(floor.wall()) > view.now_ms()) {
    write.stamp = {std::max(floor, stored.MaxStamp()).packed + 1};
  }
  return {true, {std::move(write)}, std::move(before)};
}

api::ClientAnswer FailureOf(const local::BatchOutcome& outcome) {
  using local::BatchStatus;
  api::ClientAnswer answer;
  switch (outcome.status) {
    case BatchStatus::kDone:
    case BatchStatus::kNotMet: break;
    case BatchStatus::kTimedOut:
      answer = Refused(api::Status::kTimeout,
                       outcome.maybe ? "too few replicas answered in time; it may have been "
                                       "written, or be written yet: read the key"
                                     : "too few replicas answered in time; nothing was written: "
                                       "try again");
      break;
    case BatchStatus::kNotReady:
      answer = Refused(api::Status::kUnavailable,
                       "no replica of the key can act as its sequencer right now; try again");
      break;
    case BatchStatus::kTooFewUp: answer = TooFewUp(outcome); break;
    case BatchStatus::kAnswerLost:
      answer = Refused(api::Status::kTimeout,
                       "it has run on a replica that fell silent before it answered; read the key");
      break;
    case BatchStatus::kOverloaded:
      answer =
          Refused(api::Status::kOverloaded,
                  "too many ordered requests in flight here, or waiting for the disk; try again "
                  "later");
      break;
  }
  answer.maybe = outcome.maybe;
  return answer;
}

api::ClientAnswer ConditionalWrite::AnswerTo(const local::BatchOutcome& outcome,
                                             const Signer& signer) const {
  using local::BatchStatus;
  api::ClientAnswer answer = FailureOf(outcome);
  if (outcome.status == BatchStatus::kNotMet) {
    if (outcome.result.status != api::Status::kOk) return outcome.result;
    answer = Refused(api::Status::kPreconditionFailed,
                     write_.condition == api::Condition::kAbsent    ? "there is a value already"
                     : write_.condition == api::Condition::kPresent ? "there is no value"
                     : expected_.empty()                            ? kNoUsableTag
                                         : "it has changed since; read it again");
  }
  const bool is_judged =
      outcome.status == BatchStatus::kDone || outcome.status == BatchStatus::kNotMet;
  if (is_judged && write_.returns_before) {
    MERIDIAN_CHECK(outcome.before.size() >= (element_.empty() ? 1U : 2U));
    const types::KeyView view = outcome.before.size() > 1 ? ViewWith(outcome.before[1]) : view_;
    answer.values = types::ReadRegister(view, element_, outcome.before.front()).values;
    if (!outcome.result.values.empty()) answer.values = outcome.result.values;
  }
  const bool shows_context = outcome.status == BatchStatus::kDone ||
                             (outcome.status == BatchStatus::kNotMet && write_.returns_before);
  if (!shows_context) return answer;
  MERIDIAN_CHECK(outcome.after.size() >= (element_.empty() ? 1U : 2U));
  crdt::ContextToken token = outcome.after.front();
  if (outcome.status == BatchStatus::kNotMet && !outcome.result.values.empty())
    token.sum_digest = crdt::DigestOfSum(outcome.result.values.front());
  if (!token.context.empty() || token.sum_digest != 0)
    answer.context = crdt::SealToken(token, outcome.keys.front(), signer);
  return answer;
}

}  // namespace meridian::node
