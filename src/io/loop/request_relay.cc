#include "io/loop/request_relay.h"

#include <boost/asio/post.hpp>

#include "api/exchange.h"

namespace meridian::io {

std::shared_ptr<SharedByteBudget> BudgetForRelays(std::size_t bytes_max) {
  // Requests up to this size are bounded by the servers, which limit their number.
  static constexpr std::size_t kSmallQueuedRequest = 4096;
  return std::make_shared<SharedByteBudget>(bytes_max, kSmallQueuedRequest);
}

void RequestRelay::Submit(std::shared_ptr<api::Exchange> request, Answered answered) {
  SharedByteBudget::Share share = budget_->Take(request->command_bytes);
  if (!share) {
    return answered(api::EncodeAnswer(
        {.status = api::Status::kOverloaded, .message = "too many requests; try again later"}));
  }
  if (requests_.empty()) boost::asio::post(origin_, [this] { SendRequests(); });
  requests_.push_back({std::move(request), std::move(answered), std::move(share)});
}

void RequestRelay::SendRequests() {
  boost::asio::post(
      target_, [this, batch = Batch{budget_, std::exchange(requests_, {})}]() mutable {
        for (Request& request : batch.requests) {
          serve_(std::move(request.exchange),
                 [this, answered = std::move(request.answered)](Bytes answer) mutable {
                   if (answers_.empty()) boost::asio::post(target_, [this] { SendAnswers(); });
                   answers_.emplace_back(std::move(answered), std::move(answer));
                 });
        }
      });
}

void RequestRelay::SendAnswers() {
  boost::asio::post(origin_, [answers = std::exchange(answers_, {})]() mutable {
    for (auto& [answered, answer] : answers) answered(std::move(answer));
  });
}

}  // namespace meridian::io
