#include "cli/admin/region_orders.h"

#include <cstdio>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "cli/admin/drain_clients.h"
#include "cli/admin/home_evacuation.h"
#include "cli/admin/home_links.h"
#include "cli/admin/order.h"
#include "cli/admin/region_check.h"
#include "cli/admin/region_states.h"
#include "cli/admin/region_survey.h"
#include "cli/connect.h"
#include "cli/exit_codes.h"
#include "cli/in_force.h"
#include "cli/sandbox/probe.h"
#include "cli/text.h"
#include "io/http/http_client.h"
#include "io/loop/clocks.h"
#include "io/process/this_process.h"
#include "topology/region_change.h"
#include "topology/topology_writer.h"

namespace meridian::cli {
namespace {

using topology::RegionState;

constexpr Duration kBetweenPolls = std::chrono::milliseconds(500);
constexpr Duration kHomesSettleIn = std::chrono::seconds(15);
constexpr std::chrono::milliseconds kOrderTimeout{2000};

struct RegionOrderOptions {
  std::string region;
  std::uint64_t timeout_s = 600;
  std::uint64_t wait_s = 8;  // A node that has just died is noticed within four seconds.
  bool as_json = false;
  bool fails_if_loading = false;
  bool is_forced = false;
  bool disconnects = false;
};

// Null after telling which there are.
const topology::Region* NamedOrComplain(const topology::Topology& topology,
                                        const std::string& name) {
  const topology::Region* region = topology.FindRegion(name);
  if (region != nullptr) return region;
  std::string names;
  for (const topology::Region& each : topology.regions) names += ' ' + each.name;
  Complain("there is no region '" + name + "'; there are" + names);
  return nullptr;
}

api::Inquiry Inquire(api::Question question, const topology::Topology& topology,
                     const std::string& region, std::uint64_t patience_s) {
  api::Inquiry inquiry(question, topology, topology.FindRegion(region)->id,
                       std::chrono::seconds(patience_s));
  RunInquiry(inquiry);
  return inquiry;
}

RegionReport CheckForClients(const topology::Topology& topology,
                             const RegionOrderOptions& options) {
  const Instant deadline = io::Now().monotonic + std::chrono::seconds(options.wait_s);
  const api::Inquiry inquiry =
      Inquire(api::Question::kFitForClients, topology, options.region, options.wait_s);
  // A region can be back before the failover that its loss has caused is over.
  const Instant awaits_homes_until = std::min(deadline, io::Now().monotonic + kHomesSettleIn);
  const bool is_safe = inquiry.Judge().safety == api::Safety::kSafe;
  const auto is_out = [](const auto& one) {
    const HomeSurvey& home = one.second;
    return HasStandbys(*home.placement) && !home.Serves() && !home.is_forbidden;
  };
  for (;; io::SleepFor(kBetweenPolls)) {
    const HomeSurveys homes = SurveyHomesFor(topology, inquiry.region());
    if (!is_safe || std::ranges::none_of(homes, is_out) ||
        io::Now().monotonic >= awaits_homes_until)
      return ReportOn(inquiry, homes);
  }
}

int Check(const CommonOptions& common, const RegionOrderOptions& options) {
  const auto topology = TopologyOrComplain(common);
  if (!topology || NamedOrComplain(*topology, options.region) == nullptr) return kExitUsage;
  const RegionReport report = CheckForClients(*topology, options);
  std::fputs((options.as_json ? report.json.dump(2) + "\n" : report.text).c_str(), stdout);
  return report.exit_code;
}

// Until `is_done` says so, or time is over. False then, after telling.
bool Await(const std::function<bool()>& is_done, std::uint64_t timeout_s, const char* what) {
  const Instant deadline = io::Now().monotonic + std::chrono::seconds(timeout_s);
  while (!is_done()) {
    if (io::Now().monotonic >= deadline) return Complain(what), false;
    io::SleepFor(kBetweenPolls);
  }
  return true;
}

// Changes the region by the next epoch, so that all processes know; by none when it is so already.
int ChangeRegion(
    const CommonOptions& common, const std::string& name,
    const std::function<Result<topology::Topology>(const topology::Topology&)>& change) {
  const auto known = FileOrComplain(common);
  if (!known) return kExitUsage;
  const auto told = AskDecidingRegion(*known);
  if (!told) {
    Complain("no node of the deciding region answers, or it refuses these credentials");
    return kExitUnavailable;
  }
  const topology::Region* region = NamedOrComplain(told->topology, name);
  if (region == nullptr) return kExitUsage;
  const auto next = change(told->topology);
  if (!next) return Complain(next.error().message), kExitNo;
  const topology::Region& after = *next->FindRegion(name);
  if (after.state == region->state && after.away == region->away) return kExitOk;
  return GiveOrder(*told->everybody.DecidingRegion(),
                   ApplyCall(next->epoch.value, topology::WriteTopology(*next)));
}

int SetState(const CommonOptions& common, const std::string& name, RegionState state) {
  return ChangeRegion(common, name,
                      [&](const auto& present) { return WithState(present, name, state); });
}

int CallAway(const CommonOptions& common, const RegionOrderOptions& options) {
  const int code = ChangeRegion(common, options.region, [&](const auto& present) {
    return WithAway(present, options.region, true);
  });
  if (code != kExitOk) return code;
  std::printf("garbage collection no longer waits for %s; it counts again when it has caught up\n",
              options.region.c_str());
  return kExitOk;
}

// The check and the change are of one epoch, so two drains at once cannot both pass.
Result<topology::Topology> WithDrained(const topology::Topology& present,
                                       const RegionOrderOptions& options, bool& is_forbidden) {
  if (!options.is_forced && present.FindRegion(options.region)->state == RegionState::kServing) {
    const api::Verdict verdict =
        Inquire(api::Question::kFitToDrain, present, options.region, options.wait_s).Judge();
    if (verdict.safety != api::Safety::kSafe) {
      std::fputs(ReasonsText(verdict).c_str(), stdout);
      std::fflush(stdout);
      return Fail(ErrorCode::kInvalidArgument,
                  "nothing was changed, because clients would have nowhere to go; --force drains "
                  "it anyway");
    }
  }
  Result<topology::Topology> next = WithState(present, options.region, RegionState::kDrained);
  if (!next) return next;
  const int moved = MoveHomesFrom(present, present.FindRegion(options.region)->id);
  is_forbidden = moved == kExitUsage;
  if (is_forbidden) return Fail(ErrorCode::kInvalidArgument, options.region + " was not drained");
  if (moved != kExitOk && !options.is_forced) {
    return Fail(ErrorCode::kInvalidArgument,
                options.region + " was not drained, because a home may still be there; --force " +
                    "drains it anyway");
  }
  return next;
}

int Drain(const CommonOptions& common, const RegionOrderOptions& options) {
  bool is_forbidden = false;
  const int set = ChangeRegion(common, options.region, [&](const auto& present) {
    return WithDrained(present, options, is_forbidden);
  });
  if (set != kExitOk) return is_forbidden ? kExitUsage : set;
  std::printf("waiting until %s has heard of it, and the others hold all that it has\n",
              options.region.c_str());
  std::fflush(stdout);
  const auto topology = TopologyOrComplain(common);
  if (!topology || NamedOrComplain(*topology, options.region) == nullptr) return kExitUsage;
  const RegionId drained = topology->FindRegion(options.region)->id;
  for (const topology::Placement& placement : topology->placements) {
    if (HasStandbys(placement) || placement.home != drained) continue;
    Complain("warning: home " + placement.name + " stays in " + options.region +
             ", and stops serving in every region if that is stopped");
  }
  api::Verdict verdict;
  WatchClientsDuring(*topology->FindRegion(drained), options.disconnects, [&] {
    verdict =
        Inquire(api::Question::kFitToStop, *topology, options.region, options.timeout_s).Judge();
  });
  const std::vector<std::string> of_homes = HomesNeeding(*topology, drained);
  if (verdict.safety == api::Safety::kSafe && of_homes.empty()) {
    std::printf("safe: every other region holds all that %s has\n", options.region.c_str());
    return kExitOk;
  }
  std::string reasons;
  for (const std::string& reason : verdict.reasons) reasons += ' ' + reason;
  for (const std::string& reason : of_homes) reasons += ' ' + reason;
  Complain(options.region + " is drained, but stopping it is not known to be safe." + reasons);
  return kExitNo;
}

// Returns false, after saying why, if a node that answers is still loading in the end.
bool AwaitEndOfLoading(const topology::Region& region) {
  std::vector<topology::Address> nodes;
  nodes.reserve(region.nodes.size());
  for (const topology::Node& node : region.nodes) nodes.push_back(node.http);
  std::string why;
  const auto has_loaded = [&] {
    why.clear();
    for (const Answer& answer : AskAll(nodes)) {
      if (answer.status) why = answer.status->value("why_loading", why);
    }
    return why.empty();
  };
  if (Await(has_loaded, 10, "the region no longer waits for others, but does not serve yet")) {
    return true;
  }
  return Complain(why), false;
}

// Tells every process, because a region in this plight may have lost some of them.
int Admit(const topology::Region& region, bool fails_if_loading) {
  const auto admits = [](const topology::Address& http) {
    io::HttpClient client(UrlOf(http), kOrderTimeout);
    const auto reply = client.Fetch({.method = "POST", .path = "/region/admit"});
    // The previous release does not know the path, and admits clients by itself after 20 s.
    return reply && (reply->status == 200 || reply->status == 404);
  };
  bool was_heard = false;
  for (const topology::Gateway& gateway : region.gateways) was_heard |= admits(gateway.http);
  for (const topology::Node& node : region.nodes) was_heard |= admits(node.http);
  if (!was_heard)
    return Complain("no process of " + region.name + " accepted the request"), kExitUnavailable;
  if (!AwaitEndOfLoading(region) && fails_if_loading) return kExitNo;
  std::printf("%s no longer waits to catch up; it may show stale and deleted data\n",
              region.name.c_str());
  return kExitOk;
}

// The deciding region may be another one, and news takes a moment.
int AwaitUndrained(const topology::Region& region) {
  const auto has_heard = [&] {
    const auto told = AskRegion(region);
    return told && told->topology.FindRegion(region.id)->state != RegionState::kDrained;
  };
  const char* const late = "it is undrained, but has not heard so; see `meridian topology status`";
  return Await(has_heard, 15, late) ? kExitOk : kExitNo;
}

int Undrain(const CommonOptions& common, const RegionOrderOptions& options) {
  const auto topology = TopologyOrComplain(common);
  const topology::Region* region = topology ? NamedOrComplain(*topology, options.region) : nullptr;
  if (region == nullptr) return kExitUsage;
  if (options.is_forced && (region->away || !topology::Topology::Serves(*region))) {
    return Complain(region->name + " is away, leaving or removed, which --force does not undo"),
           kExitNo;
  }
  if (options.is_forced) {
    const int admitted = Admit(*region, options.fails_if_loading);
    if (admitted != kExitOk) return admitted;
  } else {
    const RegionReport report = CheckForClients(*topology, options);
    if (report.exit_code != kExitOk) {
      std::fputs(report.text.c_str(), stdout);
      std::fflush(stdout);
      return Complain("nothing was changed; --force undrains it anyway"), report.exit_code;
    }
  }
  if (region->state == RegionState::kServing) return kExitOk;
  const int set = SetState(common, options.region, RegionState::kServing);
  return set == kExitOk ? AwaitUndrained(*region) : set;
}

int Rescue(const CommonOptions& common, const RegionOrderOptions& options) {
  const auto topology = TopologyOrComplain(common);
  const topology::Region* region = topology ? NamedOrComplain(*topology, options.region) : nullptr;
  if (region == nullptr) return kExitUsage;
  if (region->state != RegionState::kRemoved) {
    return Complain(options.region + " was not removed: it replicates its data automatically"),
           kExitUsage;
  }
  std::string shown;
  // Each gateway ships only its own partitions, so all are ordered to. The first one reports.
  const auto is_in = [&] {
    std::optional<std::string> report;
    for (const topology::Gateway& gateway : region->gateways) {
      io::HttpClient client(UrlOf(gateway.http), kOrderTimeout);
      const auto reply = client.Fetch({.method = "POST", .path = "/region/rescue"});
      if (reply && reply->status == 200 && !report) report = reply->body;
    }
    if (!report) return false;
    const RegionLook look(RegionState::kServing, nlohmann::json::parse(*report, nullptr, false));
    const std::string line = look.Sentence();
    if (line != shown) std::printf("%s\n", line.c_str());
    std::fflush(stdout);
    shown = line;
    return look.State() == "left";
  };
  if (!Await(is_in, options.timeout_s,
             "the rescue is incomplete; its gateways and nodes must be running and connected to "
             "the other regions")) {
    return kExitNo;
  }
  std::printf("the others hold all that %s has%s\n", options.region.c_str(),
              HasHomes(*topology) ? " outside homes. Writes to a home that only it has are neither "
                                    "rescued nor listed, and are lost with its disks"
                                  : "; its machines are free now");
  return kExitOk;
}

}  // namespace

void AddRegionOrders(CLI::App& region, const CommonOptions& common, int& exit_code) {
  using Run = int (*)(const CommonOptions&, const RegionOrderOptions&);
  const auto add = [&](const char* name, const char* help, const char* footer, Run run) {
    const auto options = std::make_shared<RegionOrderOptions>();
    CLI::App* command = region.add_subcommand(name, help);
    command->add_option("NAME", options->region)->required();
    command->footer(footer);
    command->callback([&common, &exit_code, options, run] { exit_code = run(common, *options); });
    return std::pair(command, options);
  };
  const auto [check, checked] = add(
      "check", "Check whether a region is up to date, and what its failure would lose or has lost",
      "Exit status 0: it serves, it holds all that the others had acknowledged when the check\n"
      "began, and a Merkle comparison finds no row that differs.\nExample:\n  meridian region "
      "check us-east",
      Check);
  check->add_flag("--json", checked->as_json, "Print JSON");
  check->add_option("--wait", checked->wait_s, "Seconds to wait for the region to catch up");
  const auto [drain, drained] =
      add("drain", "Send a region's clients elsewhere, and wait until its writes are replicated",
          "Once the region learns of the drain, its /ready/region answers 503, and Sentinel\n"
          "clients are moved. It still serves the others, and those that write are listed.\n"
          "Homes with standbys are moved to another region first.\n"
          "Example:\n"
          "  meridian region drain us-east",
          Drain);
  drain->add_option("--timeout", drained->timeout_s, "How long to wait, in seconds");
  drain->add_flag("--force", drained->is_forced,
                  "Drain even if no other region accepts clients, or a home cannot move");
  drain->add_flag("--disconnect", drained->disconnects,
                  "Close its Redis connections, and refuse all clients' writes until undrain");
  const auto [undrain, undrained] =
      add("undrain", "Let clients return to a region once it has caught up",
          "Example:\n  meridian region undrain us-east", Undrain);
  undrain->add_flag("--force", undrained->is_forced,
                    "Undrain even if it has not caught up, as when the other regions are lost");
  undrain
      ->add_flag(
          "--fail-if-loading", undrained->fails_if_loading,
          "With --force: exit 1, and leave a drain in place, if a node still loads after 10 s")
      ->needs("--force");
  undrain->add_option("--wait", undrained->wait_s, "Seconds to wait for the region to catch up");
  add("away", "Stop keeping log entries and tombstones for an unreachable region",
      "The region stays part of the system. When it returns, it keeps its unreplicated writes,\n"
      "applies the deletes that it missed, and rejoins automatically. Until then, reads at\n"
      "each_quorum are refused.\n"
      "Example:\n"
      "  meridian region away eu-west",
      CallAway);
  const auto [rescue, rescued] =
      add("rescue", "Recover unreplicated writes from a removed region that is running again",
          "Its nodes and gateways must be running, with their disks. Data that has since been\n"
          "overwritten or deleted does not return, nor do writes to homes. The command is\n"
          "idempotent.\n"
          "Example:\n"
          "  meridian region rescue us-east",
          Rescue);
  rescue->add_option("--timeout", rescued->timeout_s, "How long to wait, in seconds");
}

}  // namespace meridian::cli
