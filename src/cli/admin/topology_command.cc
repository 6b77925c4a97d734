#include "cli/admin/topology_command.h"

#include <cstdio>
#include <memory>

#include "cli/admin/size_survey.h"
#include "cli/admin/take_over_command.h"
#include "cli/admin/topology_change.h"
#include "cli/admin/topology_report.h"
#include "cli/exit_codes.h"
#include "cli/in_force.h"
#include "cli/text.h"
#include "io/process/files.h"
#include "topology/topology_text.h"

namespace meridian::cli {
namespace {

void Describe(const std::string& file, const topology::Topology& topology) {
  std::printf("%s is right: epoch %llu, %u partitions\n", file.c_str(),
              static_cast<unsigned long long>(topology.epoch.value), topology.partitions());
  for (const topology::Region& region : topology.regions) {
    std::printf("  region %-12s %zu nodes, %zu gateways\n", region.name.c_str(),
                region.nodes.size(), region.gateways.size());
  }
  for (const topology::Namespace& space : topology.namespaces) {
    const topology::Placement* placement = topology.FindPlacement(space.placement);
    std::string where;
    for (const auto& [id, copies] : placement->replicas) {
      where += (where.empty() ? "" : ", ") + topology.FindRegion(id)->name + " x" +
               std::to_string(copies);
    }
    std::printf("  namespace %-9s %s, %s; %s\n", space.name.c_str(),
                space.policy == topology::Policy::kLww ? "lww" : "siblings",
                space.durability == topology::Durability::kSync ? "sync" : "os", where.c_str());
  }
}

int Validate(const std::string& file) {
  const Result<Bytes> text = io::ReadFile(file);
  if (!text) return Complain(text.error().message), kExitUsage;
  const auto parsed = topology::ParseTopology(*text);
  if (const auto* mistakes = std::get_if<std::vector<topology::TopologyMistake>>(&parsed)) {
    std::fputs(topology::FormatMistakes(file, *mistakes).c_str(), stdout);
    Complain(FormatCount(mistakes->size()) + (mistakes->size() == 1 ? " mistake" : " mistakes"));
    return kExitNo;
  }
  Describe(file, std::get<topology::Topology>(parsed));
  return kExitOk;
}

topology::Tables FirstTablesOf(const topology::Topology& topology) {
  topology::Tables tables;
  for (const topology::Region& region : topology.regions) {
    tables.emplace(region.id, topology::PartitionTable::Build(topology, region.id));
  }
  return tables;
}

struct PlanOptions {
  std::string file;
  bool as_json = false;
  bool offline = false;
};

// What a change is planned from, and how that is known.
struct Present {
  topology::Layout layout;
  bool is_in_force = false;
  std::string caveat;  // empty: the nodes that decide say so
};

// The nodes that decide know best. While none of them answers, those of another region know what
// was applied; only when nobody answers the file is all there is.
Present PresentOf(const topology::Topology& file, bool offline) {
  if (auto told = offline ? std::nullopt : AskDecidingRegion(file)) {
    return {std::move(told->serving), true, ""};
  }
  if (auto told = offline ? std::nullopt : AskInForce(file)) {
    const std::string deciding = told->topology.DecidingRegion()->name;
    return {std::move(told->serving), true,
            "no node of " + deciding +
                " answers, where changes are decided: nothing can be applied until they do"};
  }
  return {{file, {}, FirstTablesOf(file)},
          false,
          std::string(offline ? "nobody was asked" : "no node answers") +
              ": as a new system with the present file would be"};
}

int Plan(const CommonOptions& common, const PlanOptions& options) {
  const auto known = FileOrComplain(common);
  if (!known) return kExitUsage;
  const Result<topology::Topology> next = LoadTopology(options.file);
  if (!next) return Complain(next.error().message), kExitUsage;
  const Present present = PresentOf(*known, options.offline);
  const topology::Topology& before = present.layout.topology;
  const topology::TopologyPlan plan = topology::PlanChange(before, present.layout.tables, *next);
  const PartitionSizes sizes = options.offline ? PartitionSizes{} : AskSizes(before, plan);
  if (options.as_json) {
    nlohmann::json json = PlanJson(plan, sizes);
    json["from_epoch"] = before.epoch.value;
    json["to_epoch"] = next->epoch.value;
    json["as_the_ring_is"] = present.is_in_force;
    std::printf("%s\n", json.dump(2).c_str());
  } else {
    if (!present.caveat.empty()) std::printf("%s\n", present.caveat.c_str());
    std::printf("epoch %llu to %llu\n%s", static_cast<unsigned long long>(before.epoch.value),
                static_cast<unsigned long long>(next->epoch.value), PlanText(plan, sizes).c_str());
  }
  return plan.refusals.empty() ? kExitOk : kExitNo;
}

}  // namespace

void AddTopologyCommand(CLI::App& app, const CommonOptions& common, int& exit_code) {
  CLI::App* topology = app.add_subcommand("topology", "The topology file, and changes of it");
  topology->require_subcommand(1);
  const auto file = std::make_shared<std::string>();

  CLI::App* validate =
      topology->add_subcommand("validate", "Every mistake of a topology file, with its line");
  validate->add_option("FILE", *file)->required();
  validate->footer("Example:\n  meridian topology validate config/topologies/three-regions.yaml");
  validate->callback([&exit_code, file] { exit_code = Validate(*file); });

  CLI::App* plan = topology->add_subcommand("plan", "What a changed topology would move");
  const auto planned = std::make_shared<PlanOptions>();
  plan->add_option("FILE", planned->file, "The changed topology; the present one is --topology")
      ->required();
  plan->add_flag("--json", planned->as_json, "Every partition that moves, too");
  plan->add_flag("--offline", planned->offline,
                 "Ask no node: from what a new system with the present file would be");
  plan->footer(
      "Bytes are estimates of the nodes; a node gets them more slowly than the least time says\n"
      "while it serves. Nothing is changed. Exit status 1: it would be refused, and why is shown.\n"
      "Example:\n  meridian topology plan next.yaml");
  plan->callback([&common, &exit_code, planned] { exit_code = Plan(common, *planned); });
  AddTopologyChanges(*topology, common, exit_code);
  AddTakeOverCommand(*topology, common, exit_code);
}

}  // namespace meridian::cli
