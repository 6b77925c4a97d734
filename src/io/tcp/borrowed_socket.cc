#include "io/tcp/borrowed_socket.h"

#include <fcntl.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>

#include "io/tcp/tcp.h"

namespace meridian::io {
namespace {

// The kernel never reuses a cookie. Returns 0 for anything but an open socket.
std::uint64_t SocketCookie(int descriptor) {
  std::uint64_t cookie = 0;
  socklen_t size = sizeof cookie;
  return ::getsockopt(descriptor, SOL_SOCKET, SO_COOKIE, &cookie, &size) == 0 ? cookie : 0;
}

// The start of the kernel's tcp_info. The C library's lacks tcpi_bytes_received, and
// <linux/tcp.h> cannot be included beside it.
struct TcpInfoPrefix {
  std::array<std::uint8_t, 128> earlier_fields;
  std::uint64_t bytes_received;
};

}  // namespace

std::optional<BorrowedSocket> BorrowedSocket::Of(int descriptor, std::uint16_t port) {
  BorrowedSocket socket;
  socket.descriptor_ = descriptor;
  socket.cookie_ = SocketCookie(descriptor);
  tcp::endpoint local;
  tcp::endpoint remote;
  auto local_size = static_cast<socklen_t>(local.capacity());
  auto remote_size = local_size;
  if (socket.cookie_ == 0 || ::getsockname(descriptor, local.data(), &local_size) != 0 ||
      local.port() != port || ::getpeername(descriptor, remote.data(), &remote_size) != 0) {
    return std::nullopt;
  }
  socket.host_ = UnmappedHost(remote.address().to_string());
  return socket;
}

std::optional<std::uint64_t> BorrowedSocket::BytesReceived() const {
  TcpInfoPrefix info{};
  socklen_t size = sizeof info;
  if (::getsockopt(descriptor_, IPPROTO_TCP, TCP_INFO, &info, &size) != 0 ||
      SocketCookie(descriptor_) != cookie_) {
    return std::nullopt;
  }
  return info.bytes_received;
}

void BorrowedSocket::Shutdown() const {
  if (SocketCookie(descriptor_) != cookie_) return;
  // A duplicate cannot change its meaning between the check and the shutdown. A process that is
  // out of descriptors does without, because it needs the connection closed all the more.
  const int duplicate = ::fcntl(descriptor_, F_DUPFD_CLOEXEC, 0);
  const int held = duplicate < 0 ? descriptor_ : duplicate;
  if (SocketCookie(held) == cookie_) ::shutdown(held, SHUT_RDWR);
  if (duplicate >= 0) ::close(duplicate);
}

}  // namespace meridian::io
