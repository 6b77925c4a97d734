#include "io/zmq/zmq_listener.h"

#include <fcntl.h>
#include <linux/filter.h>
#include <sys/socket.h>

#include <cerrno>
#include <system_error>

namespace meridian::io {

Result<Done> ZmqListener::Bind(zmq::socket_t& socket) {
  const bool is_first = listeners_ == 0;
  // If the kernel cannot steer connections, there must be no second listener.
  if (!is_first) {
    if (Result<Done> steered = SteerToNewest(); !steered) return steered;
  }
  PortSharing sharing = PortSharing::kNone;
  if (exposure_.is_encrypted) sharing = is_first ? PortSharing::kFirst : PortSharing::kJoin;
  tcp::acceptor acceptor(loop_);
  if (Result<Done> open = Listen(acceptor, endpoint_, exposure_, sharing); !open) return open;
  try {
    acceptor.native_non_blocking(true);
    ::fcntl(acceptor.native_handle(), F_SETFD, FD_CLOEXEC);
    if (!exposure_.is_encrypted) GuardPlaintext(socket);
    socket.set(zmq::sockopt::use_fd, acceptor.native_handle());
    socket.bind("tcp://" + ToString(endpoint_));
    newest_ = acceptor.release();
  } catch (const std::exception& error) {
    return Fail(ErrorCode::kIo, "listen on " + ToString(endpoint_) + ": " + error.what());
  }
  ++listeners_;
  return is_first ? Result<Done>(Done{}) : SteerToNewest();
}

void ZmqListener::GuardPlaintext(zmq::socket_t& socket) const {
  // Without a domain, ZeroMQ takes any bytes for ZMTP 1.0, a web page's HTTP request included.
  socket.set(zmq::sockopt::zap_domain, "plaintext");
  if (exposure_.trusted.empty()) return;
  // ZeroMQ reads a filter in the family that this option names.
  socket.set(zmq::sockopt::ipv6, endpoint_.host.find(':') != std::string::npos);
  for (const std::string& network : AcceptedNetworks(endpoint_.host, exposure_))
    socket.set(zmq::sockopt::array_option<ZMQ_TCP_ACCEPT_FILTER>(), network);
}

// The program returns an index into the port's listeners, in the order of their listen calls.
Result<Done> ZmqListener::SteerToNewest() const {
  sock_filter choose{BPF_RET | BPF_K, 0, 0, listeners_ - 1};
  const sock_fprog program{1, &choose};
  if (::setsockopt(newest_, SOL_SOCKET, SO_ATTACH_REUSEPORT_CBPF, &program, sizeof program) == 0) {
    return Done{};
  }
  const std::string cause = std::generic_category().message(errno);
  return Fail(ErrorCode::kIo, "cannot steer connections to " + ToString(endpoint_) + ": " + cause);
}

}  // namespace meridian::io
