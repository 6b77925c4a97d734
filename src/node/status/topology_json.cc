#include "node/status/topology_json.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "api/client_layout.h"
#include "base/base64url.h"
#include "topology/key_moves.h"
#include "topology/links.h"
#include "topology/next_topology.h"

namespace meridian::node {
namespace {

template <class Process>
void AddMissing(const std::vector<Process>& former, std::vector<Process>& present) {
  for (const Process& process : former) {
    if (std::ranges::find(present, process.id, &Process::id) == present.end()) {
      present.push_back(process);
    }
  }
  std::ranges::sort(present, {}, &Process::id);
}

// What was decided last, with the processes that it takes away.
topology::Topology WithFormerProcesses(const topology::View& view) {
  topology::Topology all = view.layout.topology;
  if (!view.former) return all;
  for (topology::Region& region : all.regions) {
    const topology::Region* former = view.former->topology.FindRegion(region.id);
    if (former == nullptr) continue;
    AddMissing(former->nodes, region.nodes);
    AddMissing(former->gateways, region.gateways);
  }
  return all;
}

// Of a home with a log, "region" is only where that has begun.
nlohmann::json HomeJson(const topology::Topology& topology, const topology::Placement& home) {
  nlohmann::json json = {{"region", topology.FindRegion(home.home)->name},
                         {"partition", topology.PartitionOfHome(home.id).value}};
  if (!home.HasLog()) return json;
  json["survives"] = home.survives == topology::Survives::kRegion ? "region" : "node";
  for (const auto& [region, copies] : home.Staying()) {
    json["regions"].push_back(topology.FindRegion(region)->name);
  }
  return json;
}

void AddLinkSettings(const topology::Topology& topology, nlohmann::json& json) {
  for (const topology::Link& link : topology.links) {
    const topology::Region* const one = topology.FindRegion(link.one);
    const topology::Region* const other = topology.FindRegion(link.other);
    if (one == nullptr || other == nullptr) continue;
    nlohmann::json entry = {{"between", nlohmann::json::array({one->name, other->name})},
                            {"paused", link.paused}};
    if (link.cap_bits_per_second != 0)
      entry["mbit"] = static_cast<double>(link.cap_bits_per_second) / topology::kBitsInMbit;
    json["links"].push_back(std::move(entry));
  }
  for (const topology::Region& region : topology.regions) {
    if (const topology::Region* const source = topology.FindRegion(region.filled_from))
      json["filled_from"][region.name] = source->name;
  }
}

void AddKeyMove(const topology::Topology& topology, const std::string& progress,
                nlohmann::json& json) {
  if (!topology.key_move) return;
  nlohmann::json pending = nlohmann::json::array();
  for (const topology::MovedKeys& keys : PendingKeysOf(topology))
    pending.push_back(MovedKeysText(topology, keys));
  json["key_move"] = {
      {"stage", NameOf(topology.key_move->stage)}, {"pending", pending}, {"progress", progress}};
}

}  // namespace

std::string TopologyJson(const topology::Ring& ring, const local::ViewChange& view_change,
                         const local::PartitionBootstrapFigures& filling,
                         const local::ReceiveProgress& fill, std::size_t partition_handoff,
                         const std::string& key_move_progress) {
  const topology::View& view = view_change.view();
  std::vector<NodeId> members = view_change.Awaited();
  const nlohmann::json awaited = ring.NamesOf(members);
  std::erase_if(members, [&](NodeId member) { return view_change.HasSpoken(member); });
  const nlohmann::json silent = ring.NamesOf(members);
  const bool settled = view.number != 0 && view.stage == topology::Stage::kStable;
  nlohmann::json json;
  json["node"] = ring.topology().NameOf(ring.self());
  json["region"] = ring.region().name;
  json["epoch"] = view.number == 0 ? 0 : view.layout.epoch().value;
  json["former_epoch"] = view.former ? view.former->epoch().value : 0;
  json["member"] = ring.IsKnown() && ring.HasSelf();
  json["view"] = view.number;
  json["format"] = view.format;
  json["stage"] = view.number == 0 ? "waiting" : NameOf(view.stage);
  for (const topology::Placement& placement : view.layout.topology.placements) {
    if (placement.leaving == ring.self().region) json["giving_up"].push_back(placement.name);
    if (placement.IsHome())
      json["homes"][placement.name] = HomeJson(view.layout.topology, placement);
  }
  AddLinkSettings(view.layout.topology, json);
  AddKeyMove(view.layout.topology, key_move_progress, json);
  const bool complete = settled && (awaited.empty() || !view.former) &&
                        !json.contains("giving_up") && !json.contains("key_move") &&
                        view.joining.empty();
  if (!view.joining.empty()) json["joining"] = true;
  json["complete"] = complete;
  json["awaited"] = awaited;
  json["silent"] = silent;
  // This node's part in it.
  json["moving"] = {{"partitions", filling.partitions},
                    {"filled", filling.filled},
                    {"rows", fill.rows},
                    {"rows_new", fill.rows_new},
                    {"bytes", fill.bytes},
                    {"sums_equal", filling.sums_equal},
                    {"sums_differ", filling.sums_differ},
                    {"sums_unheld", filling.sums_unheld},
                    {"handing_on", partition_handoff}};
  if (fill.left) json["moving"]["left_ms"] = Milliseconds(*fill.left);
  json["file"] = view.layout.text;
  // For the command line: what was decided last, and who there is until it is complete.
  json["topology"] = ToBase64Url(Encode(view.layout.topology));
  if (!complete) json["everybody"] = ToBase64Url(Encode(WithFormerProcesses(view)));
  // By which a further change is planned: where the rows are, under the present number.
  topology::Layout layout = PresentLayout(view);
  layout.text.clear();
  json["layout"] = ToBase64Url(Encode(layout));
  // A view that was applied by an older release may hold a file that is not UTF-8.
  return json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

api::ClientAnswer NewerLayout(const topology::Ring& ring, std::uint64_t known_view) {
  if (!ring.IsKnown() || known_view == ring.view()) return {};
  const bool former_reads = ring.stage() == topology::Stage::kStaging;
  const topology::Topology& topology = former_reads ? *ring.former_topology() : ring.topology();
  api::ClientAnswer answer;
  topology::PartitionTable table = ring.table().ByNode(*topology.FindRegion(ring.self().region));
  for (const topology::Placement& placement : topology.placements) {
    if (placement.leaving == ring.self().region) table.Drop(placement.id);
  }
  answer.values = {Encode(api::ClientLayout{ring.view(), WithoutFormat3(topology), table})};
  return answer;
}

}  // namespace meridian::node
