// Keeps a socket open for a while after another has replaced it, so that the messages and replies
// in flight on it still arrive.

#pragma once

#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <memory>
#include <utility>

#include "io/zmq/zmq_socket.h"

namespace meridian::io {

class RetiredSocket {
 public:
  // Closes the socket that was kept before, if any.
  void Keep(asio::io_context& loop, std::unique_ptr<ZmqSocket> socket) {
    kept_ = std::make_shared<Kept>(Kept{std::move(socket), asio::steady_timer(loop, kGrace)});
    kept_->timer.async_wait([weak = std::weak_ptr(kept_)](const boost::system::error_code&) {
      if (const auto kept = weak.lock()) kept->socket.reset();
    });
  }
  // Returns null if none is open.
  ZmqSocket* get() const { return kept_ ? kept_->socket.get() : nullptr; }

 private:
  static constexpr std::chrono::seconds kGrace{60};

  struct Kept {
    std::unique_ptr<ZmqSocket> socket;
    asio::steady_timer timer;
  };
  std::shared_ptr<Kept> kept_;
};

}  // namespace meridian::io
