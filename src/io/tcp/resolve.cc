#include "io/tcp/resolve.h"

#include <boost/asio/steady_timer.hpp>
#include <memory>
#include <optional>

#include "io/tcp/connector.h"
#include "io/tcp/name_lookup.h"

namespace meridian::io {
namespace {

using boost::system::error_code;

constexpr std::string_view kTcp = "tcp://";
constexpr std::chrono::seconds kProbeTimeout{5};

std::string TcpEndpointOf(const tcp::endpoint& address) {
  return std::string(kTcp) + JoinHostPort(address.address().to_string(), address.port());
}

// ZeroMQ cannot take over a connection, so this one only finds the address and is closed again.
void ProbeAddresses(asio::io_context& loop, const std::vector<tcp::endpoint>& addresses,
                    std::function<void(Result<std::string>)> done) {
  const auto timer = std::make_shared<asio::steady_timer>(loop, kProbeTimeout);
  const auto chosen = std::make_shared<std::string>();
  Connector connector;
  connector.Start(loop.get_executor(), addresses,
                  [timer, chosen](const error_code&, const tcp::socket& socket) {
                    error_code unconnected;
                    const tcp::endpoint remote = socket.remote_endpoint(unconnected);
                    if (!unconnected) *chosen = TcpEndpointOf(remote);
                    timer->cancel();
                  });
  timer->async_wait([connector, chosen, done = std::move(done)](const error_code&) mutable {
    connector.Cancel();
    if (chosen->empty()) return done(Fail(ErrorCode::kIo, "no address of the host answers"));
    done(*chosen);
  });
}

}  // namespace

Result<HostPort> ParseTcpEndpoint(const std::string& endpoint) {
  const auto address = endpoint.starts_with(kTcp)
                           ? SplitHostPort(ByteView(endpoint).substr(kTcp.size()))
                           : std::nullopt;
  if (address) return *address;
  return Fail(ErrorCode::kInvalidArgument, "'" + endpoint + "' is not tcp://host:port");
}

bool HasAddress(const std::string& endpoint) {
  const auto address = ParseTcpEndpoint(endpoint);
  return address && (address->host == "localhost" || IsAddress(address->host));
}

void ResolveThen(boost::asio::io_context& loop, const std::string& endpoint,
                 std::function<void(Result<std::string> resolved)> done) {
  const auto address = ParseTcpEndpoint(endpoint);
  if (!address) return done(address.failure());
  if (IsAddress(address->host)) return done(endpoint);
  // Where we listen on localhost it is 127.0.0.1.
  if (address->host == "localhost") {
    return done(std::string(kTcp) + JoinHostPort("127.0.0.1", address->port));
  }
  auto choose = [&loop, host = address->host,
                 done = std::move(done)](const NameLookup::Answer& found) {
    if (found.error) return done(Fail(ErrorCode::kIo, host + ": " + found.error.message()));
    if (found.addresses.size() == 1) return done(TcpEndpointOf(found.addresses.front()));
    ProbeAddresses(loop, found.addresses, done);
  };
  NameLookup().Start(loop.get_executor(), {address->host, address->port}, std::move(choose));
}

}  // namespace meridian::io
