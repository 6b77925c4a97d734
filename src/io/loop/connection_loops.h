// The event loops that serve clients' connections, each on a thread of its own.
//
//     connection loop   sockets, TLS, parsing ──requests──▶ home loop: the deciding thread
//                                             ◀──answers───
//
// Requests and answers cross in batches, and keep their order. With no threads, the home loop is
// the only connection loop and nothing crosses.
//
// Set the servers up, then Start. Stop before they are destroyed, and destroy this after them.

#pragma once

#include <boost/asio/io_context.hpp>
#include <memory>
#include <thread>
#include <vector>

#include "io/loop/request_relay.h"

namespace meridian::io {

class ConnectionLoops {
 public:
  // Returns what a connection loop calls instead of `to_home`, which may send requests elsewhere.
  using Routing =
      std::function<ServeExchange(boost::asio::io_context& loop, ServeExchange to_home)>;

  // Requests that are on their way to the home loop are refused beyond `queued_bytes_max`.
  ConnectionLoops(boost::asio::io_context& home, unsigned threads,
                  std::size_t queued_bytes_max = std::size_t{64} << 20);
  ~ConnectionLoops();
  ConnectionLoops(const ConnectionLoops&) = delete;
  ConnectionLoops& operator=(const ConnectionLoops&) = delete;

  boost::asio::io_context& home() const { return home_; }
  std::size_t size() const { return loops_.empty() ? 1 : loops_.size(); }
  boost::asio::io_context& at(std::size_t index) const {
    return loops_.empty() ? home_ : *loops_[index];
  }

  // Returns what loop `index` calls to have `serve` called on the home loop. It answers on loop
  // `index`.
  ServeExchange ServeFrom(std::size_t index, ServeExchange serve);

  // Call this before ServeFrom.
  void RouteBy(Routing routing) { routing_ = std::move(routing); }

  void Start();
  // Returns once no handler runs on any of the threads.
  void Stop();

 private:
  boost::asio::io_context& home_;
  const std::shared_ptr<SharedByteBudget> queued_bytes_;
  std::vector<std::unique_ptr<boost::asio::io_context>> loops_;
  std::vector<std::unique_ptr<RequestRelay>> relays_;
  Routing routing_;
  std::vector<std::thread> threads_;
};

}  // namespace meridian::io
