#include "io/tcp/resolve.h"

#include <boost/asio/ip/tcp.hpp>
#include <memory>
#include <optional>

#include "base/host_port.h"

namespace meridian::io {
namespace {

using boost::asio::ip::tcp;
using boost::system::error_code;

constexpr std::string_view kTcp = "tcp://";

std::optional<HostPort> AddressIn(const std::string& endpoint) {
  return endpoint.starts_with(kTcp) ? SplitHostPort(ByteView(endpoint).substr(kTcp.size()))
                                    : std::nullopt;
}

}  // namespace

bool HasAddress(const std::string& endpoint) {
  const auto address = AddressIn(endpoint);
  return address && (address->host == "localhost" || IsAddress(address->host));
}

void ResolveThen(boost::asio::io_context& loop, const std::string& endpoint,
                 std::function<void(Result<std::string> resolved)> done) {
  const auto address = AddressIn(endpoint);
  if (!address) {
    return done(Fail(ErrorCode::kInvalidArgument, "'" + endpoint + "' is not tcp://host:port"));
  }
  if (IsAddress(address->host)) return done(endpoint);
  // Where we listen on localhost it is 127.0.0.1.
  if (address->host == "localhost") {
    return done(std::string(kTcp) + JoinHostPort("127.0.0.1", address->port));
  }
  const auto resolver = std::make_shared<tcp::resolver>(loop);
  resolver->async_resolve(
      address->host, std::to_string(address->port), tcp::resolver::numeric_service,
      [resolver, host = address->host, done = std::move(done)](const error_code& error,
                                                               tcp::resolver::results_type found) {
        if (error) return done(Fail(ErrorCode::kIo, host + ": " + error.message()));
        const tcp::endpoint first = found.begin()->endpoint();
        done(std::string(kTcp) + JoinHostPort(first.address().to_string(), first.port()));
      });
}

}  // namespace meridian::io
