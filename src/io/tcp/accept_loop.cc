#include "io/tcp/accept_loop.h"

#include <utility>

namespace meridian::io {

namespace {

using boost::system::error_code;

constexpr std::chrono::milliseconds kPauseAfterError{100};

}  // namespace

AcceptLoop::AcceptLoop(asio::io_context& io, Endpoint endpoint, Take take, Exposure exposure)
    : endpoint_(std::move(endpoint)),
      exposure_(std::move(exposure)),
      take_(std::move(take)),
      acceptor_(io),
      pause_(io) {}

Result<Done> AcceptLoop::Start() {
  if (Result<Done> listening = Listen(acceptor_, endpoint_, exposure_); !listening)
    return listening;
  error_code error;
  port_ = acceptor_.local_endpoint(error).port();
  Accept();
  return Done{};
}

void AcceptLoop::Stop() {
  stopped_ = true;
  error_code ignored;
  acceptor_.close(ignored);
  pause_.cancel();
}

// Without a trusted network, a port in plaintext is on loopback.
bool AcceptLoop::IsFromTrustedPeer(const tcp::socket& socket) const {
  if (exposure_.is_encrypted || exposure_.trusted.empty()) return true;
  error_code gone;
  const tcp::endpoint remote = socket.remote_endpoint(gone);
  if (gone) return false;
  const std::string peer = UnmappedHost(remote.address().to_string());
  if (MayConnect(peer, exposure_)) return true;
  if (exposure_.refused) exposure_.refused(ToString(Endpoint{peer, remote.port()}));
  return false;
}

void AcceptLoop::Accept() {
  acceptor_.async_accept(
      [this, self = shared_from_this()](const error_code& error, tcp::socket socket) {
        if (stopped_) return;
        if (!error) {
          if (IsFromTrustedPeer(socket)) take_(std::move(socket));
          if (!stopped_) Accept();
          return;
        }
        pause_.expires_after(kPauseAfterError);
        pause_.async_wait([this, self](const error_code&) {
          if (!stopped_) Accept();
        });
      });
}

}  // namespace meridian::io
