#include "cli/admin/home_command.h"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "cli/admin/consent.h"
#include "cli/admin/home_discarded.h"
#include "cli/admin/home_moves.h"
#include "cli/admin/home_status.h"
#include "cli/exit_codes.h"
#include "cli/text.h"

namespace meridian::cli {
namespace {

struct HomeCommandOptions {
  std::string name;
  std::string region;
  std::uint64_t timeout_s = 60;
  bool is_forced = false;
  bool yes = false;
  ViewOptions view;
};

const topology::Placement* LoggedHomeOrComplain(const topology::Topology& topology,
                                                const std::string& name) {
  const topology::Placement* const home = HomeOrComplain(topology, name);
  if (home == nullptr || home->HasLog()) return home;
  Complain("home " + name +
           " has no standbys; add regions to its \"replicas\", and set \"survives\"");
  return nullptr;
}

int ShowHomes(const CommonOptions& common, const HomeCommandOptions& options) {
  const auto topology = TopologyOrComplain(common);
  if (!topology) return kExitUsage;
  if (!options.name.empty() && HomeOrComplain(*topology, options.name) == nullptr) {
    return kExitUsage;
  }
  std::vector<const topology::Placement*> homes;
  for (const topology::Placement& placement : topology->placements) {
    if (placement.IsHome() && (options.name.empty() || placement.name == options.name)) {
      homes.push_back(&placement);
    }
  }
  HomeLinks links(*topology);
  return Show([&] { return HomeStatusView(*topology, links, homes); }, options.view, common.color);
}

int ShowDiscarded(const CommonOptions& common, const HomeCommandOptions& options) {
  const auto topology = TopologyOrComplain(common);
  const auto* const home = topology ? LoggedHomeOrComplain(*topology, options.name) : nullptr;
  if (home == nullptr) return kExitUsage;
  HomeLinks links(*topology);
  return Show([&] { return DiscardedView(*topology, links, *home); }, options.view, common.color);
}

int TakeHomeTo(const CommonOptions& common, const HomeCommandOptions& options, bool may_elect) {
  const auto topology = TopologyOrComplain(common);
  const auto* const home = topology ? LoggedHomeOrComplain(*topology, options.name) : nullptr;
  if (home == nullptr) return kExitUsage;
  const topology::Region* const region = topology->FindRegion(options.region);
  if (region == nullptr || !home->replicas.contains(region->id)) {
    std::string names;
    for (const RegionId id : RegionsOfHome(*home)) names += ' ' + topology->FindRegion(id)->name;
    Complain("'" + options.region + "' is no region of home " + home->name + "; those are" + names);
    return kExitUsage;
  }
  // A drained region may be the last one that is left, so a promotion goes there.
  if (region->state == topology::RegionState::kDrained) {
    const std::string advice = region->name + " is drained, and may be stopped; run " +
                               "`meridian region undrain " + region->name + '`';
    if (!may_elect) return Complain(advice + " first"), kExitNo;
    Complain("warning: " + advice);
  }
  HomeLinks links(*topology);
  const HomeMove move{*home, region->id, options.timeout_s};
  if (options.is_forced) return ForceHome(links, move, options.yes);
  return may_elect ? PromoteHome(links, move) : MoveHome(links, move);
}

void AddHomeMoves(CLI::App& home, const CommonOptions& common, int& exit_code) {
  const auto options = std::make_shared<HomeCommandOptions>();
  const auto add = [&](const char* name, const char* help, bool may_elect) {
    CLI::App* command = home.add_subcommand(name, help);
    command->add_option("NAME", options->name, "The home's placement")->required();
    command->add_option("REGION", options->region, "The new home region")->required();
    command->add_option("--timeout", options->timeout_s, "How long to wait, in seconds")
        ->capture_default_str()
        ->check(CLI::Range(1, 86400));
    command->callback([&common, &exit_code, options, may_elect] {
      exit_code = TakeHomeTo(common, *options, may_elect);
    });
    return command;
  };
  add("move", "Move a home to one of its standbys, without losing a write", false)
      ->footer(
          "It returns when REGION serves. Clients see only a short delay.\n"
          "Example:\n"
          "  meridian home move queues eu-west");
  CLI::App* promote = add("promote", "Fail a home over after its region is lost", true);
  promote->add_flag("--force", options->is_forced,
                    "Let REGION go on alone; refused if an election is possible");
  promote->add_flag("--yes,-y", options->yes, kYesHelp)->needs("--force");
  promote->footer(
      "The standby with the latest log is elected, and the home then moves to REGION. An election\n"
      "needs a majority of the voters. Without one, nothing changes, and the command says what\n"
      "--force would lose. If writes may be lost, it prints the time after which they are.\n"
      "Forcing a blank or doubtful copy needs confirmation or --yes.\n"
      "Example:\n"
      "  meridian home promote queues eu-west");
}

}  // namespace

const topology::Placement* HomeOrComplain(const topology::Topology& topology,
                                          const std::string& name) {
  std::string names;
  for (const topology::Placement& placement : topology.placements) {
    if (!placement.IsHome()) continue;
    if (placement.name == name) return &placement;
    names += ' ' + placement.name;
  }
  Complain("there is no home '" + name + "'; " +
           (names.empty() ? "the topology has none" : "there are" + names));
  return nullptr;
}

void AddHomeCommand(CLI::App& app, const CommonOptions& common, int& exit_code) {
  CLI::App* home = app.add_subcommand("home", "Show, move and fail over homes");
  home->require_subcommand(1);
  const auto options = std::make_shared<HomeCommandOptions>();
  CLI::App* status = home->add_subcommand(
      "status", "Show each home's region and standbys, and what losing a region would cost");
  status->add_option("NAME", options->name, "The home's placement (default: all homes)");
  AddViewOptions(*status, options->view, "Print JSON; unknown values are null");
  status->footer("Exit status: 0 every home serves, 1 otherwise.");
  status->callback([&common, &exit_code, options] { exit_code = ShowHomes(common, *options); });

  AddHomeMoves(*home, common, exit_code);

  CLI::App* discarded =
      home->add_subcommand("discarded", "List the writes that a failover has undone");
  discarded->add_option("NAME", options->name, "The home's placement")->required();
  discarded->add_flag("--json", options->view.as_json, "Print JSON");
  discarded->footer(
      "A former home undoes the writes that the new one lacks, and keeps them for seven days.\n"
      "Each line has the time, the region, the log entry, the namespace, and a command as\n"
      "redis-cli quotes it, oldest first.\n"
      "Exit status: 1 some writes cannot be listed, 4 a region's list is missing or incomplete.\n"
      "Example:\n"
      "  meridian home discarded queues");
  discarded->callback(
      [&common, &exit_code, options] { exit_code = ShowDiscarded(common, *options); });
}

}  // namespace meridian::cli
