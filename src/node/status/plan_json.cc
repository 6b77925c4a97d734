#include "node/status/plan_json.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "api/request_rules.h"
#include "topology/next_topology.h"
#include "topology/topology_plan.h"
#include "topology/topology_text.h"

namespace meridian::node {
namespace {

using nlohmann::json;

json NameOfShare(const topology::RegionPlan& region, NodeId id) {
  const auto found = std::ranges::find(region.shares, id, &topology::NodeShare::id);
  return found == region.shares.end() ? json() : json(found->name);
}

json PlannedRegion(const topology::RegionPlan& region) {
  json moves = json::array();
  for (const topology::Move& move : region.moves) {
    moves.push_back({{"placement", move.key.placement.value},
                     {"partition", move.key.partition.value},
                     {"from", NameOfShare(region, move.from)},
                     {"to", NameOfShare(region, move.to)}});
  }
  json nodes = json::array();
  for (const topology::NodeShare& share : region.shares) {
    nodes.push_back({{"name", share.name}, {"before", share.before}, {"after", share.after}});
  }
  return {{"copies", region.copies}, {"moves", moves}, {"nodes", nodes}};
}

}  // namespace

api::ClientAnswer PlanAnswer(const topology::View& view, const Bytes& file) {
  if (view.number == 0) {
    return api::Refused(api::Status::kUnavailable, "this node does not know the ring yet");
  }
  const auto parsed = topology::ParseTopologyFile(file);
  if (const auto* mistakes = std::get_if<std::vector<topology::TopologyMistake>>(&parsed)) {
    return api::Refused(api::Status::kBadRequest, topology::FormatMistakes("topology", *mistakes));
  }
  const topology::Layout present = PresentLayout(view);
  const auto [next, plan] = PlanFile(present, std::get<topology::TopologyFile>(parsed));
  json page{{"from_epoch", present.topology.epoch.value},
            {"to_epoch", next.epoch.value},
            {"changes", plan.changes},
            {"notes", plan.notes},
            {"risks", plan.risks},
            {"refusals", plan.refusals},
            {"regions", json::object()}};
  for (const topology::RegionPlan& region : plan.regions) {
    page["regions"][region.name] = PlannedRegion(region);
  }
  api::ClientAnswer answer;
  answer.values = {page.dump(-1, ' ', false, json::error_handler_t::replace)};
  return answer;
}

}  // namespace meridian::node
