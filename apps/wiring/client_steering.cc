#include "wiring/client_steering.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "io/http/http_answers.h"
#include "io/loop/clocks.h"
#include "topology/databases.h"

namespace meridian::apps {
namespace {

bool ServesDatabase(const topology::Topology& topology, const topology::Namespace& space,
                    RegionId region) {
  const topology::Placement& placement = *topology.FindPlacement(space.placement);
  if (!ServesRedis(space)) return false;
  return placement.IsHome() ? topology.MayEnter(placement.id, region)
                            : placement.IsServedIn(region);
}

bool HasDatabasesOf(const topology::Topology& topology, RegionId region, RegionId other) {
  return std::ranges::all_of(topology.namespaces, [&](const auto& space) {
    return !ServesDatabase(topology, space, other) || ServesDatabase(topology, space, region);
  });
}

redis::Vicinity VicinityOf(const topology::Ring& ring, RegionId region, NodeId node) {
  const RegionId here = ring.self().region;
  if (NodeProcess(region, node) == ring.self()) return redis::Vicinity::kSelf;
  return region == here ? redis::Vicinity::kRegion : redis::Vicinity::kAbroad;
}

// Clients go on to the region with the next id, unless that lacks one of their databases.
std::vector<redis::DirectoryRegion> DirectoryOf(const topology::Topology& topology) {
  std::vector<redis::DirectoryRegion> directory;
  const std::size_t count = topology.regions.size();
  for (const topology::Region& region : topology.regions) {
    redis::DirectoryRegion entry{
        region.name, {}, {}, region.state != topology::RegionState::kServing};
    for (const topology::Node& node : region.nodes) {
      if (node.redis.port != 0 && !topology.IsRemoved(region.id)) entry.nodes.push_back(node.name);
    }
    for (std::size_t i = 0; i < count; ++i) entry.order.push_back((directory.size() + i) % count);
    std::ranges::stable_partition(entry.order, [&](std::size_t place) {
      return HasDatabasesOf(topology, topology.regions[place].id, region.id);
    });
    directory.push_back(std::move(entry));
  }
  return directory;
}

// Each node lists a region from another place on, so that the probes of several nodes spread.
io::redis::SentinelMap SentinelMapOf(const topology::Ring& ring) {
  const topology::Topology& topology = ring.topology();
  io::redis::SentinelMap map{topology.system};
  map.regions = DirectoryOf(topology);
  map.self = topology.NameOf(ring.self());
  for (const topology::Region& region : topology.regions) {
    for (std::size_t i = 0; i < region.nodes.size() && !topology.IsRemoved(region.id); ++i) {
      const std::size_t count = region.nodes.size();
      const topology::Node& node = region.nodes[(ring.self().number + count - 1 + i) % count];
      if (node.redis.port == 0) continue;
      map.nodes.push_back({node.name, region.name, node.redis.host, node.redis.port,
                           VicinityOf(ring, region.id, node.id), node.sentinel.host,
                           node.sentinel.port});
      map.http[node.name] = {node.http.host, node.http.port};
    }
  }
  std::set<PlacementId> seen;
  for (const topology::Namespace& space : topology.namespaces) {
    const bool is_probed = topology.FindPlacement(space.placement)->HasLog() &&
                           ServesDatabase(topology, space, ring.self().region);
    if (is_probed && seen.insert(space.placement).second) map.homes.push_back(space.name);
  }
  return map;
}

io::HttpResponse WritersResponse(io::DrainGate& gate) {
  nlohmann::json writers = nlohmann::json::array();
  for (const io::DrainedWriter& one : gate.Writers(io::Now().monotonic)) {
    writers.push_back({{"protocol", one.protocol},
                       {"address", one.address},
                       {"name", one.name},
                       {"user", one.user}});
  }
  const nlohmann::json page{
      {"drained", gate.is_drained()}, {"disconnected", gate.is_shut()}, {"writers", writers}};
  return io::PageResponse(
      "application/json",
      page.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + '\n');
}

}  // namespace

void ClientSteering::Follow(const topology::Ring& ring) {
  const topology::Region* const region = ring.topology().FindRegion(ring.self().region);
  gate_.SetDrained(region != nullptr && region->state == topology::RegionState::kDrained);
  map_ = SentinelMapOf(ring);
  if (sentinel_) sentinel_->Follow(map_);
}

void ClientSteering::StartSentinel(io::redis::SentinelDriver::Host host,
                                   std::vector<std::string> master_names) {
  redis_ = &host.server;
  sentinel_ = std::make_shared<io::redis::SentinelDriver>(std::move(host), std::move(master_names));
  sentinel_->Follow(map_);
}

void ClientSteering::Stop() {
  if (sentinel_) sentinel_->Stop();
}

io::HttpResponse ClientSteering::Disconnect(const std::string& caller) {
  const bool was_shut = gate_.is_shut();
  if (!gate_.Shut()) {
    return io::ErrorResponse(boost::beast::http::status::conflict, "conflict",
                             "this region is not drained, or this node has not heard so yet");
  }
  if (!was_shut) {
    log_.Write(Severity::kInfo,
               "clients are sent away until the region is undrained, by order of " + caller);
    if (sentinel_) sentinel_->Refresh();
    if (redis_ != nullptr) redis_->SendAllAway();
  }
  return WritersResponse(gate_);
}

io::HttpResponse ClientSteering::Answer(io::Page page, std::string_view query,
                                        const std::string& caller) {
  if (page == io::Page::kWriters) return WritersResponse(gate_);
  if (page == io::Page::kDisconnect) return Disconnect(caller);
  if (sentinel_) return sentinel_->AnswerPeer(query);
  return io::ErrorResponse(boost::beast::http::status::not_found, "not_found",
                           "this node has no Redis port");
}

}  // namespace meridian::apps
