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

bool IsIpv6Text(const std::string& text) {
  return text.find(':') != std::string::npos;
}

bool IsTrusted(const ip::address& address, const Exposure& exposure) {
  return address.is_loopback() || exposure.is_encrypted ||
         std::ranges::any_of(exposure.trusted, [&](const std::string& network) {
           return Contains(network, address);
         });
}

}  // namespace

bool MayConnect(const std::string& peer, const Exposure& exposure) {
  error_code bad;
  const ip::address address = ip::make_address(peer.substr(0, peer.find('%')), bad);
  return !bad && IsTrusted(address, exposure);
}

std::vector<std::string> AcceptedNetworks(const std::string& host, const Exposure& exposure) {
  static constexpr int kMappingBits = 96;
  if (exposure.is_encrypted) return {};
  std::vector<std::string> trusted = exposure.trusted;
  trusted.insert(trusted.end(), {"127.0.0.0/8", "::1/128"});
  std::vector<std::string> networks;
  for (const std::string& network : trusted) {
    if (IsIpv6Text(network) == IsIpv6Text(host)) {
      networks.push_back(network);
    } else if (IsIpv6Text(host)) {
      const ip::network_v4 v4 = ip::make_network_v4(network);
      networks.push_back("::ffff:" + v4.address().to_string() + '/' +
                         std::to_string(kMappingBits + v4.prefix_length()));
    }
  }
  return networks;
}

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
  const auto is_of_family = [&](const std::string& network) {
    return IsIpv6Text(network) == address.is_v6();
  };
  if (IsTrusted(address, exposure) ||
      (address.is_unspecified() && std::ranges::any_of(exposure.trusted, is_of_family)))
    return Done{};
  return Fail(
      ErrorCode::kInvalidArgument,
      "will not listen on '" + host +
          "' in plaintext: give this process credentials (--credentials FILE, made by `meridian "
          "credentials issue`), or, if the network is secure, --trusted-network with the network "
          "of "
          "all processes and clients, such as " +
          (address.is_v4() ? "10.0.0.0/16" : "fd00::/8"));
}

}  // namespace meridian::io
