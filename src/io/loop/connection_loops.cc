#include "io/loop/connection_loops.h"

#include <pthread.h>

#include <boost/asio/executor_work_guard.hpp>
#include <utility>

#include "io/loop/block_cache.h"

namespace meridian::io {

namespace asio = boost::asio;

ConnectionLoops::ConnectionLoops(asio::io_context& home, unsigned threads,
                                 std::size_t queued_bytes_max)
    : home_(home), queued_bytes_(BudgetForRelays(queued_bytes_max)) {
  for (unsigned i = 0; i < threads; ++i) loops_.push_back(std::make_unique<asio::io_context>(1));
}

ConnectionLoops::~ConnectionLoops() {
  Stop();
}

ServeExchange ConnectionLoops::ServeFrom(std::size_t index, ServeExchange serve) {
  if (loops_.empty()) return serve;
  relays_.push_back(
      std::make_unique<RequestRelay>(at(index), home_, queued_bytes_, std::move(serve)));
  ServeExchange to_home = [relay = relays_.back().get()](std::shared_ptr<api::Exchange> request,
                                                         RequestRelay::Answered answered) {
    relay->Submit(std::move(request), std::move(answered));
  };
  return routing_ ? routing_(at(index), std::move(to_home)) : std::move(to_home);
}

void ConnectionLoops::Start() {
  for (const auto& loop : loops_) {
    threads_.emplace_back([loop = loop.get()] {
      pthread_setname_np(pthread_self(), "connections");
      const auto work = asio::make_work_guard(*loop);
      BlockCache cache;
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
