// Connects to the first address of a host that answers (Happy Eyeballs, RFC 8305).
//
// Attempts alternate between IPv6 and IPv4. Each starts when the previous one has failed or has
// been silent for 100 ms, and the earlier ones keep running.

#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "io/tcp/tcp.h"

namespace meridian::io {

class Connector {
 public:
  using Connected = std::function<void(const boost::system::error_code&, tcp::socket)>;

  // Both call `connected` once from the loop, unless cancelled. The caller sets the time limit.
  void Start(const asio::any_io_executor& loop, const Endpoint& to, Connected connected);
  void Start(const asio::any_io_executor& loop, const std::vector<tcp::endpoint>& addresses,
             Connected connected);
  // Destroying a connector does not cancel it.
  void Cancel();

 private:
  class Attempts;
  std::weak_ptr<Attempts> attempts_;
};

// Blocks until the socket is connected or the time is up. `loop` must have no other work.
boost::system::error_code ConnectWithin(asio::io_context& loop, const Endpoint& to,
                                        std::chrono::microseconds timeout, tcp::socket& socket);

}  // namespace meridian::io
