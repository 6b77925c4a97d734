#include "cli/admin/region_command.h"

#include <algorithm>
#include <cstdio>
#include <memory>
#include <string>
#include <vector>

#include "cli/admin/home_evacuation.h"
#include "cli/admin/home_survey.h"
#include "cli/admin/region_orders.h"
#include "cli/admin/region_states.h"
#include "cli/credentials_folder.h"
#include "cli/exit_codes.h"
#include "cli/in_force.h"
#include "cli/text.h"
#include "cli/view.h"
#include "io/process/files.h"
#include "io/security/environment_credentials.h"
#include "topology/links.h"
#include "topology/region_change.h"
#include "topology/topology_writer.h"

namespace meridian::cli {
namespace {

struct RegionChangeOptions {
  topology::NewRegion region;
  std::string out;
  std::string authority;  // the folder; empty: see AuthorityFolder
  bool for_good = false;
};

// What the next topology is made from: that which is in force, not a file that may be older.
std::optional<topology::Topology> PresentOrComplain(const CommonOptions& common, int& exit_code) {
  exit_code = kExitUsage;
  const auto known = FileOrComplain(common);
  if (!known) return std::nullopt;
  exit_code = kExitUnavailable;
  const auto told = AskDecidingRegion(*known);
  if (told) return told->topology;
  Complain(
      "no node of the deciding region answers; a topology made without it could not be applied; if "
      "that region is lost, run `meridian topology take-over` first");
  return std::nullopt;
}

int WriteNext(const Result<topology::Topology>& next, const std::string& out,
              const std::string& before) {
  if (!next) return Complain(next.error().message), kExitUsage;
  const std::string epoch = std::to_string(next->epoch.value);
  const std::string file = out.empty() ? "topology-" + epoch + ".yaml" : out;
  const auto written = io::WriteFile(file, topology::WriteOperatorFile(*next), 0644);
  if (!written) return Complain(written.error().message), kExitUnavailable;
  const bool may_have_moved = std::ranges::any_of(next->placements, &topology::Placement::HasLog);
  std::printf("%s is the next topology, epoch %s. %s. Then:\n%s", file.c_str(), epoch.c_str(),
              may_have_moved ? "It is not applied yet" : "Nothing has changed yet", before.c_str());
  std::printf("  meridian topology plan %s\n  meridian topology apply %s --version %s\n",
              ShellQuoted(file).c_str(), ShellQuoted(file).c_str(), epoch.c_str());
  std::printf("  meridian region status --watch\n");
  return kExitOk;
}

// Makes the keys of the region's processes, where the system has keys, and says what to do with
// them.
Result<std::string> KeysFor(const CommonOptions& common, const topology::Topology& next,
                            const RegionChangeOptions& options) {
  if (io::EnvironmentCredentials() == nullptr) return std::string();
  const CredentialsFolder folder(options.authority.empty() ? AuthorityFolder(common)
                                                           : options.authority);
  Result<io::Authority> authority = folder.LoadAuthority();
  if (!authority) return authority.failure();
  std::vector<std::string> names;
  const topology::Region& region = *next.FindRegion(options.region.name);
  for (const topology::Node& node : region.nodes) names.push_back(node.name);
  for (const topology::Gateway& gateway : region.gateways) names.push_back(gateway.name);
  constexpr io::Days kLast{365};
  const auto issued = folder.Issue(*authority, next, names, kLast);
  if (!issued) return issued.failure();
  if (const auto done = folder.ReissueClients(*authority, kLast); !done) return done.failure();
  std::string text = "  copy each process's credentials to its host:";
  for (const std::string& name : *issued) text += ' ' + folder.FileOf(name);
  return text +
         "\n  redistribute the credentials files of clients that will use it: they now include its "
         "public key\n";
}

int AddOne(const CommonOptions& common, const RegionChangeOptions& options) {
  int exit_code = kExitOk;
  const auto present = PresentOrComplain(common, exit_code);
  if (!present) return exit_code;
  const auto next = topology::WithRegion(*present, options.region);
  if (!next) return Complain(next.error().message), kExitUsage;
  const Result<std::string> keys = KeysFor(common, *next, options);
  if (!keys) return Complain(keys.error().message), kExitUsage;
  const RegionId like = present->FindRegion(options.region.like)->id;
  for (const topology::Placement& placement : present->placements) {
    if (placement.IsHome() && !placement.restricted) {
      std::printf("placement %s is a home, so %s forwards to %s\n", placement.name.c_str(),
                  options.region.name.c_str(),
                  HasStandbys(placement) ? "wherever that is, and is no standby"
                                         : present->FindRegion(placement.home)->name.c_str());
    }
    if (!placement.restricted || !placement.replicas.contains(like)) continue;
    std::printf("placement %s is restricted, so %s does not get it\n", placement.name.c_str(),
                options.region.name.c_str());
  }
  return WriteNext(next, options.out,
                   *keys + "  start the nodes and gateways of " + options.region.name +
                       " with this file; they wait until it is applied\n");
}

// Such a home answers nothing while it has one voter, which is from the first stage to the second.
bool WouldStopAHome(const topology::Topology& topology, const topology::Region& region) {
  for (const topology::Placement& placement : topology.placements) {
    if (placement.survives != topology::Survives::kRegion || !placement.IsServedIn(region.id) ||
        placement.Staying().size() != 2) {
      continue;
    }
    Complain("home " + placement.name + " cannot survive a region without " + region.name +
             "; first give it another standby, or make it `survives: node`");
    return true;
  }
  return false;
}

int RemoveOne(const CommonOptions& common, const RegionChangeOptions& options) {
  int exit_code = kExitOk;
  const auto present = PresentOrComplain(common, exit_code);
  if (!present) return exit_code;
  const topology::Region* region = present->FindRegion(options.region.name);
  const bool leaves = region != nullptr && region->state == topology::RegionState::kLeaving;
  const auto next =
      topology::WithoutRegion(*present, options.region.name, leaves || options.for_good);
  if (!next || region == nullptr) return WriteNext(next, options.out, "");
  if (!leaves && !options.for_good && WouldStopAHome(*present, *region)) return kExitNo;
  exit_code = MoveHomesFrom(*present, region->id);
  if (exit_code == kExitOk && leaves && !options.for_good) {
    exit_code = AwaitEndOfVoting(*present, region->id);
  }
  return exit_code == kExitOk ? WriteNext(next, options.out, "") : exit_code;
}

View StatesView(const topology::Topology& topology) {
  View view;
  view.json = nlohmann::json::object();
  Table table({"region", "state", "to hold", "missing", "done", "received", "left", "waits for"});
  for (const topology::Region& region : topology.regions) {
    const RegionLook look = LookAtRegion(region);
    view.json[region.name] = look.ToJson();
    table.Add(look.Cells(region.name));
    view.text += look.Remarks(region.name);
    if (!look.IsSettled()) view.code = kExitNo;
    for (const topology::Placement& placement : topology.placements) {
      if (placement.leaving != region.id || view.json[region.name].contains("giving_up")) continue;
      view.text += region.name + " is to give up placement " + placement.name;
      view.text += ", and does not report its progress\n";
      view.code = kExitNo;
    }
  }
  for (const topology::Link& link : topology.links) {
    if (link.paused) view.text += "the " + LinkName(topology, link) + " is paused\n";
  }
  view.text.insert(0, table.Text());
  return view;
}

int ShowStates(const CommonOptions& common, const ViewOptions& options) {
  auto topology = TopologyOrComplain(common);
  if (!topology) return kExitUsage;
  bool is_first = true;
  const auto look = [&] {
    // The system makes epochs of its own while this watches.
    auto newer = std::exchange(is_first, false) ? std::nullopt : AskInForce(*topology);
    if (newer) topology = std::move(newer->everybody);
    return StatesView(*topology);
  };
  return Show(look, options, common.color);
}

void AddChanges(CLI::App& region, const CommonOptions& common, int& exit_code) {
  const auto options = std::make_shared<RegionChangeOptions>();
  const auto writes = [&](CLI::App* command) {
    command->add_option("NAME", options->region.name)->required();
    command->add_option("--out", options->out, "The file to write (default: topology-EPOCH.yaml)");
  };
  CLI::App* add = region.add_subcommand("add", "Write the next topology file, with a region added");
  writes(add);
  add->add_option("--like", options->region.like,
                  "The region to use as a template for nodes, replication factors and gateways")
      ->required();
  add->add_option("--from", options->region.from,
                  "The region to copy the data from; it must hold all that the new one is to hold "
                  "(default: the nearest)");
  add->add_option(
         "--hosts", options->region.hosts,
         "The hosts of its nodes, and optionally then of its gateways (default: those of --like)")
      ->delimiter(',');
  add->add_option("--authority", options->authority,
                  "The CA directory that issues its credentials, if the system uses any (default: "
                  "credentials, else the sandbox's)");
  add->footer(
      "The new region bootstraps from the others while they serve, and refuses reads until it\n"
      "holds everything.\n"
      "Example:\n"
      "  meridian region add sa-east --like eu-west --hosts 10.4.0.1,10.4.0.2,10.4.0.3");
  add->callback([&common, &exit_code, options] { exit_code = AddOne(common, *options); });

  CLI::App* remove =
      region.add_subcommand("remove", "Write the next topology file, with a region removed");
  writes(remove);
  remove->add_flag("--dead", options->for_good,
                   "The region no longer runs: remove it without waiting for its data");
  remove->footer(
      "Removal has two stages. First the region leaves: it refuses writes and replicates what it\n"
      "has. When `meridian region status` shows that the others hold all of it, the same command\n"
      "writes the topology that removes it permanently.\n"
      "A home with standbys is moved out of the region at once. If the region is dead, run\n"
      "`meridian home promote` first.\n"
      "Example:\n"
      "  meridian region remove eu-west");
  remove->callback([&common, &exit_code, options] { exit_code = RemoveOne(common, *options); });
}

}  // namespace

void AddRegionCommand(CLI::App& app, const CommonOptions& common, int& exit_code) {
  CLI::App* region = app.add_subcommand("region", "Add, remove, drain and check regions");
  region->require_subcommand(1);
  AddChanges(*region, common, exit_code);
  AddRegionOrders(*region, common, exit_code);
  CLI::App* status =
      region->add_subcommand("status", "Show each region's progress in joining or leaving");
  const auto options = std::make_shared<ViewOptions>();
  AddViewOptions(*status, *options, "Print JSON");
  status->footer(
      "`to hold` counts the mutations that a joining region must receive, or that the others must\n"
      "hold before a leaving region can be removed.\n"
      "Exit status: 1 while a change is in progress.");
  status->callback([&common, &exit_code, options] { exit_code = ShowStates(common, *options); });
}

}  // namespace meridian::cli
