#include "node/moves/move_client.h"

#include <algorithm>
#include <utility>

#include "api/exchange.h"
#include "api/home_program.h"
#include "api/request_rules.h"
#include "base/check.h"

namespace meridian::node {
namespace {

api::ClientAnswer AnswerOfOwnRequest(const api::Exchange& exchange, ByteView body) {
  if (body.empty()) return exchange.answer;
  Result<api::ClientAnswer> answer = api::DecodeAnswer(body);
  if (answer) return *std::move(answer);
  return {.status = api::Status::kUnavailable, .message = "the answer is damaged", .maybe = true};
}

}  // namespace

void MoveClient::Reset() {
  copier_.reset();
  asked_.clear();
  answers_.clear();
  owed_.reset();
  has_unknown_write_ = false;
}

api::KeyCopier& MoveClient::Copier(Moment now) {
  if (copier_) return *copier_;
  const topology::Topology& topology = ring_.topology();
  api::KeyCopier::Terms terms{
      {}, topology.partition_bits, api::LimitsIn(ring_, options_.memory_bytes)};
  spaces_.clear();
  for (const auto& [number, routing] : ring_.routing().databases()) {
    for (const auto& [id, name] : routing->names) {
      const topology::Namespace& space = *topology.FindNamespace(id);
      spaces_.push_back(id);
      terms.spaces.push_back({name, space.placement.value, topology.HomeOf(space) != nullptr});
    }
  }
  copier_ = options_.make_copier(now, std::move(terms));
  return *copier_;
}

std::size_t MoveClient::PlaceOf(NamespaceId space) const {
  const auto found = std::ranges::find(spaces_, space);
  MERIDIAN_CHECK(found != spaces_.end());
  return static_cast<std::size_t>(found - spaces_.begin());
}

void MoveClient::List(Moment now, NamespaceId space, std::uint64_t cursor) {
  api::KeyCopier& copier = Copier(now);
  copier.List(now, PlaceOf(space), cursor);
  SendRequests(now);
}

void MoveClient::Copy(Moment now, NamespaceId from, NamespaceId to, std::vector<Bytes> keys) {
  api::KeyCopier& copier = Copier(now);
  copier.Copy(now, PlaceOf(from), PlaceOf(to), std::move(keys));
  SendRequests(now);
}

void MoveClient::Erase(Moment now, NamespaceId space, std::vector<Bytes> keys) {
  api::KeyCopier& copier = Copier(now);
  copier.Erase(now, PlaceOf(space), std::move(keys));
  SendRequests(now);
}

void MoveClient::ListOwed(Moment now, NamespaceId space, std::uint64_t cursor) {
  const api::Program task{.task = api::HomeTask::kListOwed, .cursor = cursor};
  api::KeyCommand step =
      api::WriteCommand(api::HomeStepOf(ring_.topology().FindNamespace(space)->name, task, false));
  Send(now, {.request = {.exchange = api::ExchangeOf(std::move(step))}, .lists_owed = true});
}

std::optional<MoveClient::Outcome> MoveClient::TakeOutcome() {
  if (owed_ || !copier_) return std::exchange(owed_, std::nullopt);
  return copier_->TakeOutcome();
}

void MoveClient::SendRequests(Moment now) {
  for (api::KeyCopier::Request& request : copier_->TakeRequests()) Send(now, {std::move(request)});
}

// Its writes share no request with those of clients, which must not get its rights.
void MoveClient::Send(Moment now, Asked asked) {
  const std::shared_ptr<api::Exchange> exchange = asked.request.exchange;
  if (auto* const on_key = std::get_if<api::KeyCommand>(&exchange->command)) {
    api::OnKeyOf(*on_key).options.move_term = ring_.topology().key_move.value().term;
    asked.writes = api::CanChangeData(*on_key);
    auto* const step = std::get_if<api::Transact>(std::get_if<api::WriteCommand>(on_key));
    if (step != nullptr) step->is_shareable = false;
  }
  auto* const list =
      std::get_if<api::ListKeys>(std::get_if<api::ManyKeysCommand>(&exchange->command));
  if (list != nullptr) list->shows_copies = true;
  const RequestTag tag{++last_tag_};
  asked_.emplace(tag, std::move(asked));
  serve_(now, tag, exchange);
}

void MoveClient::TakeAnswers(std::vector<Answer>& answers) {
  if (last_tag_ == kFirstOwnTag) return;
  for (Answer& answer : answers) {
    if (asked_.contains(answer.tag)) answers_.push_back(std::move(answer));
  }
  std::erase_if(answers, [this](const Answer& answer) {
    return answer.tag.value > kFirstOwnTag && answer.tag.value <= last_tag_;
  });
}

void MoveClient::Deliver(Moment now, const Answer& answer) {
  const auto found = asked_.extract(answer.tag);
  if (found.empty()) return;
  const Asked& asked = found.mapped();
  if (asked.writes || asked.lists_owed) {
    const api::ClientAnswer read = AnswerOfOwnRequest(*asked.request.exchange, answer.body);
    has_unknown_write_ = has_unknown_write_ || (asked.writes && read.maybe);
    if (asked.lists_owed) {
      std::optional<api::HomeResult> result = api::HomeResultIn(read);
      owed_ = result && !result->numbers.empty()
                  ? Outcome{.keys = std::move(result->names), .cursor = result->numbers[0]}
                  : Outcome{.error = "the home does not list its pops: " + read.message};
      return;
    }
  }
  copier_->OnAnswer(now, asked.request, answer.body);
}

void MoveClient::Tick(Moment now) {
  for (Answer& answer : std::exchange(answers_, {}))
    answer.after <= turn_.durable() ? Deliver(now, answer) : answers_.push_back(std::move(answer));
  if (!copier_) return;
  copier_->Tick(now);
  SendRequests(now);
}

Instant MoveClient::NextDeadline() const {
  const auto is_due = [this](const Answer& answer) { return answer.after <= turn_.durable(); };
  if (std::ranges::any_of(answers_, is_due)) return {};
  return copier_ ? copier_->NextDeadline() : kNever;
}

}  // namespace meridian::node
