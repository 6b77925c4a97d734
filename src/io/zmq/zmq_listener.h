// Gives a ZeroMQ socket its TCP port, and changes its CURVE key without closing a connection.
//
// A ZeroMQ listener keeps the key that it was bound with, and unbinding it closes all that it has
// accepted. So a new key gets another listener on the same port (SO_REUSEPORT), and the kernel is
// told to give it every new connection. The earlier listeners stay open and idle.

#pragma once

#include <cstdint>
#include <utility>
#include <zmq.hpp>

#include "io/tcp/tcp.h"

namespace meridian::io {

class ZmqListener {
 public:
  ZmqListener(asio::any_io_executor loop, Endpoint endpoint, Exposure exposure)
      : loop_(std::move(loop)), endpoint_(std::move(endpoint)), exposure_(std::move(exposure)) {}

  // New connections get the options that the socket has now. Every call takes the same socket.
  Result<Done> Bind(zmq::socket_t& socket);

 private:
  void GuardPlaintext(zmq::socket_t& socket) const;
  Result<Done> SteerToNewest() const;

  const asio::any_io_executor loop_;
  const Endpoint endpoint_;
  const Exposure exposure_;
  std::uint32_t listeners_ = 0;
  int newest_ = -1;  // ZeroMQ owns this descriptor.
};

}  // namespace meridian::io
