#include "wiring/listen_address.h"

#include "io/tcp/tcp.h"

namespace meridian::apps {
namespace {

// The parser gives a port with a host of its own a `listen_host` even if the file states none. Only
// the process's other ports show the difference.
bool OmitsListen(const topology::Topology& topology, const std::string& process) {
  const auto any_omits = [](const auto&... ports) { return (ports.listen_host.empty() || ...); };
  for (const topology::Region& region : topology.regions) {
    for (const topology::Node& node : region.nodes) {
      if (node.name == process) return any_omits(node.http, node.ring, node.client);
    }
    for (const topology::Gateway& gateway : region.gateways) {
      if (gateway.name == process) return any_omits(gateway.http, gateway.ring, gateway.wan);
    }
  }
  return false;
}

}  // namespace

topology::Address ListenAddress(const topology::Topology& topology, const std::string& process,
                                const topology::Address& port, const io::Exposure& exposure) {
  topology::Address own = Listening(port);
  const bool is_implied = own.host == "0.0.0.0" && port.host != own.host &&
                          (port.listen_host.empty() || OmitsListen(topology, process));
  const bool is_allowed = io::MayListen("0.0.0.0", exposure) && io::MayListen("::", exposure);
  if (is_implied && is_allowed && io::HasIpv6()) own.host = "::";
  return own;
}

}  // namespace meridian::apps
