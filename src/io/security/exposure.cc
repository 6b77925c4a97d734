#include "io/security/exposure.h"

#include <algorithm>
#include <boost/asio/ip/address.hpp>
#include <boost/asio/ip/network_v4.hpp>
#include <boost/asio/ip/network_v6.hpp>

namespace meridian::io {
namespace {

namespace ip = boost::asio::ip;
using boost::system::error_code;

bool Contains(const std::string& network, const ip::address& address) {
  error_code bad;
  if (address.is_v4()) {
    const ip::network_v4 v4 = ip::make_network_v4(network, bad);
    // Of the ranges that Asio offers none is made for a single host.
    return !bad &&
           ip::network_v4(address.to_v4(), v4.prefix_length()).canonical() == v4.canonical();
  }
  const ip::network_v6 v6 = ip::make_network_v6(network, bad);
  return !bad && ip::network_v6(address.to_v6(), v6.prefix_length()).canonical() == v6.canonical();
}

}  // namespace

bool IsNetwork(const std::string& text) {
  error_code not_v4;
  error_code not_v6;
  ip::make_network_v4(text, not_v4);
  ip::make_network_v6(text, not_v6);
  return !not_v4 || !not_v6;
}

Result<Done> MayListen(const std::string& host, const Exposure& exposure) {
  if (host == "localhost") return Done{};
  error_code bad;
  const ip::address address = ip::make_address(host, bad);
  if (bad) {
    return Fail(
        ErrorCode::kInvalidArgument,
        "cannot listen on '" + host +
            "': it is not an IP address; say in the topology file which one of this machine it "
            "is, as in listen: 10.0.0.7, or listen: 0.0.0.0 for all");
  }
  const bool may = address.is_loopback() || exposure.is_encrypted ||
                   std::ranges::any_of(exposure.trusted, [&](const std::string& network) {
                     return Contains(network, address);
                   });
  if (may) return Done{};
  return Fail(
      ErrorCode::kInvalidArgument,
      "will not listen on '" + host +
          "' in plaintext: give this process credentials (--credentials FILE, made by `meridian "
          "credentials issue`), or, if the network is secure, --trusted-network " +
          host + (address.is_v4() ? "/32" : "/128"));
}

}  // namespace meridian::io
