// Bounds the unauthenticated connections of a ZeroMQ port in number, time and bytes.
//
// ZeroMQ accepts every connection, buffers whole messages, and has no call to close one. The guard
// learns each descriptor from the socket's monitor, reads the kernel's byte counts every 20 ms, and
// shuts down what exceeds a limit. It has no work while all connections are authenticated.
//
// It belongs to the loop's thread, and is destroyed before the socket.

#pragma once

#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "io/tcp/borrowed_socket.h"
#include "io/zmq/zmq_monitor.h"
#include "io/zmq/zmq_socket.h"

namespace meridian::io {

struct UnauthenticatedLimits {
  std::size_t connections = 512;
  std::chrono::milliseconds time{10'000};
  std::uint64_t bytes = std::uint64_t{32} << 20;  // All of them together may exchange so many.
};

class ConnectionGuard {
 public:
  using Refused = std::function<void(const std::string& who, const std::string& why)>;

  // Call this before the router binds to `endpoint`. `drain` reads the messages that are waiting.
  static Result<std::unique_ptr<ConnectionGuard>> Open(asio::io_context& loop,
                                                       zmq::context_t& context, ZmqSocket& router,
                                                       const std::string& endpoint,
                                                       UnauthenticatedLimits limits,
                                                       std::function<void()> drain,
                                                       Refused refused);

  // These act on the connection that the last part of a message came from.
  void Authenticate(zmq::message_t& part);
  void CountReply(zmq::message_t& part, std::size_t bytes);
  void Disconnect(zmq::message_t& part, const std::string& why);

 private:
  struct Connection {
    BorrowedSocket socket;
    std::uint64_t number = 0;
    std::chrono::steady_clock::time_point deadline;
    std::uint64_t received = 0;
    std::uint64_t replied = 0;
  };
  using Connections = std::map<int, Connection>;  // The keys are descriptors.

  explicit ConnectionGuard(asio::io_context& loop) : timer_(loop) {}
  Connections::iterator Find(zmq::message_t& part);
  void OnAccepted(int descriptor);
  void ScheduleSweep();
  void Sweep();
  void EnforceBytes();
  void Close(Connections::iterator connection, const std::string& why);

  std::uint16_t port_ = 0;
  UnauthenticatedLimits limits_;
  std::function<void()> drain_;
  Refused refused_;
  Connections unauthenticated_;
  std::uint64_t accepted_ = 0;
  asio::steady_timer timer_;
  bool is_sweep_due_ = false;
  std::unique_ptr<ZmqMonitor> monitor_;
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace meridian::io
