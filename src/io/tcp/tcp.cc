#include "io/tcp/tcp.h"

#include <netinet/tcp.h>
#include <unistd.h>

#include <boost/asio/detail/socket_option.hpp>
#include <boost/asio/ip/v6_only.hpp>

#include "base/host_port.h"

namespace meridian::io {

namespace {

using boost::system::error_code;

template <int kName>
using TcpNumber = asio::detail::socket_option::integer<IPPROTO_TCP, kName>;
using ReusePort = asio::detail::socket_option::boolean<SOL_SOCKET, SO_REUSEPORT>;

}  // namespace

std::string ToString(const Endpoint& endpoint) {
  return JoinHostPort(endpoint.host, endpoint.port);
}

asio::ip::address AddressOf(const std::string& host, error_code& error) {
  return asio::ip::make_address(host == "localhost" ? "127.0.0.1" : host, error);
}

bool HasIpv6() {
  const int probe = ::socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (probe >= 0) ::close(probe);
  return probe >= 0;
}

std::string UnmappedHost(const std::string& host) {
  constexpr std::string_view kPrefix = "::ffff:";
  const bool is_mapped = host.starts_with(kPrefix) && host.find('.') != std::string::npos;
  return is_mapped ? host.substr(kPrefix.size()) : host;
}

Result<Done> Listen(tcp::acceptor& acceptor, const Endpoint& endpoint, const Exposure& exposure,
                    PortSharing sharing) {
  if (Result<Done> allowed = MayListen(endpoint.host, exposure); !allowed) return allowed;
  const std::string what = "listen on " + ToString(endpoint) + ": ";
  error_code error;
  const auto address = AddressOf(endpoint.host, error);
  if (error) return Fail(ErrorCode::kInvalidArgument, what + "not an IP address");
  const tcp::endpoint local(address, endpoint.port);
  const auto close = [&] {
    error_code ignored;
    acceptor.close(ignored);
    return Fail(ErrorCode::kIo, what + error.message());
  };
  if (acceptor.open(local.protocol(), error); error) return close();
  if (acceptor.set_option(tcp::acceptor::reuse_address(true), error); error) return close();
  if (address.is_v6()) acceptor.set_option(asio::ip::v6_only(false), error);
  if (!error && sharing == PortSharing::kJoin) acceptor.set_option(ReusePort(true), error);
  if (!error) acceptor.bind(local, error);
  if (!error && sharing == PortSharing::kFirst) acceptor.set_option(ReusePort(true), error);
  if (error) return close();
  if (acceptor.listen(tcp::acceptor::max_listen_connections, error); error) return close();
  return Done{};
}

void TuneForClient(tcp::socket& socket) {
  // Options of a connection that is already lost fail; the next read tells.
  error_code ignored;
  socket.set_option(tcp::no_delay(true), ignored);
  socket.set_option(tcp::socket::keep_alive(true), ignored);
  socket.set_option(TcpNumber<TCP_KEEPIDLE>(4), ignored);
  socket.set_option(TcpNumber<TCP_KEEPINTVL>(2), ignored);
  socket.set_option(TcpNumber<TCP_KEEPCNT>(3), ignored);
}

void Tune(tcp::socket& socket) {
  TuneForClient(socket);
  error_code ignored;
  socket.set_option(TcpNumber<TCP_USER_TIMEOUT>(10'000), ignored);
}

void LimitUnsent(tcp::socket& socket, int bytes) {
  error_code ignored;
  socket.set_option(TcpNumber<TCP_NOTSENT_LOWAT>(bytes), ignored);
}

void Abort(tcp::socket& socket) {
  error_code ignored;
  socket.set_option(tcp::socket::linger(true, 0), ignored);
  socket.close(ignored);
}

}  // namespace meridian::io
