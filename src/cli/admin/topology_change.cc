#include "cli/admin/topology_change.h"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <iterator>
#include <memory>
#include <nlohmann/json.hpp>

#include "base/capability.h"
#include "cli/admin/consent.h"
#include "cli/admin/key_move_survey.h"
#include "cli/admin/order.h"
#include "cli/admin/reachability.h"
#include "cli/admin/region_progress.h"
#include "cli/admin/region_states.h"
#include "cli/admin/size_survey.h"
#include "cli/admin/topology_report.h"
#include "cli/connect.h"
#include "cli/exit_codes.h"
#include "cli/in_force.h"
#include "cli/text.h"
#include "client/topology_file.h"
#include "io/http/http_client.h"
#include "io/loop/clocks.h"
#include "io/process/files.h"
#include "io/process/this_process.h"
#include "topology/next_topology.h"
#include "topology/topology_plan.h"

namespace meridian::cli {
namespace {

using nlohmann::json;

constexpr std::chrono::milliseconds kLookTimeout{1000};
constexpr Duration kBetweenLooks = std::chrono::milliseconds(500);

struct ChangeOptions {
  std::string file;
  std::uint64_t version = 0;
  bool watch = false;
  bool yes = false;
  bool as_json = false;
  std::uint64_t timeout_s = 600;
};

// How far the region is, as all its nodes tell; null when none answers.
json LookAt(const topology::Region& region) {
  std::vector<json> pages;
  for (const topology::Node& node : region.nodes) {
    io::HttpClient client(UrlOf(node.http), kLookTimeout);
    const auto reply = client.Fetch({.method = "GET", .path = "/topology"});
    if (reply && reply->status == 200) pages.push_back(json::parse(reply->body, nullptr, false));
  }
  json progress = RegionProgress(pages);
  if (progress.contains("joining")) progress["region_state"] = LookAtRegion(region).ToJson();
  return progress;
}

// Shows each region; true when all are complete at the newest epoch of any, and at `version` or
// later.
bool Show(const topology::Topology& topology, const ChangeOptions& options, std::string& shown) {
  std::uint64_t newest = options.version;
  json all = json::object();
  for (const topology::Region& region : topology.regions) {
    if (region.state == topology::RegionState::kRemoved) continue;
    all[region.name] = LookAt(region);
    newest = std::max(newest, EpochOf(all[region.name]));
  }
  bool complete = true;
  std::string text;
  for (const topology::Region& region : topology.regions) {
    if (region.state == topology::RegionState::kRemoved) continue;
    const json& look = all[region.name];
    complete =
        complete && !look.is_null() && look.value("complete", false) && EpochOf(look) == newest;
    text += ProgressLine(region.name, look, newest) + "\n";
  }
  text += KeyMoveLines(all);
  if (options.as_json) text = all.dump(2) + "\n";
  if (text != shown) std::fputs(text.c_str(), stdout);
  std::fflush(stdout);
  shown = std::move(text);
  return complete;
}

int Watch(const topology::Topology& topology, const ChangeOptions& options) {
  const Instant deadline = io::Now().monotonic + std::chrono::seconds(options.timeout_s);
  std::string shown;
  while (!Show(topology, options, shown)) {
    if (std::ferror(stdout) != 0) return kExitOk;  // nobody reads it any more; main says the rest
    if (io::Now().monotonic >= deadline) {
      Complain("not complete yet");
      return kExitNo;
    }
    io::SleepFor(kBetweenLooks);
  }
  return kExitOk;
}

int Status(const CommonOptions& common, const ChangeOptions& options) {
  const auto topology = TopologyOrComplain(common);
  if (!topology) return kExitUsage;
  if (options.watch) return Watch(*topology, options);
  std::string shown;
  return Show(*topology, options, shown) ? kExitOk : kExitNo;
}

// Of a change from what is in force. Also of what a change that is under way has brought and the
// next one would take away again.
std::vector<std::string> RisksOf(const InForce& told, const topology::TopologyPlan& plan,
                                 const topology::Topology& next) {
  std::vector<std::string> risks = plan.risks;
  for (const std::string& risk : topology::Compare(told.topology, next).risks) {
    if (std::ranges::find(risks, risk) == risks.end()) risks.push_back(risk);
  }
  std::ranges::copy(UnreachableIn(told.everybody, next), std::back_inserter(risks));
  return risks;
}

// What the nodes say that decide about changes; nothing after telling why.
std::optional<InForce> DecidersOrComplain(const CommonOptions& common, int& exit_code) {
  exit_code = kExitUsage;
  const auto known = FileOrComplain(common);
  if (!known) return std::nullopt;
  auto told = AskDecidingRegion(*known);
  if (told) return told;
  exit_code = kExitUnavailable;
  const auto elsewhere = AskInForce(*known);
  const topology::Region* region = (elsewhere ? elsewhere->topology : *known).DecidingRegion();
  Complain("no node of " + (region == nullptr ? std::string("the topology") : region->name) +
           " answers, where changes are decided");
  return std::nullopt;
}

// Its risks are shown with the question about them.
void PrintPlan(const topology::Topology& present, const topology::Topology& next,
               topology::TopologyPlan plan) {
  plan.risks.clear();
  std::printf("epoch %s to %s\n%s", std::to_string(present.epoch.value).c_str(),
              std::to_string(present.epoch.value + 1).c_str(),
              PlanText(plan, AskSizes(present, next, plan)).c_str());
  std::fflush(stdout);
}

int Apply(const CommonOptions& common, const ChangeOptions& options) {
  const Result<Bytes> text = io::ReadFile(options.file);
  if (!text) return Complain(text.error().message), kExitUsage;
  auto file = client::ParseTopologyFile(options.file, *text);
  if (!file) return Complain(file.error().message), kExitUsage;
  const bool has_epoch = file->topology.epoch != Epoch{};
  if (has_epoch && options.version == 0) {
    return Complain("--version is required for a file that has an `epoch`"), kExitUsage;
  }
  if (!has_epoch) file->topology.epoch = {options.version};
  int exit_code = kExitOk;
  const auto told = DecidersOrComplain(common, exit_code);
  if (!told) return exit_code;
  auto [next, plan] = topology::PlanFile(told->serving, *file);
  const bool moves_keys = !SurveyKeyMove(told->serving.topology, next, plan).empty();
  for (const std::string& refusal : plan.refusals) Complain(refusal);
  if (!plan.refusals.empty()) return kExitNo;
  CountChangesFromDecided(told->serving.topology, told->topology, next, plan);
  if (!has_epoch || moves_keys) PrintPlan(told->serving.topology, next, plan);
  if (const auto refused = RefusalFor(RisksOf(*told, plan, next), options.yes)) return *refused;
  ChangeOptions order = options;
  if (!has_epoch) order.version = next.epoch.value;
  // The node refuses the version if another change has come between.
  const int ordered = GiveOrder(*told->everybody.DecidingRegion(), ApplyCall(order.version, *text));
  if (ordered != kExitOk || !options.watch) return ordered;
  return Watch(next, order);
}

int Back(const CommonOptions& common, const ChangeOptions& options) {
  int exit_code = kExitOk;
  const auto told = DecidersOrComplain(common, exit_code);
  if (!told) return exit_code;
  const auto risks = topology::Compare(told->topology, told->serving.topology).risks;
  if (const auto refused = RefusalFor(risks, options.yes)) return *refused;
  const int ordered = GiveOrder(
      *told->everybody.DecidingRegion(),
      {.method = "DELETE", .path = "/topology?version=" + std::to_string(options.version)});
  if (ordered != kExitOk || !options.watch) return ordered;
  return Watch(told->serving.topology, options);
}

}  // namespace

void AddTopologyChanges(CLI::App& topology, const CommonOptions& common, int& exit_code) {
  const auto options = std::make_shared<ChangeOptions>();
  const auto watchable = [&](CLI::App* command) {
    command->add_flag("--watch", options->watch, "Print each stage until the change is complete");
    command->add_option("--timeout", options->timeout_s, "How long to watch, in seconds");
  };
  CLI::App* apply = topology.add_subcommand("apply", "Apply a topology file as the next epoch");
  apply->add_option("FILE", options->file)->required();
  apply->add_option("--version", options->version,
                    "The new epoch: the current one + 1. Not needed for a file without `epoch`");
  apply->add_flag("--yes,-y", options->yes, kYesHelp);
  watchable(apply);
  apply->footer(
      "Start new nodes with this file first. Partitions then move while the system serves. Risks\n"
      "of data loss and unreachable new processes are shown first, and need confirmation or\n"
      "--yes. Of two concurrent changes one wins; the other exits with status 1.\n"
      "For a file without `epoch`, the plan is shown, and is committed only if the topology has\n"
      "not changed in the meantime.\n"
      "Example:\n"
      "  meridian topology apply next.yaml --version 2 --watch");
  apply->callback([&common, &exit_code, options] { exit_code = Apply(common, *options); });

  CLI::App* back = topology.add_subcommand(
      "back", "Roll back a change while its partitions are still being copied");
  back->add_option("--version", options->version, "The new epoch: the current one + 1")->required();
  back->add_flag("--yes,-y", options->yes, kYesHelp);
  watchable(back);
  back->footer("Example:\n  meridian topology back --version 3");
  back->callback([&common, &exit_code, options] { exit_code = Back(common, *options); });

  CLI::App* status = topology.add_subcommand("status", "Show each region's epoch and progress");
  watchable(status);
  status->add_flag("--json", options->as_json, "Print JSON");
  status->footer("Exit status: 1 while a change is in progress.");
  status->callback([&common, &exit_code, options] { exit_code = Status(common, *options); });
}

}  // namespace meridian::cli
