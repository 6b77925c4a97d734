// meridian-gateway: the WAN gateway of a region. Wiring only: options, machine, sockets.

#include <CLI/CLI.hpp>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "base/host_port.h"
#include "base/printable.h"
#include "io/loop/clocks.h"
#include "io/process/heap_trimmer.h"
#include "io/process/this_process.h"
#include "io/wan/wan_link.h"
#include "usage_error.h"
#include "wan/gateway.h"
#include "wiring/process.h"
#include "wiring/revocations.h"

namespace meridian::apps {
namespace {

struct Arguments {
  std::string topology;
  std::string name;
  KeyOptions keys;
  std::vector<std::string> dial;
  double link_mbit = 0;
};

int Refuse(const std::string& what, const std::string& why) {
  std::fprintf(stderr, "meridian-gateway: %s: %s\n", Printable(what).c_str(),
               Printable(why).c_str());
  return kCannotStart;
}

std::pair<const topology::Region*, const topology::Gateway*> FindGateway(
    const topology::Topology& topology, const std::string& name) {
  for (const topology::Region& region : topology.regions) {
    for (const topology::Gateway& gateway : region.gateways) {
      if (gateway.name == name) return {&region, &gateway};
    }
  }
  return {nullptr, nullptr};
}

using Endpoints = std::map<ProcessId, io::Endpoint>;

Endpoints RemoteGateways(const topology::Topology& topology, RegionId own) {
  Endpoints endpoints;
  for (const topology::Region& region : topology.regions) {
    if (region.id == own) continue;
    for (const topology::Gateway& gateway : region.gateways) {
      endpoints[{region.id, Role::kGateway, gateway.id}] = {gateway.wan.host, gateway.wan.port};
    }
  }
  return endpoints;
}

// "eu-west-gw-1=127.0.0.1:7401": dial that gateway there instead of where the topology says.
bool Override(const topology::Topology& topology, RegionId own, const std::string& text,
              Endpoints& endpoints) {
  const std::size_t equals = text.find('=');
  if (equals == std::string::npos) return false;
  const auto [region, gateway] = FindGateway(topology, text.substr(0, equals));
  if (gateway == nullptr || region->id == own) return false;
  const auto there = SplitHostPort(ByteView(text).substr(equals + 1));
  if (!there) return false;
  endpoints[{region->id, Role::kGateway, gateway->id}] = {there->host, there->port};
  return true;
}

// The links' figures, for /status: what only the sockets know.
std::string LinksJson(const topology::Topology& topology, const io::WanLink& wan,
                      double link_mbit) {
  nlohmann::json links = nlohmann::json::array();
  for (const io::LinkFigures& link : wan.Figures()) {
    links.push_back({{"peer", topology.NameOf(link.peer)},
                     {"region", topology.FindRegion(link.peer.region)->name},
                     {"connected", link.connected},
                     {"protocol", link.protocol},
                     {"reconnects", link.reconnects},
                     {"bytes_sent", link.bytes_sent},
                     {"plain_bytes_sent", link.plain_bytes_sent},
                     {"messages_sent", link.messages_sent},
                     {"compression", link.compression},
                     {"incompressible_bytes_sent", link.incompressible_bytes_sent},
                     {"drops", link.drops},
                     {"queued_bytes", link.queued_bytes},
                     {"cap_mbit", static_cast<double>(link.cap_bits_per_second) / 1e6},
                     {"bytes_received", link.bytes_received},
                     {"plain_bytes_received", link.plain_bytes_received},
                     {"messages_received", link.messages_received},
                     {"corrupt", link.corrupt}});
  }
  return nlohmann::json{{"links", links}, {"link_mbit", link_mbit}}.dump();
}

api::MetricSet LinkMetrics(const topology::Topology& topology, const io::WanLink& wan) {
  api::MetricSet set;
  for (const io::LinkFigures& link : wan.Figures()) {
    const std::map<std::string, std::string> labels{{"peer", topology.NameOf(link.peer)}};
    const auto add = [&](api::MetricKind kind, const char* name, const char* help, auto value) {
      set.metrics.push_back({kind, std::string("meridian_link_") + name, help, labels,
                             static_cast<std::int64_t>(value)});
    };
    const auto counter = api::MetricKind::kCounter;
    add(api::MetricKind::kGauge, "connected", "1 while the outgoing connection is established.",
        link.connected);
    add(api::MetricKind::kGauge, "cap_bytes_per_second",
        "Bandwidth limit from this region's gateways together to the peer's; 0 means no limit.",
        link.cap_bits_per_second / 8);
    add(counter, "reconnects_total", "Reconnections.", link.reconnects);
    add(counter, "sent_bytes_total", "TCP payload sent.", link.bytes_sent);
    add(counter, "sent_plain_bytes_total", "TCP payload sent, before compression.",
        link.plain_bytes_sent);
    add(counter, "received_bytes_total", "TCP payload received.", link.bytes_received);
    add(counter, "dropped_messages_total", "Messages dropped without being sent.", link.drops);
  }
  return set;
}

// Where to dial whom: by the topology, but for those that the command line names.
io::PeerBook WhomToDial(const topology::Topology& topology, RegionId own,
                        const Endpoints& overridden) {
  Endpoints endpoints = RemoteGateways(topology, own);
  for (auto& [peer, endpoint] : endpoints) {
    if (const auto other = overridden.find(peer); other != overridden.end())
      endpoint = other->second;
  }
  return {topology.epoch, std::move(endpoints)};
}

void SetCaps(const topology::Topology& topology, RegionId own, io::WanLink& wan) {
  for (const topology::Region& region : topology.regions) {
    if (region.id != own)
      wan.SetCap(region.id, topology.LinkBetween(own, region.id).cap_bits_per_second);
  }
}

io::WanSecurity SecurityOf(const io::LiveCredentials& credentials,
                           const wan::GatewayNode& machine) {
  return {[&credentials] { return credentials.tls(io::TlsPeer::kGateway); },
          [&machine](ProcessId process) { return machine.ring().topology().NameOf(process); }};
}

int RunGateway(const topology::Topology& topology, const topology::Region& region,
               const topology::Gateway& gateway, const Endpoints& overridden,
               const Arguments& arguments, Security& security, Random random) {
  const ProcessId self{region.id, Role::kGateway, gateway.id};
  io::ConsoleLog log(gateway.name);
  wan::GatewayOptions options;
  options.topology = topology;
  options.self = self;
  options.boot_id = random.Next() | 1;
  wan::GatewayNode machine(std::move(options), log);

  io::Driver::Options driver;
  driver.self = self;
  Process process(gateway.name, machine, std::move(driver), security);
  process.FollowFormat(machine.formats());
  io::WanLink::Options link;
  link.system = topology.system;
  link.self = self;
  link.epoch = topology.epoch;
  link.speaks = machine.formats().speaks();
  const topology::Address listen = process.ListenAt(topology, gateway.wan);
  link.listen = {listen.host, listen.port};
  link.exposure = security.exposure;
  if (security.credentials) link.security = SecurityOf(*security.credentials, machine);
  link.peers = WhomToDial(topology, region.id, overridden).endpoints;
  io::MovedPeers peers({topology.epoch, link.peers});
  link.cap_bits_per_second = static_cast<std::uint64_t>(arguments.link_mbit * 1e6);
  io::WanLink wan(
      process.loop(), std::move(link),
      [&](Message message) { process.driver().Deliver(std::move(message)); }, random.Fork(), log);
  process.driver().UseWan(wan);
  machine.UseLinks(wan);
  SetCaps(topology, region.id, wan);
  // Until nodes have told, all gateways of the region count.
  wan.SetSharing(region.gateways.size());
  process.driver().AfterTurn([&, view = std::uint64_t{0}]() mutable {
    wan.Require(ProtocolRequiredBy(machine.formats().known()));
    if (machine.sharing() > 0) wan.SetSharing(machine.sharing());
    if (std::exchange(view, machine.ring().view()) != machine.ring().view()) {
      peers.SetInForce(WhomToDial(machine.ring().topology(), region.id, overridden));
    }
    if (!peers.TakeChange()) return;
    wan.SetPeers(peers.ToDial());
    SetCaps(machine.ring().topology(), region.id, wan);
  });
  if (const auto started = wan.Start(); !started) {
    return Refuse("wan address", started.error().message);
  }
  if (!process.OpenRing(topology, machine.ring(), gateway.ring)) return kCannotStart;
  io::HttpExtras extras;
  extras.status = [&] { return LinksJson(machine.ring().topology(), wan, arguments.link_mbit); };
  extras.metrics = [&] { return LinkMetrics(machine.ring().topology(), wan); };
  if (!process.OpenHttp(topology, gateway.http, std::move(extras))) return kCannotStart;
  machine.Start(io::Now());
  const auto has_learned = [&] { return machine.formats().known() != kNoFormat; };
  EnforceRevocations(machine.admin_log(), has_learned, security, process.driver());
  const io::HeapTrimmer trimmer(process.loop());
  return process.Run();
}

int Main(const Arguments& arguments) {
  BecomeServer();
  const auto topology = ReadTopology(arguments.topology);
  if (!topology) return kCannotStart;
  const auto [region, gateway] = FindGateway(*topology, arguments.name);
  if (gateway == nullptr) {
    return Refuse(arguments.name, "there is no such gateway in " + arguments.topology);
  }
  Endpoints overridden;
  for (const std::string& text : arguments.dial) {
    if (!Override(*topology, region->id, text, overridden)) {
      return Refuse("--dial " + text, "give GATEWAY=HOST:PORT with a gateway of another region");
    }
  }
  Result<Security> security = Security::Of(arguments.keys, topology->system, gateway->name);
  if (!security) return Refuse("credentials", security.error().message);
  const Result<Bytes> seed = io::SecretRandomBytes(8);
  if (!seed) return Refuse("random seed", seed.error().message);
  return RunGateway(*topology, *region, *gateway, overridden, arguments, *security,
                    Random(HashOf(*seed)));
}

}  // namespace
}  // namespace meridian::apps

int main(int argc, char** argv) {
  CLI::App app{
      "meridian-gateway: replicates writes between a region and the others.\n"
      "It is stateless: it can be killed at any time, and resumes from what the regions hold.\n"
      "Exit status: 0 graceful shutdown, 1 failed while running, 2 cannot start."};
  // This answers at once, even if an environment variable has a wrong value.
  app.set_version_flag("--version", MERIDIAN_VERSION)->trigger_on_parse();
  meridian::apps::Arguments arguments;
  app.add_option("--topology", arguments.topology, "The topology file")->required();
  app.add_option("--name", arguments.name,
                 "This gateway's name in the topology, such as us-east-gw-1")
      ->required();
  meridian::apps::AddKeyOptions(app, arguments.keys);
  app.add_option("--dial", arguments.dial,
                 "GATEWAY=HOST:PORT: connect to that gateway at this address instead of the "
                 "topology's; put an IPv6 address in brackets");
  app.add_option("--link-mbit", arguments.link_mbit,
                 "Bandwidth limit to each other region, in Mbit/s, shared by all gateways of this "
                 "region, where the topology's `links` set none (default 0: no limit)")
      ->check(CLI::Range(0.0, 1e6))
      ->envname("MERIDIAN_LINK_MBIT");
  app.failure_message(meridian::apps::UsageError);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : meridian::apps::kCannotStart;
  }
  return meridian::apps::Main(arguments);
}
