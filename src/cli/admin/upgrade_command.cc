#include "cli/admin/upgrade_command.h"

#include <algorithm>
#include <cstdio>
#include <memory>

#include "base/format.h"
#include "cli/admin/consent.h"
#include "cli/admin/upgrade_risks.h"
#include "cli/connect.h"
#include "cli/exit_codes.h"
#include "cli/in_force.h"
#include "cli/sandbox/probe.h"
#include "cli/text.h"
#include "cli/view.h"
#include "io/http/http_client.h"
#include "io/loop/clocks.h"
#include "io/process/this_process.h"

namespace meridian::cli {
namespace {

using nlohmann::json;

constexpr Duration kFormatPoll = std::chrono::milliseconds(50);
constexpr std::chrono::seconds kFinalizeWait{15};

// What a process says of its release. Release 0.2 names only its protocol, and 0.1 not even that.
struct ProcessRelease {
  std::string name;
  std::string region;
  bool is_away = false;
  bool answers = false;
  std::string refusal;
  std::string version = "0.1.0";  // All releases up to 0.3 have this one.
  unsigned in_force = kOldestFormat;
  unsigned known = kOldestFormat;
  unsigned newest = kOldestFormat;
};

std::vector<ProcessRelease> AskReleases(const topology::Topology& topology, bool with_away = true) {
  std::vector<ProcessRelease> processes;
  std::vector<topology::Address> addresses;
  for (const topology::Region& region : topology.regions) {
    if (region.state == topology::RegionState::kRemoved || (region.away && !with_away)) continue;
    const auto add = [&](const auto& process) {
      processes.push_back({process.name, region.name, region.away});
      addresses.push_back(process.http);
    };
    std::ranges::for_each(region.nodes, add);
    std::ranges::for_each(region.gateways, add);
  }
  const std::vector<Answer> answers = AskAll(addresses);
  for (std::size_t i = 0; i < answers.size(); ++i) {
    ProcessRelease& process = processes[i];
    const std::optional<json>& status = answers[i].status;
    process.refusal = answers[i].refusal;
    if (!status) continue;
    process.answers = true;
    process.version = status->value("version", process.version);
    if (!status->contains("protocol")) process.in_force = process.known = process.newest = 1;
    const json format = status->value("format", json::object());
    process.in_force = format.value("in_force", process.in_force);
    process.known = format.value("known", process.known);
    process.newest = format.value("newest", process.newest);
  }
  return processes;
}

// The nodes may have been changed since the file was written.
topology::Topology TopologyInForce(const topology::Topology& file) {
  topology::Topology newest = file;
  bool is_told = false;
  for (const topology::Region& region : file.regions) {
    const std::optional<InForce> told = AskRegion(region);
    if (!told || (is_told && told->topology.epoch <= newest.epoch)) continue;
    newest = told->topology;
    is_told = true;
  }
  return newest;
}

bool HasNewestFormat(const ProcessRelease& process) {
  return process.answers && process.in_force == kNewestFormat;
}

bool LacksNewestFormat(const ProcessRelease& process) {
  return process.answers && process.newest < kNewestFormat;
}

void AddRelease(const ProcessRelease& process, Table& table, View& view) {
  json& entry = view.json["processes"][process.name];
  entry = {{"region", process.region}, {"away", process.is_away}, {"answers", process.answers}};
  const std::string region = process.region + (process.is_away ? " (away)" : "");
  if (!process.answers) {
    table.Add(
        {process.name, region, Wrong(process.refusal.empty() ? "down" : "refuses"), "-", "-"});
    if (!process.refusal.empty()) view.complaints.push_back(process.name + ": " + process.refusal);
    return;
  }
  const bool is_upgraded = !LacksNewestFormat(process);
  entry["upgraded"] = is_upgraded;
  entry["format"] = process.in_force;
  entry["version"] = process.version;
  table.Add({process.name, region, is_upgraded ? "yes" : Wrong("no"),
             std::to_string(process.in_force), process.version});
}

// The names of the processes that match, separated by commas.
template <class Predicate>
std::string NamesWhere(const std::vector<ProcessRelease>& processes, const Predicate& matches) {
  std::string names;
  for (const ProcessRelease& process : processes) {
    if (matches(process)) names += (names.empty() ? "" : ", ") + process.name;
  }
  return names;
}

bool KnowsNewestFormat(const ProcessRelease& process) {
  return process.answers && process.known >= kNewestFormat;
}

// Says which processes are too old or, once the upgrade is finalized, lack its format. Empty if
// none.
std::string WhatIsBehind(const std::vector<ProcessRelease>& processes, bool is_final) {
  std::string text;
  const auto add = [&](const char* reason, const auto& matches) {
    const std::string names =
        NamesWhere(processes, [&](const auto& one) { return !one.is_away && matches(one); });
    if (!names.empty()) text += (text.empty() ? "" : "; ") + std::string(reason) + ": " + names;
  };
  add("not upgraded", LacksNewestFormat);
  add("not answering", [](const auto& one) { return !one.answers; });
  add("without the new format so far", [&](const auto& one) {
    return is_final && one.answers && !LacksNewestFormat(one) && !HasNewestFormat(one);
  });
  return text;
}

View UpgradeView(const topology::Topology& file) {
  const std::vector<ProcessRelease> processes = AskReleases(TopologyInForce(file));
  View view;
  Table table({"process", "region", "upgraded", "format", "version"});
  for (const ProcessRelease& process : processes) AddRelease(process, table, view);
  const bool is_final = std::ranges::any_of(processes, KnowsNewestFormat);
  const std::string behind = WhatIsBehind(processes, is_final);
  std::string summary;
  if (is_final) {
    view.json["state"] = "finalized";
    summary =
        "the upgrade is finalized: the system has format " + std::to_string(kNewestFormat) + '\n';
  } else if (behind.empty()) {
    view.json["state"] = "ready";
    summary = "every process that takes part is upgraded; `meridian upgrade finalize` is next\n";
  } else {
    const auto is_silent = [](const auto& one) { return !one.is_away && !one.answers; };
    view.json["state"] = std::ranges::any_of(processes, is_silent) ? "unknown" : "upgrading";
  }
  if (!behind.empty()) summary += behind + '\n';
  if (std::ranges::any_of(processes, &ProcessRelease::is_away)) {
    summary +=
        "regions that are away do not count; a finalized system takes them back only upgraded\n";
  }
  if (std::ranges::any_of(processes, [](const auto& one) { return one.newest < kOldestFormat; })) {
    summary += "format 1 cannot be upgraded in place; see `meridian migrate --help`\n";
  }
  view.text = table.Text() + '\n' + summary;
  view.code = behind.empty() ? kExitOk : kExitNo;
  return view;
}

// Asks the region's nodes in turn, and returns the exit code. It complains unless that is success.
int FinalizeRegion(const topology::Region& region) {
  std::string last = "no node of " + region.name + " answers";
  for (const topology::Node& node : region.nodes) {
    // A node that stands still would carry the order out when it wakes, whatever was said since.
    const Answer probe = AskAll({node.http}).front();
    if (!probe.status && probe.refusal.empty()) continue;
    io::HttpClient client(UrlOf(node.http), kFinalizeWait);
    const Result<io::HttpReply> reply =
        client.Fetch({.method = "POST", .path = "/upgrade/finalize"});
    if (!reply && !client.was_sent()) continue;
    if (!reply) {
      Complain(node.name +
               " has not answered, and may still finalize; see `meridian upgrade status`");
      return kExitMaybe;
    }
    if (reply->status == 200) return kExitOk;
    const json body = json::parse(reply->body, nullptr, false);
    last = body.is_object() ? body.value("message", reply->body) : reply->body;
    if (reply->status == 404) last = "not upgraded: " + node.name;
    if (reply->status < 500) return Complain("not finalized; " + last), kExitNo;
    if (reply->status != 503) return Complain(last + "; see `meridian upgrade status`"), kExitMaybe;
  }
  return Complain("not finalized; " + last), kExitUnavailable;
}

// Returns what is still behind when the time is over.
std::string AwaitNewestFormat(const topology::Topology& topology) {
  const Instant deadline = io::Now().monotonic + kFinalizeWait;
  for (;; io::SleepFor(kFormatPoll)) {
    std::string behind = WhatIsBehind(AskReleases(topology, false), true);
    if (behind.empty() || io::Now().monotonic > deadline) return behind;
  }
}

// Gateways carry the decision to all regions that have any, so one of those is asked for them all.
int FinalizeWhatIsNotFinal(const topology::Topology& topology) {
  const std::vector<ProcessRelease> processes = AskReleases(topology, false);
  const auto is_final_in = [&](const topology::Region& region) {
    return std::ranges::any_of(processes, [&](const ProcessRelease& process) {
      return process.region == region.name && KnowsNewestFormat(process);
    });
  };
  bool is_any_final = std::ranges::any_of(processes, KnowsNewestFormat);
  if (const std::string old = NamesWhere(processes, LacksNewestFormat);
      !old.empty() && !is_any_final) {
    return Complain("not finalized; not upgraded: " + old), kExitNo;
  }
  bool are_linked_final = std::ranges::any_of(topology.regions, [&](const auto& region) {
    return !region.gateways.empty() && is_final_in(region);
  });
  for (const topology::Region& region : topology.regions) {
    if (region.away || region.state == topology::RegionState::kRemoved) continue;
    if (region.gateways.empty() ? is_final_in(region) : std::exchange(are_linked_final, true))
      continue;
    const int code = FinalizeRegion(region);
    if (code != kExitOk && is_any_final)
      Complain("that concerns " + region.name + "; other regions are finalized");
    if (code != kExitOk) return code;
    is_any_final = true;
  }
  return kExitOk;
}

// Nothing is asked if finalizing would be refused, or has been done.
std::vector<std::string> RisksIfReady(const topology::Topology& topology) {
  const std::vector<ProcessRelease> processes = AskReleases(topology, false);
  const bool is_ready =
      WhatIsBehind(processes, false).empty() && std::ranges::none_of(processes, KnowsNewestFormat);
  return is_ready ? RisksOfFinalizing(topology) : std::vector<std::string>();
}

int FinalizeUpgrade(const topology::Topology& file, bool yes) {
  const topology::Topology topology = TopologyInForce(file);
  if (const auto refused = RefusalFor(RisksIfReady(topology), yes)) return *refused;
  if (const int code = FinalizeWhatIsNotFinal(topology); code != kExitOk) return code;
  if (const std::string behind = AwaitNewestFormat(topology); !behind.empty()) {
    return Complain("the upgrade is finalized; " + behind), kExitNo;
  }
  std::printf("the upgrade is finalized: the system has format %u\n", unsigned{kNewestFormat});
  for (const topology::Region& region : topology.regions) {
    if (!region.away) continue;
    std::printf("%s is away, and can rejoin only with this release\n", region.name.c_str());
  }
  return kExitOk;
}

}  // namespace

void AddUpgradeCommand(CLI::App& app, const CommonOptions& common, int& exit_code) {
  CLI::App* upgrade = app.add_subcommand("upgrade", "Follow and finalize a rolling upgrade");
  upgrade->require_subcommand(1);
  CLI::App* status = upgrade->add_subcommand("status", "Show which processes run this release");
  const auto options = std::make_shared<ViewOptions>();
  AddViewOptions(*status, *options, "Print the upgrade's state and each process's release as JSON");
  status->footer(
      "Exit status: 0 every process answers, runs this release and, once that is finalized, has "
      "its\n"
      "format; 1 otherwise. Regions that are away do not count.\n"
      "Example:\n  meridian upgrade status --watch");
  status->callback([&common, &exit_code, options] {
    const auto file = TopologyOrComplain(common);
    exit_code =
        file ? Show([&] { return UpgradeView(*file); }, *options, common.color) : kExitUsage;
  });
  CLI::App* finalize = upgrade->add_subcommand("finalize", "Raise the format version permanently");
  const auto yes = std::make_shared<bool>();
  finalize->add_flag("--yes", *yes, kYesHelp);
  finalize->footer(
      "Every process must be up and run this release, except in regions that are away.\n"
      "Afterwards no process can go back to an older format. The command can be repeated.\n"
      "It asks first if Redis databases have no home, and names the commands that they will "
      "refuse.\n"
      "Exit status: 0 all those processes have the new format, 1 refused or some lack it so far,\n"
      "2 --yes is needed, 4 no node answers, 5 it is not known whether it was finalized.\n"
      "Example:\n  meridian upgrade finalize");
  finalize->callback([&common, &exit_code, yes] {
    const auto file = TopologyOrComplain(common);
    exit_code = file ? FinalizeUpgrade(*file, *yes) : kExitUsage;
  });
}

}  // namespace meridian::cli
