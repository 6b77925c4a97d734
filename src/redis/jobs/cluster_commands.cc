// CLUSTER and its kin: who holds what, so that clients go straight to a copy of a key.
//
// Each node answers for each key, so a client that goes by an old map only makes one step more. See
// redis/redirections.h for the one case of MOVED. On by `redis_cluster` in the topology file.

#include "redis/jobs/cluster_commands.h"

#include <algorithm>

#include "api/cluster_map.h"
#include "base/cluster_slot.h"
#include "base/codec.h"
#include "redis/command_table.h"
#include "redis/server_facts.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

constexpr ByteView kNoCluster = "ERR This instance has cluster support disabled";
constexpr std::uint16_t kBusOffset = 10'000;  // where a Redis would have its bus; nobody asks there

void NoteTold(const Call& call, const api::ClusterMap& map) {
  if (call.database.is_sharded && call.client->database == 0)
    call.client->told_map = std::make_shared<const api::ClusterMap>(map);
}

void TellNode(Reply& reply, const api::ClusterNode& node) {
  reply.Array(4);
  reply.Text(node.host);
  reply.Integer(node.port);
  reply.Text(NodeIdOf(node.name));
  reply.Array(0);
}

// Clients give each node one role, so a master is not listed as a replica of other slots.
void TellSlots(Call& call, const api::ClusterMap& map) {
  NoteTold(call, map);
  call.reply.Array(map.ranges.size());
  for (const api::SlotRange& range : map.ranges) {
    call.reply.Array(3);
    call.reply.Integer(range.first);
    call.reply.Integer(range.last);
    TellNode(call.reply, map.nodes.at(range.nodes.at(0)));
  }
}

// Those of which it is asked first.
std::vector<api::SlotRange> RangesOf(const api::ClusterMap& map, std::size_t node) {
  std::vector<api::SlotRange> ranges;
  for (const api::SlotRange& range : map.ranges) {
    if (range.nodes.at(0) != node) continue;
    const bool goes_on = !ranges.empty() && ranges.back().last + 1 == range.first;
    if (goes_on) {
      ranges.back().last = range.last;
    } else {
      ranges.push_back(range);
    }
  }
  return ranges;
}

void TellShard(Reply& reply, const api::ClusterMap& map, std::size_t at) {
  const api::ClusterNode& node = map.nodes[at];
  const std::vector<api::SlotRange> ranges = RangesOf(map, at);
  reply.Map(2);
  reply.Text("slots");
  reply.Array(2 * ranges.size());
  for (const api::SlotRange& range : ranges) {
    reply.Integer(range.first);
    reply.Integer(range.last);
  }
  reply.Text("nodes");
  reply.Array(1);
  reply.Map(7);
  for (const auto& [name, text] : {std::pair<ByteView, std::string>{"id", NodeIdOf(node.name)},
                                   {"ip", node.host},
                                   {"endpoint", node.host},
                                   {"role", "master"},
                                   {"health", node.is_up ? "online" : "failed"}}) {
    reply.Text(name);
    reply.Text(text);
  }
  reply.Text("port");
  reply.Integer(node.port);
  reply.Text("replication-offset");
  reply.Integer(0);
}

void TellShards(Call& call, const api::ClusterMap& map) {
  NoteTold(call, map);
  call.reply.Array(map.nodes.size());
  for (std::size_t at = 0; at < map.nodes.size(); ++at) TellShard(call.reply, map, at);
}

std::string MapLineOf(const Call& call, const api::ClusterMap& map, std::size_t at) {
  const api::ClusterNode& node = map.nodes[at];
  std::string line = NodeIdOf(node.name) + ' ' + node.host + ':' + std::to_string(node.port) + '@' +
                     std::to_string(node.port + kBusOffset) +
                     (node.name == call.around->node ? " myself,master" : " master") +
                     (node.is_up ? "" : ",fail") + " - 0 0 " + std::to_string(map.epoch) +
                     (node.is_up ? " connected" : " disconnected");
  for (const api::SlotRange& range : RangesOf(map, at)) {
    line += ' ' + std::to_string(range.first);
    if (range.last != range.first) line += '-' + std::to_string(range.last);
  }
  return line + '\n';
}

void TellNodes(Call& call, const api::ClusterMap& map) {
  NoteTold(call, map);
  std::string lines;
  for (std::size_t at = 0; at < map.nodes.size(); ++at) lines += MapLineOf(call, map, at);
  call.reply.Page(lines);
}

void TellState(Call& call, const api::ClusterMap& map) {
  const std::string nodes = std::to_string(map.nodes.size());
  const std::string epoch = std::to_string(map.epoch);
  call.reply.Page(
      "cluster_state:ok\r\ncluster_slots_assigned:16384\r\ncluster_slots_ok:16384\r\n"
      "cluster_slots_pfail:0\r\ncluster_slots_fail:0\r\ncluster_known_nodes:" +
      nodes + "\r\ncluster_size:" + nodes + "\r\ncluster_current_epoch:" + epoch +
      "\r\ncluster_my_epoch:" + epoch + "\r\n");
}

bool IsInCluster(Call& call) {
  const bool is_cluster = call.around->is_cluster && call.around->is_cluster();
  if (!is_cluster) call.reply.Error(kNoCluster);
  return is_cluster;
}

struct MapSubcommand {
  ByteView name;
  ThenMap then;
};
constexpr MapSubcommand kOfMap[] = {
    {"slots", TellSlots}, {"shards", TellShards}, {"nodes", TellNodes}, {"info", TellState}};

void AboutCluster(Call& call) {
  if (!IsInCluster(call)) return;
  const Bytes& what = call.words[1];
  if (IsWord(what, "keyslot") && call.words.size() == 3) {
    return call.reply.Integer(SlotOf(call.words[2]));
  }
  if (IsWord(what, "myid") && call.words.size() == 2) {
    return call.reply.Text(NodeIdOf(call.around->node));
  }
  const auto* const found = std::ranges::find_if(
      kOfMap, [&](const MapSubcommand& each) { return IsWord(what, each.name); });
  if (found == std::end(kOfMap) || call.words.size() != 2) {
    return call.reply.Error("ERR unknown subcommand or wrong number of arguments for '" + what +
                            "'. Try CLUSTER HELP.");
  }
  AskMap(call, found->then);
}

// Any copy reads and writes, so there is nothing to be switched.
void SwitchReading(Call& call) {
  if (IsInCluster(call)) call.reply.Ok();
}

constexpr RedisCommand kClusterCommands[] = {
    {"cluster", -2, Use::kNoKeys, 0, 0, 0, AboutCluster, "cluster",
     "A container for Redis Cluster commands.",
     "INFO, KEYSLOT, MYID, NODES, SHARDS and SLOTS, where the topology has redis_cluster; see "
     "Cluster clients"},
    {"readonly", 1, Use::kConnection, 0, 0, 0, SwitchReading, "cluster",
     "Enables read-only queries for a connection to a Redis Cluster replica node.",
     "every replica serves reads and writes"},
    {"readwrite", 1, Use::kConnection, 0, 0, 0, SwitchReading, "cluster",
     "Enables read-write queries for a connection to a Redis Cluster replica node.",
     "every replica serves reads and writes"},
};

}  // namespace

void AskMap(Call& call, ThenMap then) {
  api::GetClusterMap get;
  get.space = call.database.space;
  call.Ask({std::move(get)}, [then](Call& asked) {
    const auto& values = asked.answers[0].values;
    const auto map = Decode<api::ClusterMap>(values.empty() ? Bytes() : values[0]);
    map ? then(asked, *map) : asked.reply.Error("ERR the node's answer is damaged");
  });
}

bool LacksShards(const Call& call) {
  return call.database.is_sharded && call.command->Has(kCoversOwnSlots) && !call.shards;
}

bool HasNoSlots(const Call& call) {
  return call.shards && !call.shards->NextSlotOf(call.around->node, 0);
}

std::span<const RedisCommand> ClusterCommands() {
  return kClusterCommands;
}

}  // namespace meridian::redis
