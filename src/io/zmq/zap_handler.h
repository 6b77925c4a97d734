// Decides who may connect to the encrypted ZeroMQ sockets of this process (ZAP, RFC 27).
//
//     auto handler = ZapHandler::Open(loop, context, [&](const ZapRequest& asks) { ... });
//
// It has to be there before any socket binds: without one ZeroMQ lets everybody in. What it calls a
// peer comes with each of its messages, as ZmqSocket::UserOf. One a context; belongs to the thread
// of the io_context, and goes after the sockets that it guards.

#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <zmq.hpp>

#include "base/result.h"

namespace meridian::io {

// Each message has the public key of its sender under this name. A peer cannot override it.
inline constexpr const char* kPeerKeyProperty = "Peer-Key";

struct ZapRequest {
  std::string domain;   // of the socket that it wants to connect to
  std::string address;  // where it is
  std::string key;      // its public key, Z85
};

class ZapHandler {
 public:
  // What the peer is to be called; nothing: it is refused.
  using Identify = std::function<std::optional<std::string>(const ZapRequest& request)>;

  // kIo when the context has one already, or is out of sockets.
  static Result<std::unique_ptr<ZapHandler>> Open(boost::asio::io_context& loop,
                                                  zmq::context_t& context, Identify identify);
  ~ZapHandler();
  ZapHandler(const ZapHandler&) = delete;
  ZapHandler& operator=(const ZapHandler&) = delete;

 private:
  ZapHandler(boost::asio::io_context& loop, zmq::socket_t requests, int descriptor,
             Identify identify);
  void Wait();
  void Drain();

  zmq::socket_t requests_;
  boost::asio::posix::stream_descriptor descriptor_;
  const Identify identify_;
  std::shared_ptr<ZapHandler*> self_;
};

}  // namespace meridian::io
