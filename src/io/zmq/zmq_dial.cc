#include "io/zmq/zmq_dial.h"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <utility>

#include "io/tcp/resolve.h"

namespace meridian::io {

Result<std::shared_ptr<ZmqDial>> ZmqDial::Start(asio::io_context& loop, zmq::context_t& context,
                                                const std::string& endpoint,
                                                ZmqSocket::Options options, const CurveKeys& own,
                                                const std::vector<std::string>& server_keys,
                                                Connected connected) {
  auto dial = std::make_shared<ZmqDial>();
  dial->connected_ = std::move(connected);
  // The owner replaces a socket's wake handler, so it must not be called from inside that handler.
  const auto poll_soon = [&loop, weak = std::weak_ptr(dial)] {
    asio::post(loop, [weak] {
      if (const auto alive = weak.lock()) alive->Poll();
    });
  };
  for (std::size_t i = 0; i < std::max<std::size_t>(server_keys.size(), 1); ++i) {
    if (!server_keys.empty()) options.curve = CurveOptions{own, server_keys[i], {}};
    auto socket = ZmqSocket::Open(loop, context, options);
    if (!socket) return socket.failure();
    (*socket)->OnWake(poll_soon);
    dial->sockets_.push_back(std::move(*socket));
  }
  ResolveThen(loop, endpoint,
              [weak = std::weak_ptr(dial), poll_soon](const Result<std::string>& address) {
                if (const auto alive = weak.lock()) alive->Connect(address);
                poll_soon();
              });
  return dial;
}

void ZmqDial::Connect(const Result<std::string>& address) {
  since_ = std::chrono::steady_clock::now();
  std::erase_if(sockets_, [&](const auto& each) { return !address || !each->Connect(*address); });
}

void ZmqDial::Poll() {
  if (!connected_) return;
  if (sockets_.empty()) return Finish(nullptr);
  for (std::unique_ptr<ZmqSocket>& socket : sockets_) {
    if (socket->Writable()) return Finish(std::move(socket));
    socket->Wait();
  }
}

void ZmqDial::Finish(std::unique_ptr<ZmqSocket> socket) {
  sockets_.clear();
  std::exchange(connected_, nullptr)(std::move(socket));
}

}  // namespace meridian::io
