#include "cli/admin/view_commands.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/admin/clock_readings.h"
#include "cli/admin/disk_growth.h"
#include "cli/admin/home_status.h"
#include "cli/admin/peer_views.h"
#include "cli/exit_codes.h"
#include "cli/sandbox/probe.h"
#include "cli/text.h"
#include "cli/view.h"
#include "io/diagnosis/diagnosis.h"
#include "io/loop/clocks.h"

namespace meridian::cli {
namespace {

using nlohmann::json;

// A field of a status as a cell; "-" if it is not there.
std::string CellOf(const json& status, std::initializer_list<const char*> names) {
  for (const char* name : names) {
    if (!status.contains(name)) continue;
    const json& field = status[name];
    if (field.is_number_integer()) return FormatCount(field.get<std::uint64_t>());
    if (field.is_string()) return field.get<std::string>();
    if (field.is_boolean()) return field.get<bool>() ? "yes" : "no";
  }
  return "-";
}

// "us-east-4 keeps 120 hints (34.0 KB, the oldest 40 s old): 80 for us-east-2, 40 for us-east-3".
std::string HintsText(const std::string& name, const json& status) {
  const json hints = status.value("hints", json::object());
  const auto number = [](const json& of, const char* field) {
    return of.value(field, std::uint64_t{0});
  };
  if (number(hints, "rows") == 0) return {};
  std::string targets;
  const json by_target = hints.value("for", json::object());
  for (const auto& [target, tally] : by_target.items()) {
    targets +=
        (targets.empty() ? ": " : ", ") + FormatCount(number(tally, "rows")) + " for " + target;
  }
  return name + " keeps " + FormatCount(number(hints, "rows")) + " hints (" +
         FormatBytes(number(hints, "bytes")) + ", the oldest " +
         FormatCount(number(hints, "oldest_seconds")) + " s old)" + targets + '\n';
}

// A process that answers, or nothing.
struct Page {
  std::string name;
  std::string region;
  bool ready = false;
  std::optional<json> status = {};
  std::string refusal = {};  // why it does not say how it is
  std::vector<api::ClockReading> clocks = {};
};

std::vector<Page> PagesOf(const topology::Topology& topology) {
  std::vector<Page> pages;
  std::vector<topology::Address> addresses;
  const auto add = [&](const auto& process, const std::string& region) {
    pages.push_back({process.name, region});
    addresses.push_back(process.http);
  };
  for (const topology::Region& region : topology.regions) {
    if (topology.IsRemoved(region.id)) continue;
    for (const topology::Node& node : region.nodes) add(node, region.name);
    for (const topology::Gateway& gateway : region.gateways) add(gateway, region.name);
  }
  std::vector<Answer> answers = AskAll(addresses);
  for (std::size_t i = 0; i < pages.size(); ++i) {
    if (answers[i].status) {
      pages[i].clocks = ClocksIn(*answers[i].status, topology.FindRegion(pages[i].region)->id,
                                 answers[i].asked, answers[i].answered);
    }
    pages[i].ready = answers[i].is_ready;
    pages[i].status = std::move(answers[i].status);
    pages[i].refusal = std::move(answers[i].refusal);
  }
  return pages;
}

// One line for each reason.
std::string RefusalsText(const std::vector<Page>& pages) {
  std::map<std::string, std::string> names;
  for (const Page& page : pages) {
    if (page.refusal.empty()) continue;
    std::string& of = names[page.refusal];
    of += (of.empty() ? "" : ", ") + page.name;
  }
  std::string text;
  for (const auto& [refusal, of] : names) text += '\n' + of + ": " + refusal + '\n';
  return text;
}

// "12 s ago, 3 found": when its last audit ended, and what it has found since its start.
std::string AuditOf(const json& status) {
  if (!status.contains("audit") || !status["audit"].is_object()) return "-";
  const json& audit = status["audit"];
  std::uint64_t found = 0;
  for (const json& count : audit.value("findings", json::object())) {
    found += count.get<std::uint64_t>();
  }
  return (audit.value("rounds", 0U) == 0
              ? std::string("none yet")
              : FormatCount(audit.value("age_seconds", std::uint64_t{0})) + " s ago") +
         ", " + FormatCount(found) + " found";
}

void AddProcess(Table& table, const Page& page) {
  if (!page.status) {
    const char* const state = page.refusal.empty() ? "down" : "refuses";
    table.Add(
        {page.name, page.region, Wrong(state), Wrong("no"), "-", "-", "-", "-", "-", "-", "-"});
    return;
  }
  const json& status = *page.status;
  const json hints = status.value("hints", json::object());
  table.Add({page.name, page.region, "up", page.ready ? "yes" : Wrong("no"),
             CellOf(status, {"epoch"}), CellOf(status, {"partitions"}),
             CellOf(status, {"records", "mutations_seen", "rows_fed"}),
             CellOf(status, {"requests_waiting", "in_flight"}), CellOf(hints, {"rows"}),
             CellOf(status, {"dangling_log_rows"}), AuditOf(status)});
}

// Of the processes that answer, by name.
std::map<std::string, json> StatusesOf(const std::vector<Page>& pages) {
  std::map<std::string, json> statuses;
  for (const Page& page : pages) {
    if (page.status) statuses[page.name] = *page.status;
  }
  return statuses;
}

// What the nodes of a region say of each other.
std::string NodesText(const std::map<std::string, json>& statuses) {
  Table table(
      {"node", "for its region", "incarnation", "heard s ago", "phi", "load", "disk space"});
  const auto seen = GatherViews(statuses);
  for (const auto& [name, node] : seen) {
    const bool heard = node.incarnation > 0 && node.silent_ms.has_value();
    // Its load and its disk are as it last told them.
    const std::string was = node.states.contains("alive") ? "" : "was ";
    table.Add({name, StatesText(node), node.incarnation ? std::to_string(node.incarnation) : "-",
               heard ? FormatNumber(static_cast<double>(*node.silent_ms) / 1000, 1) : "-",
               node.phi ? FormatNumber(*node.phi, 1) : "-",
               node.waiting ? was + FormatCount(*node.waiting) : "-",
               node.room.empty() ? "-" : was + node.room});
  }
  return seen.empty() ? std::string() : '\n' + table.Text();
}

// Who is being filled, how far it is and how long it takes.
std::string FillsText(const std::vector<Page>& pages) {
  std::string text;
  for (const Page& page : pages) {
    if (!page.status || !page.status->contains("filling")) continue;
    const json& fill = (*page.status)["filling"];
    if (!fill.is_object()) continue;
    const double seconds = fill.value("elapsed_ms", 0.0) / 1000;
    const double megabytes = fill.value("bytes", 0.0) / 1e6;
    text +=
        '\n' + page.name + " is bootstrapping: " + CellOf(fill, {"filled"}) + " of " +
        CellOf(fill, {"partitions"}) + " partitions, " + std::to_string(fill.value("percent", 0)) +
        " %, " + FormatNumber(megabytes, 1) + " MB at " +
        FormatNumber(seconds > 0 ? megabytes / seconds : 0, 1) + " MB/s, " +
        (fill.contains("left_ms") ? FormatNumber(fill.value("left_ms", 0.0) / 1000, 0) + " s left"
                                  : "time left unknown") +
        '\n';
  }
  return text;
}

std::string HomesText(const topology::Topology& topology, const std::vector<Page>& pages) {
  std::string text;
  for (const topology::Placement& placement : topology.placements) {
    if (!HasStandbys(placement)) continue;
    std::vector<std::pair<std::string, json>> told;
    for (const Page& page : pages) {
      const json homes = page.status ? page.status->value("homes", json()) : json();
      if (homes.contains(placement.name)) told.emplace_back(page.region, homes[placement.name]);
    }
    const auto tells_of_hindrance = [&](const Page& page) {
      return page.status &&
             page.status->value("problems", json()).contains("home " + placement.name);
    };
    // Otherwise it has its line among the problems.
    if (std::ranges::none_of(pages, tells_of_hindrance))
      text += HomeLineOfStatus(placement.name, told);
  }
  return text.empty() ? text : '\n' + text;
}

std::string ClocksOfPages(const topology::Topology& topology, const std::vector<Page>& pages) {
  std::vector<api::ClockReading> all;
  for (const Page& page : pages) all.insert(all.end(), page.clocks.begin(), page.clocks.end());
  return ClocksText(topology, all);
}

json SystemOf(const topology::Topology& topology, const std::vector<Page>& pages) {
  json system{{"asked", "this machine"}, {"at", EpochMilliseconds(io::Now().wall)}};
  for (const topology::Region& region : topology.regions) {
    if (!topology.IsRemoved(region.id)) system["regions"].push_back({{"name", region.name}});
  }
  for (const topology::Namespace& space : topology.namespaces) {
    json& listed = system["namespaces"].emplace_back(json{{"name", space.name}});
    for (const auto& [id, copies] : topology.FindPlacement(space.placement)->replicas)
      listed["copies"][topology.FindRegion(id)->name] = copies;
  }
  for (const Page& page : pages) {
    const auto& gateways = topology.FindRegion(page.region)->gateways;
    const bool is_gateway = std::ranges::count(gateways, page.name, &topology::Gateway::name) != 0;
    json& process = system["processes"].emplace_back(json{
        {"name", page.name}, {"region", page.region}, {"role", is_gateway ? "gateway" : "node"}});
    if (page.status) {
      process["status"] = *page.status;
    } else if (page.refusal.empty()) {
      process["silent"] = "no answer over HTTP";
    }
  }
  return system;
}

// The problems come last, where a reader's eye ends. The clocks have their own lines already.
std::string FindingsText(const std::vector<io::Diagnosis>& findings) {
  std::string text;
  std::string problems;
  for (const io::Diagnosis& one : findings) {
    if (!one.problem.empty()) {
      problems += Wrong("problem") + ": " + one.problem + '\n';
    } else if (one.runbook != "a-clock-is-wrong") {
      text += (one.level == io::Diagnosis::Level::kNote ? "note: " : "warning: ") + one.what + ' ' +
              one.why +
              (one.runbook.empty() ? "\n" : " See docs/runbooks/" + one.runbook + ".md\n");
    }
  }
  return text.empty() && problems.empty() ? text : '\n' + text + problems;
}

View StatusView(const topology::Topology& topology, bool as_json) {
  const std::vector<Page> pages = PagesOf(topology);
  View view;
  if (as_json) {
    view.json = json::object();
    for (const Page& page : pages) {
      view.json[page.name] = page.status ? *page.status : json(nullptr);
    }
    const bool answered = std::ranges::all_of(pages, [](const Page& p) { return !!p.status; });
    view.code = answered ? kExitOk : kExitNo;
    return view;
  }
  Table table({"process", "region", "state", "ready", "epoch", "partitions", "mutations", "waiting",
               "hints", "orphans", "audit"});
  for (const Page& page : pages) AddProcess(table, page);
  const std::map<std::string, json> statuses = StatusesOf(pages);
  view.text = table.Text() + RefusalsText(pages) + NodesText(statuses);
  for (const auto& [name, status] : statuses) view.text += HintsText(name, status);
  view.text += HomesText(topology, pages) + ClocksOfPages(topology, pages);
  const std::vector<io::Diagnosis> findings = io::Diagnose(SystemOf(topology, pages));
  view.text += FillsText(pages) + DiskGrowthText(statuses) + FindingsText(findings);
  if (!std::ranges::all_of(pages, &Page::ready))
    view.complaints = {
        "not all are ready; in a sandbox `meridian dev up` starts what does not run"};
  const auto is_problem = [](const io::Diagnosis& one) { return !one.problem.empty(); };
  if (std::ranges::any_of(findings, is_problem) || !view.complaints.empty()) view.code = kExitNo;
  return view;
}

std::string Milliseconds(std::optional<double> number) {
  return number ? FormatNumber(*number, 0) : "-";
}

// Times are differences of the two regions' clocks. One line for each pair, whoever tells of it.
std::string LagClocksText(const WanFigures& figures) {
  std::map<std::pair<std::string, std::string>, double> leads;
  for (const Lag& lag : figures.lags) {
    if (lag.clock_ahead_ms) leads[{lag.origin, lag.target}] = *lag.clock_ahead_ms;
  }
  std::string text;
  for (const auto& [pair, ms] : leads) {
    text += Wrong("the times between " + pair.first + " and " + pair.second + " are wrong") +
            ": the clock of " + pair.first + " is at least " +
            FormatCount(static_cast<std::uint64_t>(ms / 1000)) + " s ahead\n";
  }
  return text;
}

std::string LagPausesText(const WanFigures& figures) {
  std::set<std::pair<std::string, std::string>> pairs;
  for (const Lag& lag : figures.lags) {
    if (lag.paused) pairs.emplace(std::minmax(lag.origin, lag.target));
  }
  std::string text;
  for (const auto& [one, other] : pairs) {
    text.append("the link between ").append(one).append(" and ").append(other);
    text += " is " + Wrong("paused") + ": rows wait until the topology resumes it\n";
  }
  return text;
}

std::string LagText(const WanFigures& figures) {
  Table lags(
      {"origin", "target", "lag s", "mutations", "p50 ms", "p99 ms", "max ms", "reported by"});
  for (const Lag& lag : figures.lags) {
    const std::string seconds = lag.seconds ? FormatNumber(*lag.seconds, 3) : "-";
    lags.Add({lag.origin, lag.target, lag.unknown ? Wrong("unknown") : seconds,
              lag.mutations && !lag.unknown ? FormatCount(*lag.mutations) : "-",
              Milliseconds(lag.p50_ms), Milliseconds(lag.p99_ms), Milliseconds(lag.max_ms),
              lag.told_by});
  }
  const std::string text = lags.Text() + LagPausesText(figures) + LagClocksText(figures);
  if (figures.links.empty()) return text;
  Table links({"link", "sent", "received", "before compression"});
  const auto bytes = [](std::optional<std::uint64_t> count) {
    return count ? FormatBytes(*count) : "-";
  };
  for (const LinkFigures& link : figures.links) {
    links.Add({link.gateway + " > " + link.peer, bytes(link.bytes_sent), bytes(link.bytes_received),
               bytes(link.plain_bytes)});
  }
  return text + '\n' + links.Text();
}

template <class T>
json OrNull(const std::optional<T>& number) {
  return number ? json(*number) : json(nullptr);
}

json LagJson(const WanFigures& figures) {
  json lags = json::array();
  for (const Lag& lag : figures.lags) {
    lags.push_back({{"origin", lag.origin},
                    {"target", lag.target},
                    {"unknown", lag.unknown},
                    {"paused", lag.paused},
                    {"seconds", OrNull(lag.seconds)},
                    {"mutations", OrNull(lag.mutations)},
                    {"mutations_is_lower_bound", lag.unknown},
                    {"clock_ahead_ms", OrNull(lag.clock_ahead_ms)},
                    {"p50_ms", OrNull(lag.p50_ms)},
                    {"p99_ms", OrNull(lag.p99_ms)},
                    {"max_ms", OrNull(lag.max_ms)},
                    {"told_by", lag.told_by}});
  }
  json links = json::array();
  for (const LinkFigures& link : figures.links) {
    links.push_back({{"gateway", link.gateway},
                     {"peer", link.peer},
                     {"bytes_sent", OrNull(link.bytes_sent)},
                     {"bytes_received", OrNull(link.bytes_received)},
                     {"plain_bytes_sent", OrNull(link.plain_bytes)}});
  }
  return {{"lag", lags}, {"links", links}, {"silent", figures.silent}};
}

View LagView(const topology::Topology& topology) {
  const WanFigures figures = AskGateways(topology);
  View view{.text = LagText(figures), .json = LagJson(figures)};
  for (const std::string& gateway : figures.silent) {
    view.complaints.push_back(gateway + " does not answer; see `meridian status`");
    view.code = kExitNo;
  }
  return view;
}

int ShowStatus(const CommonOptions& common, const ViewOptions& options) {
  const auto topology = TopologyOrComplain(common);
  if (!topology) return kExitUsage;
  return Show([&] { return StatusView(*topology, options.as_json); }, options, common.color);
}

int ShowLag(const CommonOptions& common, const ViewOptions& options) {
  const auto topology = TopologyOrComplain(common);
  if (!topology) return kExitUsage;
  if (topology->regions.size() < 2) {
    Complain("the topology has one region: there is nothing to lag behind");
    return kExitUsage;
  }
  return Show([&] { return LagView(*topology); }, options, common.color);
}

}  // namespace

void AddViewCommands(CLI::App& app, const CommonOptions& common, int& exit_code) {
  CLI::App* status = app.add_subcommand("status", "Show the status of every process");
  status->footer(
      "The second table shows each node as its peers see it, even if it does not answer: alive,\n"
      "suspect, down or left (shut down gracefully), with counts if they disagree. `phi` is the\n"
      "failure detector's suspicion level; a node is suspect at 5.\n"
      "Exit status: 0 all processes are ready and none reports a problem, 1 otherwise.");
  const auto of_status = std::make_shared<ViewOptions>();
  AddViewOptions(*status, *of_status, "Print each process's full status as JSON");
  status->callback(
      [&common, &exit_code, of_status] { exit_code = ShowStatus(common, *of_status); });

  CLI::App* lag = app.add_subcommand("lag", "Show the replication lag between regions");
  lag->footer(
      "Lag is the age of the origin's oldest write that is not yet on a quorum in the target\n"
      "region. The percentiles measure the time from a write until it is.");
  const auto of_lag = std::make_shared<ViewOptions>();
  AddViewOptions(*lag, *of_lag, "Print JSON; unknown values are null");
  lag->callback([&common, &exit_code, of_lag] { exit_code = ShowLag(common, *of_lag); });
}

}  // namespace meridian::cli
