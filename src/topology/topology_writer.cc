#include "topology/topology_writer.h"

#include <algorithm>
#include <set>

#include "topology/cache_settings.h"
#include "topology/links.h"
#include "topology/merge_settings.h"
#include "topology/prefix_settings.h"

namespace meridian::topology {
namespace {

template <class Number>
std::string Text(Number number) {
  return std::to_string(number);
}

// In quotes: that of IPv6 is no plain word of YAML.
std::string HostOf(const Address& address) {
  if (address.host.find(':') != std::string::npos) return '"' + address.host + '"';
  return address.host.empty() ? "127.0.0.1" : address.host;
}

std::string ListenText(const Address& address) {
  return address.listen_host.empty() ? "" : ", listen: \"" + address.listen_host + '"';
}

// Hands out ports for addresses that have none: such as no other address has.
class Ports {
 public:
  explicit Ports(const Topology& topology) {
    for (const Region& region : topology.regions) {
      for (const Node& node : region.nodes) {
        taken_.insert({node.http.port, node.ring.port, node.client.port, node.redis.port,
                       node.sentinel.port});
      }
      for (const Gateway& gateway : region.gateways) {
        taken_.insert({gateway.http.port, gateway.ring.port, gateway.wan.port});
      }
    }
  }

  // `of`: the process's first address, whose host is written before the ports.
  std::string Of(const Address& address, const Address& of) {
    const std::string port = Text(address.port != 0 ? address.port : Spare());
    const bool is_same = address.host == of.host && address.listen_port == 0;
    if (is_same) return port;
    return "{host: " + HostOf(address) + ", port: " + port +
           (address.listen_port == 0 ? "" : ", listen: " + Text(address.listen_port)) + '}';
  }

 private:
  std::uint16_t Spare() {
    while (taken_.contains(++spare_)) {
    }
    return spare_;
  }

  std::set<std::uint16_t> taken_;
  std::uint16_t spare_ = 1024;
};

const char* StateText(RegionState state) {
  switch (state) {
    case RegionState::kServing: return "    state: serving\n";
    case RegionState::kDrained: return "    state: drained\n";
    case RegionState::kLeaving: return "    state: leaving\n";
    case RegionState::kRemoved: return "    state: removed\n";
  }
  return "";
}

const char* ClusterText(const Topology& topology) {
  if (topology.redis_sharded) return "redis_cluster: sharded\n";
  return topology.redis_cluster ? "redis_cluster: true\n" : "";
}

// Only a file that has a `merge` has the default `global`.
const char* PubSubText(const Topology& topology) {
  if (topology.global_pubsub) return "pubsub: global\n";
  const auto has_merge = [](const Namespace& space) { return !MergeText(space.merge).empty(); };
  return std::ranges::any_of(topology.namespaces, has_merge) ? "pubsub: regional\n" : "";
}

enum class FileUse : std::uint8_t { kOrder, kOperator };

std::string ConditionText(const Region& region, FileUse use) {
  std::string text = StateText(region.state);
  if (use == FileUse::kOrder) return text + "    away: " + (region.away ? "true\n" : "false\n");
  if (region.state == RegionState::kServing) text.clear();
  if (region.state == RegionState::kDrained) text = "    # state: drained\n";
  return text + (region.away ? "    # away: true\n" : "");
}

std::string RegionText(const Topology& topology, const Region& region, FileUse use, Ports& ports) {
  std::string text = "  " + region.name + ":\n    id: " + Text(region.id.value) + '\n' +
                     ConditionText(region, use);
  if (const Region* const source = topology.FindRegion(region.filled_from)) {
    text += "    filled_from: " + source->name + '\n';
  }
  if (region.shards != 1) text += "    shards: " + Text(region.shards) + '\n';
  text += "    nodes:\n";
  for (const Node& node : region.nodes) {
    text += "      " + node.name + ": {id: " + Text(node.id.value) +
            ", rack: " + (node.rack.empty() ? "r" : node.rack) + ", weight: " + Text(node.weight) +
            ", host: " + HostOf(node.http) + ListenText(node.http) +
            ", http: " + ports.Of(node.http, node.http);
    text += ", ring: " + ports.Of(node.ring, node.http) +
            ", client: " + ports.Of(node.client, node.http);
    if (node.redis.port != 0) text += ", redis: " + ports.Of(node.redis, node.http);
    if (node.sentinel.port != 0) text += ", sentinel: " + ports.Of(node.sentinel, node.http);
    text += "}\n";
  }
  if (!region.gateways.empty()) text += "    gateways:\n";
  for (const Gateway& gateway : region.gateways) {
    text += "      " + gateway.name + ": {id: " + Text(gateway.id) +
            ", host: " + HostOf(gateway.http) + ListenText(gateway.http) +
            ", http: " + ports.Of(gateway.http, gateway.http);
    text += ", ring: " + ports.Of(gateway.ring, gateway.http) +
            ", wan: " + ports.Of(gateway.wan, gateway.http) + "}\n";
  }
  return text;
}

std::string LinkText(const Topology& topology, const Link& link) {
  const Region* const one = topology.FindRegion(link.one);
  const Region* const other = topology.FindRegion(link.other);
  if (one == nullptr || other == nullptr) return "";
  return "  - {between: [" + one->name + ", " + other->name + ']' +
         (link.cap_bits_per_second == 0 ? "" : ", mbit: " + MbitText(link.cap_bits_per_second)) +
         (link.paused ? ", paused: true}\n" : "}\n");
}

std::string PlacementText(const Topology& topology, const Placement& placement) {
  std::string replicas;
  for (const auto& [region, copies] : placement.Staying()) {
    replicas +=
        (replicas.empty() ? "" : ", ") + topology.FindRegion(region)->name + ": " + Text(copies);
  }
  return "  " + placement.name + ": {id: " + Text(placement.id.value) + ", replicas: {" + replicas +
         (placement.IsHome() ? "}, home: " + topology.FindRegion(placement.home)->name : "}") +
         (!placement.HasLog()                       ? ""
          : placement.survives == Survives::kRegion ? ", survives: region"
                                                    : ", survives: node") +
         (placement.IsCache() ? ", evict_above: " + CacheSizeText(placement.evict_above) : "") +
         (placement.restricted ? ", restricted: true}\n" : "}\n");
}

std::string NamespaceText(const Topology& topology, const Namespace& space) {
  return "  " + space.name + ": {id: " + Text(space.id.value) +
         ", placement: " + topology.FindPlacement(space.placement)->name +
         ", policy: " + (space.policy == Policy::kLww ? "lww" : "siblings") +
         ", durability: " + (space.durability == Durability::kOs ? "os" : "sync") +
         (space.grow_only ? ", grow_only: true" : "") +
         (space.changes_s == 0 ? "" : ", changes: " + std::to_string(space.changes_s) + "s") +
         (space.write_level == WriteLevel::kGlobalQuorum ? ", write_level: global_quorum" : "") +
         (space.read_level == ReadLevel::kOne ? ", read_level: one" : "") +
         (MergeText(space.merge).empty() ? "" : ", merge: " + MergeText(space.merge)) +
         (space.linearizable ? ", linearizable: true" : "") +
         (space.allow_flush ? ", allow_flush: true" : "") +
         (space.keyspace_events.empty()
              ? ""
              : ", notify_keyspace_events: \"" + space.keyspace_events + '"') +
         (space.database ? ", database: " + Text(*space.database) : "") + PrefixesText(space) +
         "}\n";
}

std::string BudgetText(const Limits& limits) {
  const bool is_usual = limits.held_percent == Limits{}.held_percent;
  return (is_usual ? "" : ", held_percent: " + Text(limits.held_percent)) +
         (limits.held_bytes == 0 ? "" : ", held_bytes: " + Text(limits.held_bytes));
}

std::string CorsText(const std::vector<std::string>& origins) {
  std::string text;
  for (const std::string& each : origins)
    text += (text.empty() ? "cors: [\"" : ", \"") + each + '"';
  return text.empty() ? "" : text + "]\n";
}

std::string FileText(const Topology& topology, FileUse use) {
  std::string text = "system: " + topology.system + "\nepoch: " + Text(topology.epoch.value) +
                     "\npartitions: " + Text(topology.partitions()) + '\n';
  const Region* decides = topology.FindRegion(topology.decided_by);
  if (decides != nullptr && Topology::Serves(*decides)) {
    text += (use == FileUse::kOrder ? "decided_by: " : "# decided_by: ") + decides->name + '\n';
  }
  text += "regions:\n";
  Ports ports(topology);
  for (const Region& region : topology.regions) text += RegionText(topology, region, use, ports);
  if (!topology.links.empty()) text += "links:\n";
  for (const Link& link : topology.links) text += LinkText(topology, link);
  text += "placements:\n";
  for (const Placement& placement : topology.placements) {
    text += PlacementText(topology, placement);
  }
  text += "namespaces:\n";
  for (const Namespace& space : topology.namespaces) {
    if (!space.is_leaving) text += NamespaceText(topology, space);
  }
  return text + "limits: {key_bytes: " + Text(topology.limits.key_bytes) +
         ", value_bytes: " + Text(topology.limits.value_bytes) + BudgetText(topology.limits) +
         "}\n" + CorsText(topology.cors) + ClusterText(topology) + PubSubText(topology);
}

}  // namespace

std::string WriteTopology(const Topology& topology) {
  return FileText(topology, FileUse::kOrder);
}

std::string WriteOperatorFile(const Topology& topology) {
  return "# The system itself keeps which regions are drained or away, and which one decides.\n" +
         FileText(topology, FileUse::kOperator);
}

}  // namespace meridian::topology
