#include "io/loop/connection_loops.h"

#include <pthread.h>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <utility>

#include "api/exchange.h"

namespace meridian::io {
namespace {

namespace asio = boost::asio;

// Requests up to this size are bounded by the servers, which limit their number.
constexpr std::size_t kSmallQueuedRequest = 4096;

}  // namespace

// Each side gathers what it has to send until its loop has run all handlers that were ready.
class ConnectionLoops::Relay {
 public:
  using Answered = std::function<void(Bytes)>;

  Relay(asio::io_context& home, asio::io_context& loop, std::shared_ptr<SharedByteBudget> budget,
        ServeExchange serve)
      : home_(home), loop_(loop), budget_(std::move(budget)), serve_(std::move(serve)) {}

  void Submit(std::shared_ptr<api::Exchange> request, Answered answered) {
    SharedByteBudget::Share share = budget_->Take(request->command_bytes);
    if (!share) {
      return answered(api::EncodeAnswer(
          {.status = api::Status::kOverloaded, .message = "too many requests; try again later"}));
    }
    if (requests_.empty()) asio::post(loop_, [this] { SendRequests(); });
    requests_.push_back({std::move(request), std::move(answered), std::move(share)});
  }

 private:
  struct Request {
    std::shared_ptr<api::Exchange> exchange;
    Answered answered;
    SharedByteBudget::Share share;
  };
  struct Batch {
    std::shared_ptr<SharedByteBudget> budget;
    std::vector<Request> requests;
  };

  void SendRequests() {
    asio::post(home_, [this, batch = Batch{budget_, std::exchange(requests_, {})}]() mutable {
      for (Request& request : batch.requests) {
        serve_(std::move(request.exchange),
               [this, answered = std::move(request.answered)](Bytes answer) mutable {
                 if (answers_.empty()) asio::post(home_, [this] { SendAnswers(); });
                 answers_.emplace_back(std::move(answered), std::move(answer));
               });
      }
    });
  }
  void SendAnswers() {
    asio::post(loop_, [answers = std::exchange(answers_, {})]() mutable {
      for (auto& [answered, answer] : answers) answered(std::move(answer));
    });
  }

  asio::io_context& home_;
  asio::io_context& loop_;
  const std::shared_ptr<SharedByteBudget> budget_;
  const ServeExchange serve_;
  std::vector<Request> requests_;                    // Only the connection loop touches these.
  std::vector<std::pair<Answered, Bytes>> answers_;  // Only the home loop touches these.
};

ConnectionLoops::ConnectionLoops(asio::io_context& home, unsigned threads,
                                 std::size_t queued_bytes_max)
    : home_(home),
      queued_bytes_(std::make_shared<SharedByteBudget>(queued_bytes_max, kSmallQueuedRequest)) {
  for (unsigned i = 0; i < threads; ++i) loops_.push_back(std::make_unique<asio::io_context>(1));
}

ConnectionLoops::~ConnectionLoops() {
  Stop();
}

ServeExchange ConnectionLoops::ServeFrom(std::size_t index, ServeExchange serve) {
  if (loops_.empty()) return serve;
  relays_.push_back(std::make_unique<Relay>(home_, at(index), queued_bytes_, std::move(serve)));
  return [relay = relays_.back().get()](std::shared_ptr<api::Exchange> request,
                                        Relay::Answered answered) {
    relay->Submit(std::move(request), std::move(answered));
  };
}

void ConnectionLoops::Start() {
  for (const auto& loop : loops_) {
    threads_.emplace_back([loop = loop.get()] {
      pthread_setname_np(pthread_self(), "connections");
      const auto work = asio::make_work_guard(*loop);
      loop->run();
    });
  }
}

void ConnectionLoops::Stop() {
  for (const auto& loop : loops_) loop->stop();
  for (std::thread& thread : threads_) thread.join();
  threads_.clear();
}

}  // namespace meridian::io
