#include "cli/admin/topology_command.h"

#include <algorithm>
#include <cstdio>
#include <memory>

#include "base/printable.h"
#include "cli/admin/key_move_survey.h"
#include "cli/admin/size_survey.h"
#include "cli/admin/take_over_command.h"
#include "cli/admin/topology_change.h"
#include "cli/admin/topology_report.h"
#include "cli/exit_codes.h"
#include "cli/in_force.h"
#include "cli/text.h"
#include "client/topology_file.h"
#include "io/process/files.h"
#include "topology/cache_settings.h"
#include "topology/databases.h"
#include "topology/links.h"
#include "topology/merge_settings.h"
#include "topology/next_topology.h"
#include "topology/prefix_settings.h"
#include "topology/shared_hosts.h"
#include "topology/size_settings.h"
#include "topology/topology_text.h"
#include "topology/topology_writer.h"

namespace meridian::cli {
namespace {

void Describe(const std::string& file, const topology::Topology& topology) {
  const std::string epoch =
      topology.epoch == Epoch{} ? "no epoch" : "epoch " + std::to_string(topology.epoch.value);
  std::printf("%s is valid: %s, %u partitions\n", Printable(file).c_str(), epoch.c_str(),
              topology.partitions());
  for (const topology::Region& region : topology.regions) {
    std::printf("  region %-12s %zu nodes, %zu gateways", region.name.c_str(), region.nodes.size(),
                region.gateways.size());
    if (region.shards > 1) std::printf(", %u shards in each node", region.shards);
    const topology::Region* const source = topology.FindRegion(region.filled_from);
    if (source != nullptr) std::printf(", filled from %s", source->name.c_str());
    std::puts("");
  }
  for (const topology::Namespace& space : topology.namespaces) {
    const topology::Placement* placement = topology.FindPlacement(space.placement);
    std::string where;
    for (const auto& [id, copies] : placement->replicas) {
      where += (where.empty() ? "" : ", ") + topology.FindRegion(id)->name + " x" +
               std::to_string(copies);
    }
    if (placement->IsHome()) where += ", home " + placement->name;
    if (placement->HasLog()) {
      where += placement->survives == topology::Survives::kRegion ? ", survives a region"
                                                                  : ", survives a node";
    }
    if (placement->IsCache())
      where += ", evicts above " + topology::CacheSizeText(placement->evict_above);
    if (placement->restricted) where += ", restricted";
    if (space.write_level == topology::WriteLevel::kGlobalQuorum) where += "; global_quorum";
    if (space.read_level == topology::ReadLevel::kOne) {
      const bool keeps_order = space.linearizable && !placement->IsHome();
      where += !ServesRedis(space) ? "; read_level has no effect without Redis clients"
               : keeps_order       ? "; read_level has no effect, since the order is kept"
                                   : "; nearest reads";
    }
    if (space.merge != topology::Merge::kUnset) {
      where += ServesRedis(space) ? "; merge " + MergeText(space.merge)
                                  : "; merge has no effect without Redis clients";
    }
    if (space.linearizable) where += "; linearizable";
    if (space.allow_flush) where += "; allows FLUSHDB";
    if (!space.keyspace_events.empty()) where += "; notifies " + space.keyspace_events;
    if (space.database && !space.prefixes.empty())
      where += "; database " + std::to_string(*space.database) + PrefixesText(space);
    std::printf("  namespace %-9s %s, %s; %s\n", space.name.c_str(),
                space.policy == topology::Policy::kLww ? "lww" : "siblings",
                space.durability == topology::Durability::kSync ? "sync" : "os", where.c_str());
  }
  for (const topology::Link& link : topology.links) {
    std::printf("  %s", LinkName(topology, link).c_str());
    if (link.cap_bits_per_second != 0)
      std::printf(", %s Mbit/s", topology::MbitText(link.cap_bits_per_second).c_str());
    std::puts(link.paused ? ", paused" : "");
  }
  if (topology.global_pubsub) std::puts("  Pub/Sub is global");
}

void PrintWarningsOfFile(const topology::Topology& topology) {
  if (const std::string note = topology::NoteOnBudget(topology.limits); !note.empty())
    std::printf("  %s\n", note.c_str());
  for (const std::string& warning : topology::WarningsOfFewPartitions(topology))
    std::puts(warning.c_str());
  for (const std::string& warning : topology::WarningsOfSharedHosts(topology))
    std::puts(warning.c_str());
}

int Validate(const std::string& file) {
  const Result<Bytes> text = io::ReadFile(file);
  if (!text) return Complain(text.error().message), kExitUsage;
  const auto parsed = topology::ParseTopology(*text);
  if (const auto* mistakes = std::get_if<std::vector<topology::TopologyMistake>>(&parsed)) {
    std::fputs(topology::FormatMistakes(file, *mistakes).c_str(), stdout);
    Complain(FormatCount(mistakes->size()) + (mistakes->size() == 1 ? " error" : " errors"));
    return kExitNo;
  }
  const auto& topology = std::get<topology::Topology>(parsed);
  if (const auto why = ObjectionToNewSystem(topology)) {
    std::printf("%s: %s\n", Printable(file).c_str(), why->c_str());
    return Complain("1 error"), kExitNo;
  }
  Describe(file, topology);
  PrintWarningsOfFile(topology);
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
  std::optional<topology::Topology> decided{};
};

// The nodes that decide know best. While none of them answers, those of another region know what
// was applied; only when nobody answers the file is all there is.
Present PresentOf(const topology::Topology& file, bool offline) {
  if (auto told = offline ? std::nullopt : AskDecidingRegion(file)) {
    return {std::move(told->serving), true, "", std::move(told->topology)};
  }
  if (auto told = offline ? std::nullopt : AskInForce(file)) {
    const std::string deciding = told->topology.DecidingRegion()->name;
    return {std::move(told->serving), true,
            "no node of " + deciding +
                " answers, where changes are decided: nothing can be applied until they do",
            std::move(told->topology)};
  }
  return {{file, {}, FirstTablesOf(file)},
          false,
          std::string(offline ? "no node was asked" : "no node answers") +
              ": assuming a new system with the current file"};
}

int Plan(const CommonOptions& common, const PlanOptions& options) {
  const auto known = FileOrComplain(common);
  if (!known) return kExitUsage;
  const Result<Bytes> text = io::ReadFile(options.file);
  if (!text) return Complain(text.error().message), kExitUsage;
  const auto file = client::ParseTopologyFile(options.file, *text);
  if (!file) return Complain(file.error().message), kExitUsage;
  Present present = PresentOf(*known, options.offline);
  topology::Topology& before = present.layout.topology;
  // Nobody was asked, and the present file has no epoch: it is taken for the one before.
  if (before.epoch == Epoch{}) {
    before.epoch = {std::max<std::uint64_t>(file->topology.epoch.value, 2) - 1};
  }
  auto [next, plan] = topology::PlanFile(present.layout, *file);
  if (present.decided) CountChangesFromDecided(before, *present.decided, next, plan);
  const nlohmann::json moved_keys =
      present.is_in_force ? SurveyKeyMove(before, next, plan) : nlohmann::json::array();
  const PartitionSizes sizes = options.offline ? PartitionSizes{} : AskSizes(before, next, plan);
  if (options.as_json) {
    nlohmann::json json = PlanJson(plan, sizes);
    json["from_epoch"] = before.epoch.value;
    json["to_epoch"] = next.epoch.value;
    json["as_the_ring_is"] = present.is_in_force;
    json["moved_keys"] = moved_keys;
    std::printf("%s\n", json.dump(2, ' ', false, nlohmann::json::error_handler_t::replace).c_str());
  } else {
    if (!present.caveat.empty()) std::printf("%s\n", present.caveat.c_str());
    std::printf("epoch %llu to %llu\n%s", static_cast<unsigned long long>(before.epoch.value),
                static_cast<unsigned long long>(next.epoch.value), PlanText(plan, sizes).c_str());
  }
  return plan.refusals.empty() ? kExitOk : kExitNo;
}

int ShowFile(const CommonOptions& common) {
  const auto known = FileOrComplain(common);
  if (!known) return kExitUsage;
  const auto told = AskInForce(*known);
  if (!told) return Complain("no node reports the topology in force"), kExitUnavailable;
  // An operator's own text is kept, with its comments. That of an order states too much.
  Bytes text = topology::CompleteText(told->topology, told->file);
  if (text == topology::WriteTopology(told->topology)) {
    text = topology::WriteOperatorFile(told->topology);
  }
  std::fwrite(text.data(), 1, text.size(), stdout);
  return kExitOk;
}

}  // namespace

void AddTopologyCommand(CLI::App& app, const CommonOptions& common, int& exit_code) {
  CLI::App* topology = app.add_subcommand("topology", "Validate, plan and apply topology changes");
  topology->require_subcommand(1);
  const auto file = std::make_shared<std::string>();

  CLI::App* validate = topology->add_subcommand(
      "validate", "Report every error in a topology file, with its line number");
  validate->add_option("FILE", *file)->required();
  validate->footer("Example:\n  meridian topology validate config/topologies/three-regions.yaml");
  validate->callback([&exit_code, file] { exit_code = Validate(*file); });

  CLI::App* plan = topology->add_subcommand("plan", "Show what a topology change would move");
  const auto planned = std::make_shared<PlanOptions>();
  plan->add_option("FILE", planned->file, "The changed topology; the current one is --topology")
      ->required();
  plan->add_flag("--json", planned->as_json, "Print JSON, including every partition that moves");
  plan->add_flag("--offline", planned->offline,
                 "Contact no node; assume a new system with the current topology file");
  plan->footer(
      "Sizes are the nodes' estimates. Times are lower bounds: transfers are slower under load.\n"
      "Keys that would move to another namespace are listed and counted. Nothing is changed.\n"
      "Exit status: 1 if the change would be refused; the reason is shown.\n"
      "Example:\n"
      "  meridian topology plan next.yaml");
  plan->callback([&common, &exit_code, planned] { exit_code = Plan(common, *planned); });

  CLI::App* show = topology->add_subcommand("show", "Print the topology file that is in force");
  show->footer(
      "Prints the newest topology of any region. To apply it again, raise or remove its epoch.\n"
      "Example:\n"
      "  meridian topology show > next.yaml");
  show->callback([&common, &exit_code] { exit_code = ShowFile(common); });
  AddTopologyChanges(*topology, common, exit_code);
  AddTakeOverCommand(*topology, common, exit_code);
}

}  // namespace meridian::cli
