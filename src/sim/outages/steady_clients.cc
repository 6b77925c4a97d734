#include "sim/outages/steady_clients.h"

#include <memory>

#include "api/perhaps_done.h"

namespace meridian::sim {
namespace {

api::Level LevelOf(SteadyClient::Door door) {
  switch (door) {
    case SteadyClient::Door::kOne: return api::Level::kOne;
    case SteadyClient::Door::kAll: return api::Level::kAll;
    case SteadyClient::Door::kEach: return api::Level::kEachQuorum;
    case SteadyClient::Door::kGlobal: return api::Level::kGlobalQuorum;
    default: return api::Level::kLocalQuorum;
  }
}

}  // namespace

std::string SteadyClient::ToString() const {
  static constexpr const char* kDoors[] = {"plain ", "Redis ",         "the home's ",     "`one` ",
                                           "`all` ", "`each_quorum` ", "`global_quorum` "};
  static constexpr const char* kActs[] = {"reads", "writes", "deletes"};
  return std::string(kDoors[static_cast<int>(door)]) + kActs[static_cast<int>(act)] + " at " +
         meridian::ToString(node) + " (" + last_error + ')';
}

SteadyClients::SteadyClients(SimCluster& cluster, Violations& violations, Random random,
                             bool uses_levels)
    : cluster_(cluster), violations_(violations), random_(random) {
  using Door = SteadyClient::Door;
  using Act = SteadyClient::Act;
  for (const topology::Region& region : cluster.topology().regions) {
    for (const Door door : {Door::kPlain, Door::kRedis, Door::kHome}) {
      for (const Act act : {Act::kRead, Act::kDelete, Act::kWrite})
        clients_.push_back(
            {NodeProcess(region.id, random_.Pick(region.nodes).id), door, act, cluster.now()});
    }
    for (const Door door : {Door::kOne, Door::kAll, Door::kEach, Door::kGlobal}) {
      if (!uses_levels) break;
      clients_.push_back({NodeProcess(region.id, random_.Pick(region.nodes).id), door, Act::kWrite,
                          cluster.now()});
    }
  }
}

void SteadyClients::SendAll() {
  for (SteadyClient& client : clients_) {
    const RegionId region = client.node.region;
    if (cluster_.IsUp(client.node) && cluster_.at(client.node).starts() == client.waits_at_start)
      continue;
    const topology::Ring& ring = cluster_.ring(region);
    const auto is_usable = [&] {
      return cluster_.IsUp(client.node) && ring.HasNode({client.node.number});
    };
    for (const topology::Node& other : ring.region().nodes) {
      if (!is_usable()) client.node = NodeProcess(region, other.id);
    }
    client.waits_at_start = is_usable() ? cluster_.at(client.node).starts() : 0;
    if (!is_usable()) continue;
    const Bytes key = ring.region().name + std::to_string(static_cast<int>(client.door));
    client.SpeaksRedis() ? SendRedis(client, key) : SendPlain(client, key);
  }
}

void SteadyClients::SendPlain(SteadyClient& client, const Bytes& key) {
  const api::OnKey on{"last", key, {.level = LevelOf(client.door)}};
  api::Command command = api::Get{on};
  if (client.act == SteadyClient::Act::kWrite) command = api::Put{on, "value"};
  if (client.act == SteadyClient::Act::kDelete) command = api::Delete{on};
  cluster_.Ask(client.node, command, [this, &client](const api::ClientAnswer& answer) {
    End(client, api::HasFailed(answer.status), answer.message);
  });
}

void SteadyClients::SendRedis(SteadyClient& client, const Bytes& key) {
  const bool is_home = client.door == SteadyClient::Door::kHome;
  const bool counts = is_home && client.act == SteadyClient::Act::kWrite;
  RedisWords words{"ZRANGE", key, "0", "-1"};
  if (client.act == SteadyClient::Act::kWrite) words = {"ZINCRBY", key, "1", "ada"};
  if (client.act == SteadyClient::Act::kDelete) words = {"DEL", key};
  if (counts) words = {"INCR", "n"};
  const RedisConnectionOptions options{
      .is_linearizable = true, .has_usual_room = true, .spaces = {is_home ? "jobs" : "last"}};
  std::make_shared<RedisConnection>(cluster_, client.node, options)
      ->Send({words}, [this, &client, counts](std::size_t, const Bytes& reply) {
        const std::string line = reply.substr(1, reply.find('\r') - 1);
        End(client, reply.starts_with('-'), line);
        if (counts && reply.starts_with(':') && !numbers_.insert(line).second)
          violations_.Add("lost: the home has counted to " + line + " twice");
      });
}

void SteadyClients::End(SteadyClient& client, bool has_failed, const std::string& reply) {
  client.waits_at_start = 0;
  client.last_error = has_failed ? reply : "no answer";
  if (has_failed) return;
  client.served_at = cluster_.now();
  ++served_;
}

}  // namespace meridian::sim
