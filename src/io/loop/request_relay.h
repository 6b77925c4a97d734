// Carries requests from one event loop to another, and their answers back.
//
// Each side gathers what it has to send until its loop has run all handlers that were ready, so
// both cross in batches and keep their order. Destroy it once neither loop runs.

#pragma once

#include <atomic>
#include <boost/asio/io_context.hpp>
#include <memory>
#include <utility>
#include <vector>

#include "base/byte_budget.h"
#include "io/loop/transport.h"

namespace meridian::io {

using SharedByteBudget = BasicByteBudget<std::atomic<std::size_t>>;

// Relays share this, and refuse requests beyond so many bytes that are on their way.
std::shared_ptr<SharedByteBudget> BudgetForRelays(std::size_t bytes_max);

class RequestRelay {
 public:
  using Answered = std::function<void(Bytes)>;

  // `serve` is called on `target`.
  RequestRelay(boost::asio::io_context& origin, boost::asio::io_context& target,
               std::shared_ptr<SharedByteBudget> budget, ServeExchange serve)
      : origin_(origin), target_(target), budget_(std::move(budget)), serve_(std::move(serve)) {}

  // Call this on `origin`, where it answers too.
  void Submit(std::shared_ptr<api::Exchange> request, Answered answered);

 private:
  struct Request {
    std::shared_ptr<api::Exchange> exchange;
    Answered answered;
    SharedByteBudget::Share share;
  };
  // A handler that is left in the target holds shares of the budget, and outlives this object.
  struct Batch {
    std::shared_ptr<SharedByteBudget> budget;
    std::vector<Request> requests;
  };

  void SendRequests();
  void SendAnswers();

  boost::asio::io_context& origin_;
  boost::asio::io_context& target_;
  const std::shared_ptr<SharedByteBudget> budget_;
  const ServeExchange serve_;
  std::vector<Request> requests_;                    // Only the origin touches these.
  std::vector<std::pair<Answered, Bytes>> answers_;  // Only the target touches these.
};

}  // namespace meridian::io
