#include "cli/admin/where_in_home.h"

#include <vector>

#include "cli/admin/home_links.h"
#include "cli/exit_codes.h"
#include "cli/in_force.h"
#include "cli/redis_ports.h"
#include "cli/text.h"
#include "topology/databases.h"

namespace meridian::cli {
namespace {

std::vector<std::string> ReplicasOfHome(const topology::Region& region, PlacementId home) {
  const std::optional<InForce> told = AskRegion(region);
  if (!told || !told->serving.tables.contains(region.id)) return {};
  const topology::PreferenceList* const list =
      told->serving.tables.at(region.id).ListOf(home, told->topology.PartitionOfHome(home));
  std::vector<std::string> names;
  for (const NodeId node : list == nullptr ? std::vector<NodeId>() : list->Primaries())
    names.push_back(told->everybody.NameOf(NodeProcess(region.id, node)));
  return names;
}

// Any node of the region gives the same answer.
Result<Bytes> TypeInHome(const topology::Region& region, std::uint16_t database,
                         const std::string& key) {
  Failure failure = Fail(ErrorCode::kIo, "none of them serves Redis clients");
  for (const io::redis::RedisUrl& url : RedisUrlsOf(region)) {
    const auto link = io::redis::RedisLink::Open(url, RedisTlsOfSystem());
    const auto replies =
        link ? (*link)->Ask({{"SELECT", std::to_string(database)}, {"TYPE", key}}) : link.failure();
    if (!replies) {
      failure = replies.failure();
      continue;
    }
    for (const io::redis::ParsedReply& reply : *replies) {
      if (reply.IsError()) return Fail(ErrorCode::kIo, reply.text);
    }
    return replies->back().text;
  }
  return failure;
}

}  // namespace

View WhereInHome(const topology::Topology& topology, const topology::Namespace& space,
                 const std::string& key) {
  const topology::Placement& home = *topology.HomeOf(space);
  RegionId where = home.home;
  View view;
  if (HasStandbys(home)) {
    const HomeSurvey survey = HomeLinks(topology).Survey(home);
    if (!survey.Serves()) {
      view.json = {{"home", home.name}, {"region", nullptr}, {"type", nullptr}};
      view.complaints.push_back(survey.Outage());
      view.code = kExitNo;
      return view;
    }
    where = survey.Where();
  }
  const topology::Region& region = *topology.FindRegion(where);
  const std::uint16_t partition = topology.PartitionOfHome(home.id).value;
  const std::vector<std::string> replicas = ReplicasOfHome(region, home.id);
  const Result<Bytes> type =
      TypeInHome(region, topology::DatabaseNumbersOf(topology).at(space.id), key);
  view.json = {{"home", home.name},
               {"region", region.name},
               {"partition", partition},
               {"replicas", replicas},
               {"type", type ? nlohmann::json(*type) : nlohmann::json()}};
  std::string nodes;
  for (const std::string& name : replicas) nodes += (nodes.empty() ? "" : ", ") + name;
  Table table({"home", "region", "partition", "replicas", "type"});
  table.Add({home.name, region.name, std::to_string(partition), nodes.empty() ? "-" : nodes,
             type ? Escaped(*type) : "-"});
  view.text = table.Text();
  if (!type) {
    view.complaints.push_back("no node of " + region.name +
                              " can read it: " + Escaped(type.error().message));
  }
  view.code = type && *type != "none" ? kExitOk : kExitNo;
  return view;
}

}  // namespace meridian::cli
