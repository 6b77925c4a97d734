#include "redis/request_groups.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace meridian::redis {
namespace {

// This bounds a group's programs, and again the room for its answers.
constexpr std::size_t kGroupBytesMax = std::size_t{2} << 20;
constexpr std::size_t kUsualGroupSteps = 256;
constexpr std::size_t kGroupedStepBytesMax = kGroupBytesMax / 16;

const api::Transact* GroupableStepIn(const api::Exchange& exchange) {
  const auto* const on_key = std::get_if<api::KeyCommand>(&exchange.command);
  const auto* const step = on_key == nullptr ? nullptr : api::WriteIn<api::Transact>(*on_key);
  const bool suits =
      step != nullptr && step->home_use == api::HomeUse::kNone && step->room != 0 &&
      std::max<std::size_t>(step->room, exchange.command_bytes) <= kGroupedStepBytesMax;
  return suits ? step : nullptr;
}

std::shared_ptr<api::Exchange> ExchangeOfAll(const std::vector<Conversation::Request>& requests) {
  if (requests.size() == 1) return requests[0].exchange;
  auto whole = std::make_shared<api::Exchange>();
  whole->parts.reserve(requests.size());
  for (const Conversation::Request& request : requests) {
    whole->command_bytes += request.exchange->command_bytes;
    whole->parts.push_back(request.exchange);
  }
  return whole;
}

}  // namespace

std::vector<RequestGroup> GroupRequests(std::vector<Conversation::Request> requests) {
  std::vector<RequestGroup> groups;
  std::optional<std::size_t> open;
  std::size_t bytes = 0;
  for (Conversation::Request& request : requests) {
    const api::Transact* const step = GroupableStepIn(*request.exchange);
    if (step == nullptr) {
      groups.emplace_back().requests.push_back(std::move(request));
      continue;
    }
    if (!open || bytes >= kGroupBytesMax) {
      open = groups.size();
      bytes = 0;
      groups.emplace_back().requests.reserve(std::min(requests.size(), kUsualGroupSteps));
    }
    bytes += std::max<std::size_t>(step->room, request.exchange->command_bytes);
    groups[*open].requests.push_back(std::move(request));
  }
  for (RequestGroup& group : groups) group.exchange = ExchangeOfAll(group.requests);
  return groups;
}

void AnswerGroup(Conversation& conversation, Moment now, const RequestGroup& group, ByteView body) {
  for (const Conversation::Request& request : group.requests) {
    conversation.OnAnswer(now, request.call, request.place,
                          body.empty() ? ByteView(request.exchange->body) : body,
                          &request != &group.requests.back());
  }
}

}  // namespace meridian::redis
