// SENTINEL and ROLE: how clients that were set up for Redis Sentinel find a node.
//
// Every node is a sentinel and a master. Any master name is taken, and chooses the node. The others
// of its region are listed as its replicas. Only the sentinel port answers SENTINEL.

#include "redis/commands/sentinel_commands.h"

#include <algorithm>

#include "redis/command_table.h"
#include "redis/sentinel/sentinel_view.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

void TellFields(Reply& reply, const InfoLines& fields) {
  reply.Map(fields.size());
  for (const auto& [name, value] : fields) {
    reply.Text(name);
    reply.Text(value);
  }
}

InfoLines FieldsOfInstance(const std::string& name, const SentinelNode& node, const char* flags) {
  return {{"name", name},
          {"ip", node.host},
          {"port", std::to_string(node.port)},
          {"runid", NodeIdOf(node.name)},
          {"flags", flags}};
}

std::vector<SentinelNode> OtherSentinels(const SentinelView& view) {
  std::vector<SentinelNode> others;
  for (SentinelNode node : view.nodes) {
    node.host = node.sentinel_host;
    node.port = node.sentinel_port;
    if (node.vicinity != Vicinity::kSelf && node.port != 0) others.push_back(std::move(node));
  }
  // A client tries these in order when this one is silent, and its whole region may be so.
  std::ranges::stable_partition(
      others, [](const SentinelNode& node) { return node.vicinity != Vicinity::kRegion; });
  return others;
}

std::vector<std::string> MasterNames(const SentinelView& view) {
  std::vector<std::string> names = view.master_names;
  std::erase_if(names, [&](const std::string& name) { return view.masters.contains(name); });
  for (const auto& [name, master] : view.masters) names.push_back(name);
  return names;
}

bool IsTurnedAway(const Call& call, const SentinelView& view) {
  return call.around->is_turned_away && call.around->is_turned_away(view, *call.client);
}

const SentinelNode* MasterFor(const Call& call, const SentinelView& view, const std::string& name) {
  return IsTurnedAway(call, view) ? nullptr : view.MasterNamed(name);
}

const SentinelNode* ReferTo(const Call& call, const SentinelView& view, const std::string& name) {
  const SentinelNode* const master = MasterFor(call, view, name);
  if (master != nullptr && call.around->refer)
    call.around->refer(view, name, *master, *call.client, SentinelRole::kMaster);
  return master;
}

// Redis answers null only for an unknown name, so some libraries take that as final.
void HangUp(Call& call) {
  call.client->has_killed_itself = true;
}

// A node serves if it is the master of its own name. One that is alone stands for its replicas too.
std::vector<SentinelNode> ReplicasOf(const SentinelView& view, const SentinelNode& master) {
  std::vector<SentinelNode> replicas;
  for (const SentinelNode& node : view.nodes) {
    const auto own = view.masters.find(node.name);
    const bool serves = own != view.masters.end() && own->second && own->second->name == node.name;
    if (serves && node.region == master.region && node.name != master.name)
      replicas.push_back(node);
  }
  if (replicas.empty()) replicas.push_back(master);
  return replicas;
}

// Without a master the node shows itself as one that is down, and clients ask the next sentinel.
void TellMasterNamed(Call& call, const SentinelView& view, const std::string& name) {
  const SentinelNode* const master = ReferTo(call, view, name);
  const std::size_t replicas = master == nullptr ? 0 : ReplicasOf(view, *master).size();
  const SentinelNode down{call.around->node, "", "?", call.around->port};
  InfoLines fields = master != nullptr ? FieldsOfInstance(name, *master, "master")
                                       : FieldsOfInstance(name, down, "s_down,o_down,master");
  fields.insert(fields.end(), {{"role-reported", "master"},
                               {"config-epoch", "0"},
                               {"num-slaves", std::to_string(replicas)},
                               {"num-other-sentinels", std::to_string(OtherSentinels(view).size())},
                               {"quorum", "1"}});
  TellFields(call.reply, fields);
}

void TellMaster(Call& call, const SentinelView& view) {
  if (MasterFor(call, view, call.words[2]) == nullptr) return HangUp(call);
  TellMasterNamed(call, view, call.words[2]);
}

void TellMasters(Call& call, const SentinelView& view) {
  const std::vector<std::string> names = MasterNames(view);
  call.reply.Array(names.size());
  for (const std::string& name : names) TellMasterNamed(call, view, name);
}

void TellMasterAddress(Call& call, const SentinelView& view) {
  const SentinelNode* const master = ReferTo(call, view, call.words[2]);
  if (master == nullptr) return HangUp(call);
  call.reply.Array(2);
  call.reply.Text(master->host);
  call.reply.Text(std::to_string(master->port));
}

void TellSentinels(Call& call, const SentinelView& view) {
  const std::vector<SentinelNode> others = OtherSentinels(view);
  call.reply.Array(others.size());
  for (const SentinelNode& node : others) {
    TellFields(call.reply, FieldsOfInstance(NodeIdOf(node.name), node, "sentinel"));
  }
}

void TellReplicas(Call& call, const SentinelView& view) {
  const SentinelNode* const master = MasterFor(call, view, call.words[2]);
  if (master == nullptr) return HangUp(call);
  const std::vector<SentinelNode> replicas = ReplicasOf(view, *master);
  call.reply.Array(replicas.size());
  for (const SentinelNode& node : replicas) {
    if (call.around->refer)
      call.around->refer(view, call.words[2], node, *call.client, SentinelRole::kReplica);
    InfoLines fields = FieldsOfInstance(node.host + ':' + std::to_string(node.port), node, "slave");
    fields.insert(fields.end(), {{"role-reported", "slave"},
                                 {"master-link-status", "ok"},
                                 {"master-host", master->host},
                                 {"master-port", std::to_string(master->port)}});
    TellFields(call.reply, fields);
  }
}

void TellSentinelId(Call& call, const SentinelView&) {
  call.reply.Text(NodeIdOf(call.around->node));
}

void TellQuorum(Call& call, const SentinelView& view) {
  if (view.MasterNamed(call.words[2]) == nullptr)
    return call.reply.Error("NOQUORUM this node knows of no node that serves");
  call.reply.Simple("OK " + std::to_string(OtherSentinels(view).size() + 1) +
                    " Sentinels are configured. Each decides by itself");
}

void TellSentinelHelp(Call& call, const SentinelView& view);

struct SentinelSubcommand {
  ByteView name;
  bool takes_name;
  void (*run)(Call&, const SentinelView&);
  ByteView help;
};

constexpr SentinelSubcommand kOfSentinel[] = {
    {"ckquorum", true, TellQuorum, "Check that this node can name a master."},
    {"get-master-addr-by-name", true, TellMasterAddress, "Return the address of the node to use."},
    {"master", true, TellMaster, "Show the node to use."},
    {"masters", false, TellMasters, "Show the node to use, under each configured name."},
    {"myid", false, TellSentinelId, "Return the ID of this node."},
    {"replicas", true, TellReplicas, "Show the other nodes of the master's region."},
    {"sentinels", true, TellSentinels, "Show the other nodes of all regions."},
    {"slaves", true, TellReplicas, "The same as REPLICAS."},
    {"help", false, TellSentinelHelp, "Print this help."},
};

void TellSentinelHelp(Call& call, const SentinelView&) {
  call.reply.Array(1 + 2 * std::size(kOfSentinel));
  call.reply.Simple("SENTINEL <subcommand> [<arg> ...]. Subcommands are:");
  for (const SentinelSubcommand& each : kOfSentinel) {
    call.reply.Simple(Upper(each.name) + (each.takes_name ? " <master-name>" : ""));
    call.reply.Simple("    " + Bytes(each.help));
  }
}

void AboutSentinel(Call& call) {
  if (!call.around->is_sentinel) {
    return call.reply.Error("ERR unknown command '" + call.words[0] +
                            "', because this is a Redis port; Sentinel clients ask the `sentinel` "
                            "port that the topology gives a node");
  }
  const auto* const found = std::ranges::find_if(kOfSentinel, [&](const SentinelSubcommand& each) {
    return IsWord(call.words[1], each.name);
  });
  if (found == std::end(kOfSentinel)) {
    return call.reply.Error("ERR unknown subcommand '" + call.words[1] + "'. Try SENTINEL HELP.");
  }
  if (call.words.size() != (found->takes_name ? 3U : 2U)) {
    return call.reply.Error("ERR wrong number of arguments for 'sentinel|" + Bytes(found->name) +
                            "' command");
  }
  found->run(call, *call.around->sentinel());
}

void TellRoleOfSentinel(Call& call) {
  const std::vector<std::string> names = MasterNames(*call.around->sentinel());
  call.reply.Array(2);
  call.reply.Text("sentinel");
  call.reply.Array(names.size());
  for (const std::string& name : names) call.reply.Text(name);
}

// Clients that have found a node by way of Sentinel ask this first.
void TellRole(Call& call) {
  if (call.around->is_sentinel) return TellRoleOfSentinel(call);
  call.client->has_asked_role = true;
  call.reply.Array(3);
  call.reply.Text("master");
  call.reply.Integer(0);
  call.reply.Array(0);
}

constexpr RedisCommand kSentinelCommands[] = {
    {"role", 1, Use::kConnection, 0, 0, 0, TellRole, "server", "Returns the replication role.",
     "every node is a master without replicas", kAtSentinel},
    {"sentinel", -2, Use::kConnection, 0, 0, 0, AboutSentinel, "sentinel",
     "A container for Redis Sentinel commands.",
     "only at the sentinel port: CKQUORUM, GET-MASTER-ADDR-BY-NAME, HELP, MASTER, MASTERS, MYID, "
     "REPLICAS, SENTINELS and SLAVES; see Sentinel clients",
     kAtSentinel},
};

}  // namespace

InfoLines SentinelSection(const Call& call) {
  const std::shared_ptr<const SentinelView> view = call.around->sentinel();
  const std::vector<std::string> names = MasterNames(*view);
  const std::string sentinels = std::to_string(OtherSentinels(*view).size() + 1);
  const auto describe = [&](const std::string& name) {
    const SentinelNode* const master = view->MasterNamed(name);
    const std::string state =
        master == nullptr ? "odown,address=?:0"
                          : "ok,address=" + master->host + ':' + std::to_string(master->port);
    const std::size_t replicas = master == nullptr ? 0 : ReplicasOf(*view, *master).size();
    return "name=" + name + ",status=" + state + ",slaves=" + std::to_string(replicas) +
           ",sentinels=" + sentinels;
  };
  InfoLines lines = {{"sentinel_masters", std::to_string(names.size())}, {"sentinel_tilt", "0"}};
  for (std::size_t i = 0; i < names.size(); ++i)
    lines.emplace_back("master" + std::to_string(i), describe(names[i]));
  return lines;
}

bool HangUpIfOfNoUse(Call& call) {
  if (!call.around->is_sentinel) return false;
  const std::shared_ptr<const SentinelView> view = call.around->sentinel();
  const auto is_named = [](const auto& one) { return one.second.has_value(); };
  if (std::ranges::any_of(view->masters, is_named) && !IsTurnedAway(call, *view)) return false;
  HangUp(call);
  return true;
}

std::span<const RedisCommand> SentinelCommands() {
  return kSentinelCommands;
}

}  // namespace meridian::redis
