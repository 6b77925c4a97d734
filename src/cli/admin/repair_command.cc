#include "cli/admin/repair_command.h"

#include <algorithm>
#include <cstdio>
#include <map>
#include <memory>
#include <optional>

#include "base/format.h"
#include "cli/admin/audit_command.h"
#include "cli/connect.h"
#include "cli/exit_codes.h"
#include "cli/progress.h"
#include "cli/sandbox/probe.h"
#include "cli/text.h"
#include "cli/view.h"
#include "io/http/http_client.h"
#include "io/loop/clocks.h"
#include "io/process/this_process.h"
#include "io/url/url_encoding.h"
#include "topology/links.h"

namespace meridian::cli {
namespace {

using nlohmann::json;

constexpr Duration kRepairPoll = std::chrono::milliseconds(100);
constexpr Duration kQuietFor = std::chrono::seconds(3);  // no progress is shown of what is quick
constexpr Duration kOrderPatience = std::chrono::seconds(5);
constexpr Duration kOrderAgainAfter = std::chrono::milliseconds(500);
constexpr int kSilentRepairPollsMax = 50;

struct RepairOptions {
  std::vector<std::string> regions;
  std::string space;
  std::string prefix;
  double megabytes_per_second = 0;
  std::uint32_t timeout_s = 3600;
  bool mends = false;
  bool as_json = false;
};

// What a gateway answers, or why it does not.
Result<json> AskGateway(const topology::Gateway& gateway, const io::HttpCall& call) {
  io::HttpClient client(UrlOf(gateway.http), std::chrono::seconds(2));
  const Result<io::HttpReply> reply = client.Fetch(call);
  if (!reply) return Fail(ErrorCode::kIo, gateway.name + " does not answer");
  json body = json::parse(reply->body, nullptr, false);
  if (reply->status == 200 && body.is_object()) return body;
  const std::string why = body.is_object() ? body.value("message", std::string()) : std::string();
  return Fail(
      reply->status == 400 ? ErrorCode::kInvalidArgument : ErrorCode::kIo,
      gateway.name + ": " + (why.empty() ? "the gateway does not support this request" : why));
}

std::string OrderPath(const RepairOptions& options, const std::string& with) {
  std::string path = "/repair?region=" + io::PercentEncoded(with);
  if (!options.space.empty()) path += "&namespace=" + io::PercentEncoded(options.space);
  if (!options.prefix.empty()) path += "&prefix=" + io::PercentEncoded(options.prefix);
  if (options.mends) path += "&mend=true";
  if (options.megabytes_per_second > 0) {
    const auto bytes = static_cast<std::uint64_t>(options.megabytes_per_second * 1e6);
    path += "&bytes_per_second=" + std::to_string(std::max<std::uint64_t>(bytes, 1));
  }
  return path;
}

struct Ordered {
  const topology::Gateway* gateway = nullptr;
  std::uint64_t id = 0;
};

// By any gateway of either region. Nothing if none does it, with why not.
std::optional<Ordered> TryToOrder(const topology::Topology& topology, const RepairOptions& options,
                                  std::vector<Error>& refusals) {
  for (std::size_t i = 0; i < 2; ++i) {
    const topology::Region& asking = *topology.FindRegion(options.regions[i]);
    for (const topology::Gateway& gateway : asking.gateways) {
      const Result<json> begun = AskGateway(
          gateway, {.method = "POST", .path = OrderPath(options, options.regions[1 - i])});
      if (begun) return Ordered{&gateway, begun->value("id", std::uint64_t{0})};
      refusals.push_back(begun.error());
      if (begun.error().code == ErrorCode::kInvalidArgument) return std::nullopt;
    }
  }
  return std::nullopt;
}

// Nothing after telling why. Gateways that have just started have not heard of each other yet, so
// it is tried for some seconds.
std::optional<Ordered> Order(const topology::Topology& topology, const RepairOptions& options,
                             int& exit_code) {
  const Instant begin = io::Now().monotonic;
  for (;;) {
    std::vector<Error> refusals;
    if (const auto ordered = TryToOrder(topology, options, refusals)) return ordered;
    const bool is_wrong = !refusals.empty() && refusals.back().code == ErrorCode::kInvalidArgument;
    if (!is_wrong && io::Now().monotonic - begin < kOrderPatience) {
      io::SleepFor(kOrderAgainAfter);
      continue;
    }
    for (const Error& refusal : refusals) Complain(refusal.message);
    if (refusals.empty()) Complain("neither region has a gateway");
    exit_code = is_wrong ? kExitUsage : kExitUnavailable;
    return std::nullopt;
  }
}

// A bar for what may take long: first of partitions, then of the leaves that differed.
class RepairProgress {
 public:
  RepairProgress() : begin_(io::Now().monotonic) {}

  void Update(const json& state) {
    const Instant now = io::Now().monotonic;
    if (now - begin_ < kQuietFor) return;
    const auto leaves = state.value("leaves", std::uint64_t{0});
    if (leaves == 0) return;
    if (!bar_) bar_.emplace("repair", total_ = leaves);
    bar_->Update(now, std::min(total_, state.value("leaves_done", std::uint64_t{0})));
  }
  void Finish() {
    if (bar_) bar_->Finish(io::Now().monotonic, total_);
  }
  Duration elapsed() const { return io::Now().monotonic - begin_; }

 private:
  Instant begin_;
  std::uint64_t total_ = 0;
  std::optional<Progress> bar_;
};

// Until it has ended. Nothing after telling why it did not.
std::optional<json> AwaitEnd(const Ordered& ordered, const RepairOptions& options,
                             RepairProgress& progress) {
  const std::string path = "/repair/" + std::to_string(ordered.id);
  for (int silent = 0; silent < kSilentRepairPollsMax;) {
    const Result<json> state = AskGateway(*ordered.gateway, {.path = path});
    silent = state ? 0 : silent + 1;
    if (state && !state->value("running", true)) {
      progress.Finish();
      return *state;
    }
    if (state) progress.Update(*state);
    if (progress.elapsed() > std::chrono::seconds(options.timeout_s)) {
      Complain("the comparison has not finished in " + std::to_string(options.timeout_s) +
               " s, and continues");
      return std::nullopt;
    }
    io::SleepFor(kRepairPoll);
  }
  Complain(ordered.gateway->name + " stopped answering; run the command again");
  return std::nullopt;
}

// All pages of the rows that differed.
json RowsOf(const Ordered& ordered, json& ended) {
  json rows = ended["rows"];
  while (ended.contains("next")) {
    const std::string path =
        "/repair/" + std::to_string(ordered.id) + "?from=" + ended["next"].dump();
    Result<json> page = AskGateway(*ordered.gateway, {.path = path});
    if (!page) {
      Complain(page.error().message + "; not all rows are listed");
      break;
    }
    rows.insert(rows.end(), (*page)["rows"].begin(), (*page)["rows"].end());
    ended = std::move(*page);
  }
  ended.erase("next");
  return rows;
}

std::string KeyOf(const json& row) {
  std::string key = Escaped(row.value("key", std::string()));
  if (row.contains("type")) key += " (" + row.value("type", std::string());
  if (row.contains("element")) key += " " + Escaped(row.value("element", std::string()));
  return row.contains("type") ? key + ")" : key;
}

void PrintRows(const json& rows, bool mends) {
  if (rows.empty()) return;
  Table table({"namespace", "key", "wrong in", "cause", mends ? "done" : "to do"});
  for (const json& row : rows) {
    const bool repaired = row.value("repaired", false);
    table.Add({row.value("namespace", std::string()), KeyOf(row),
               row.value("region", std::string()), row.value("cause", std::string()),
               repaired ? "repaired" : (mends ? "left alone" : "differs")});
  }
  table.Print();
}

std::string SummaryOf(const json& ended, Duration elapsed) {
  const auto count = [&](const char* name) {
    return FormatCount(ended.value(name, std::uint64_t{0}));
  };
  return count("partitions_done") + " of " + count("partitions") + " partitions compared in " +
         FormatDuration(elapsed) + ", " + count("round_trips") + " round trips and " +
         FormatBytes(ended.value("bytes", std::uint64_t{0})) + ": " + count("rows_differing") +
         " rows differ, " + count("rows_repaired") + " repaired";
}

// What differs and was not repaired is told before what could not be compared.
int CodeOfRepair(const json& ended) {
  const auto number = [&](const char* name) { return ended.value(name, std::uint64_t{0}); };
  if (number("left_to_ring") != 0) {
    Complain("replicas of one region differ in " + FormatCount(number("left_to_ring")) +
             " rows: `meridian audit` repairs them");
  }
  if (!ended.value("complete", false)) {
    Complain(
        "not everything could be compared: nodes or a region stopped answering; run the command "
        "again");
  } else if (!ended.value("ttl_values", false)) {
    Complain(kTtlNotCompared);
  }
  if (number("rows_differing") != number("rows_repaired") || number("left_to_ring") != 0) {
    return kExitNo;
  }
  return ended.value("complete", false) ? kExitOk : kExitUnavailable;
}

std::string NotComparedText(const topology::Topology& topology, const topology::Link& link) {
  return "the " + LinkName(topology, link) +
         " is paused, so they are not compared; to resume it, apply a topology without `paused`";
}

int RunRepair(const CommonOptions& common, const RepairOptions& options) {
  const auto topology = TopologyOrComplain(common);
  if (!topology) return kExitUsage;
  for (const std::string& region : options.regions) {
    if (RegionOrComplain(*topology, region) == nullptr) return kExitUsage;
  }
  if (options.regions[0] == options.regions[1]) {
    Complain("name two regions; replicas of one are compared by `meridian audit`");
    return kExitUsage;
  }
  const topology::Link link = topology->LinkBetween(topology->FindRegion(options.regions[0])->id,
                                                    topology->FindRegion(options.regions[1])->id);
  if (link.paused) return Complain(NotComparedText(*topology, link)), kExitUnavailable;
  int exit_code = kExitOk;
  const auto ordered = Order(*topology, options, exit_code);
  if (!ordered) return exit_code;
  RepairProgress progress;
  auto ended = AwaitEnd(*ordered, options, progress);
  if (!ended) return kExitUnavailable;
  const Duration elapsed = progress.elapsed();
  const json rows = RowsOf(*ordered, *ended);
  if (options.as_json) {
    (*ended)["rows"] = rows;
    std::printf("%s\n", ended->dump(2).c_str());
  } else {
    PrintRows(rows, options.mends);
    std::printf("%s\n", SummaryOf(*ended, elapsed).c_str());
  }
  return CodeOfRepair(*ended);
}

// ---- status

// What all gateways tell of two regions: counts are added up, the oldest round counts.
struct PairState {
  std::uint64_t rounds = 0;
  std::uint64_t incomplete = 0;
  std::int64_t age_seconds = 0;
  std::uint64_t bytes = 0;
  std::uint64_t left_to_ring = 0;
  std::map<std::string, std::uint64_t> findings;
  std::uint64_t found = 0;
  std::uint64_t repaired = 0;
  // Whether all last rounds compared values with a TTL: of the gateways that ask each minute, and
  // of those that were only ordered to. Nothing while none of them has had a round.
  std::optional<bool> ttl_of_asking;
  std::optional<bool> ttl_of_ordered;

  bool HasTtlValues() const { return ttl_of_asking.value_or(ttl_of_ordered.value_or(false)); }
};

void AddTo(PairState& pair, const json& audit, bool asks) {
  pair.rounds += audit.value("rounds", std::uint64_t{0});
  pair.incomplete += audit.value("incomplete", std::uint64_t{0});
  pair.bytes += audit.value("bytes", std::uint64_t{0});
  pair.left_to_ring += audit.value("left_to_ring", std::uint64_t{0});
  if (asks)
    pair.age_seconds = std::max(pair.age_seconds, audit.value("age_seconds", std::int64_t{0}));
  if (audit.value("rounds", std::uint64_t{0}) != 0) {
    std::optional<bool>& ttl = asks ? pair.ttl_of_asking : pair.ttl_of_ordered;
    ttl = ttl.value_or(true) && audit.value("ttl_values", false);
  }
  const json findings = audit.value("findings", json::object());
  const json repairs = audit.value("repairs", json::object());
  for (const auto& [cause, count] : findings.items()) {
    pair.findings[cause] += count.get<std::uint64_t>();
    pair.found += count.get<std::uint64_t>();
  }
  for (const auto& [cause, count] : repairs.items()) {
    pair.repaired += count.get<std::uint64_t>();
  }
}

std::string CausesOf(const PairState& pair) {
  std::string text;
  for (const auto& [cause, count] : pair.findings) {
    text += (text.empty() ? "" : ", ") + FormatCount(count) + ' ' + cause;
  }
  return text.empty() ? "-" : text;
}

View RepairView(const topology::Topology& topology) {
  View view{.text = {}, .complaints = {}, .json = {{"pairs", json::array()}}, .code = kExitOk};
  std::map<std::pair<std::string, std::string>, PairState> pairs;
  bool lacks_ttl = false;
  for (const topology::Region& region : topology.regions) {
    if (topology.IsRemoved(region.id)) continue;
    for (const topology::Gateway& gateway : region.gateways) {
      const auto status = StatusOf(gateway.http);
      if (!status) {
        view.complaints.push_back(gateway.name + " does not answer; see `meridian status`");
        view.code = kExitUnavailable;
        continue;
      }
      for (const json& audit : status->value("audits", json::array())) {
        const topology::Region* const other =
            topology.FindRegion(audit.value("region", std::string()));
        if (other == nullptr) continue;
        const bool asks = region.id < other->id;
        const auto names =
            asks ? std::pair(region.name, other->name) : std::pair(other->name, region.name);
        AddTo(pairs[names], audit, asks);
      }
    }
  }
  Table table({"regions", "rounds", "last", "incomplete", "found", "repaired", "sent"});
  for (const auto& [names, pair] : pairs) {
    if (pair.found != pair.repaired && view.code == kExitOk) view.code = kExitNo;
    lacks_ttl = lacks_ttl || (pair.rounds != 0 && !pair.HasTtlValues());
    table.Add({names.first + ", " + names.second, FormatCount(pair.rounds),
               pair.rounds == 0
                   ? "-"
                   : FormatCount(static_cast<std::uint64_t>(pair.age_seconds)) + " s ago",
               FormatCount(pair.incomplete), CausesOf(pair), FormatCount(pair.repaired),
               FormatBytes(pair.bytes)});
    view.json["pairs"].push_back({{"regions", {names.first, names.second}},
                                  {"rounds", pair.rounds},
                                  {"incomplete", pair.incomplete},
                                  {"ttl_values", pair.HasTtlValues()},
                                  {"age_seconds", pair.age_seconds},
                                  {"findings", pair.findings},
                                  {"repaired", pair.repaired},
                                  {"left_to_ring", pair.left_to_ring},
                                  {"bytes", pair.bytes}});
  }
  for (const topology::Link& link : topology.links) {
    if (link.paused) view.complaints.push_back(NotComparedText(topology, link));
  }
  if (lacks_ttl) view.complaints.emplace_back(kTtlNotCompared);
  view.text = table.Text();
  return view;
}

int ShowRepairStatus(const CommonOptions& common, const ViewOptions& options) {
  const auto topology = TopologyOrComplain(common);
  if (!topology) return kExitUsage;
  if (topology->regions.size() < 2) {
    Complain("the topology has one region: there is nothing to compare it with");
    return kExitUsage;
  }
  return Show([&] { return RepairView(*topology); }, options, common.color);
}

void AddComparing(CLI::App& repair, const CommonOptions& common, int& exit_code, bool mends) {
  CLI::App* const command =
      mends ? repair.add_subcommand("run", "Compare two regions, and repair differences")
            : repair.add_subcommand("diff", "Compare two regions, and change nothing");
  const auto options = std::make_shared<RepairOptions>();
  options->mends = mends;
  command->add_option("REGION", options->regions, "The two regions, in any order")
      ->required()
      ->expected(2);
  command->add_option("--namespace,-n", options->space, "Compare only this namespace");
  command->add_option("--prefix", options->prefix, "Compare only keys with this prefix");
  command
      ->add_option("--limit", options->megabytes_per_second,
                   "Bandwidth limit between the regions, in MB/s (default: no limit)")
      ->check(CLI::PositiveNumber);
  command->add_option("--timeout", options->timeout_s, "Seconds to wait for completion")
      ->capture_default_str();
  command->add_flag("--json", options->as_json, "Print the totals and the differing rows as JSON");
  command->footer(
      std::string(
          "Writes still being replicated do not count as differences. Each bad row is shown with "
          "its\n"
          "region and the cause. Disk corruption on all of a region's replicas shows only after "
          "its\n"
          "nodes have read their rows; `meridian audit --rebuild` makes them do so now.\n") +
      "Exit status: 0 equal" + (mends ? ", or all repaired" : "") +
      "; 1 differences are left; 2 wrong usage; 4 a region or nodes\n"
      "did not answer, or the link is paused, so that not everything was compared.\n" +
      (mends ? "Example:\n  meridian repair run us-east eu-west -n packages --limit 5"
             : "Example:\n  meridian repair diff us-east eu-west --prefix user: --json"));
  command->callback([&common, &exit_code, options] { exit_code = RunRepair(common, *options); });
}

}  // namespace

void AddRepairCommand(CLI::App& app, const CommonOptions& common, int& exit_code) {
  CLI::App* const repair =
      app.add_subcommand("repair", "Compare regions, and repair differences (anti-entropy)");
  repair->require_subcommand(1);
  repair->footer(
      "Gateways do this automatically every minute, at a limited rate; `status` shows the\n"
      "results. `meridian audit` compares the replicas within a region.\n"
      "Examples:\n"
      "  meridian repair status\n"
      "  meridian repair diff us-east eu-west\n"
      "  meridian repair run us-east eu-west -n packages");
  AddComparing(*repair, common, exit_code, false);
  AddComparing(*repair, common, exit_code, true);
  CLI::App* const status = repair->add_subcommand(
      "status", "Show the results for each pair of regions since the gateways started");
  const auto options = std::make_shared<ViewOptions>();
  AddViewOptions(*status, *options, "Print JSON");
  status->footer(
      "`last` is the age of the last round that compared everything. Exit status: 0 nothing was\n"
      "found, or all repaired; 1 some rows were left alone; 4 a gateway does not answer.\n"
      "Example:\n  meridian repair status --watch");
  status->callback(
      [&common, &exit_code, options] { exit_code = ShowRepairStatus(common, *options); });
}

}  // namespace meridian::cli
