// Connects a DEALER to a server whose address and CURVE key are not known for certain.
//
// During a credential rotation a server has one of two keys. A socket is opened for each, and the
// first to finish its handshake is kept, so a wrong guess costs no time. ZeroMQ keeps retrying the
// chosen address until the dial is destroyed.

#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "io/zmq/zmq_socket.h"

namespace meridian::io {

class ZmqDial {
 public:
  // It is called once from the loop, and may destroy the dial. The socket is writable, or null if
  // the endpoint leads nowhere.
  using Connected = std::function<void(std::unique_ptr<ZmqSocket> socket)>;

  // Without `server_keys` the connection is plaintext. Fails with kIo if sockets cannot be opened.
  static Result<std::shared_ptr<ZmqDial>> Start(asio::io_context& loop, zmq::context_t& context,
                                                const std::string& endpoint,
                                                ZmqSocket::Options options, const CurveKeys& own,
                                                const std::vector<std::string>& server_keys,
                                                Connected connected);

  // The time that it took to choose an address does not count.
  bool HasTriedFor(std::chrono::seconds time) const {
    return since_ && std::chrono::steady_clock::now() - *since_ > time;
  }

 private:
  void Connect(const Result<std::string>& address);
  void Poll();
  void Finish(std::unique_ptr<ZmqSocket> socket);

  std::vector<std::unique_ptr<ZmqSocket>> sockets_;
  Connected connected_;
  std::optional<std::chrono::steady_clock::time_point> since_;
};

}  // namespace meridian::io
