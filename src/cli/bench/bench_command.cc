#include "cli/bench/bench_command.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>

#include "api/missing_namespace.h"
#include "cli/bench/bench_report.h"
#include "cli/command_line.h"
#include "cli/connect.h"
#include "cli/exit_codes.h"
#include "cli/help_formatter.h"
#include "cli/home.h"
#include "cli/level_option.h"
#include "cli/text.h"
#include "io/process/files.h"
#include "io/process/this_process.h"

namespace meridian::cli {
namespace {

constexpr std::size_t kSyncsAProbe = 50;

struct Arguments {
  CommonOptions common;
  std::string region;
  BenchOptions bench;
  double seconds = 10;
  double warm_up_seconds = 1;
  std::vector<double> marks_seconds;
  double idle_seconds = 0;
  std::vector<io::Pid> pids;
  bool sync_probe = false;
  bool no_fill = false;
  bool json = false;
};

void AddLoadOptions(CLI::App& app, Arguments& arguments) {
  BenchOptions& bench = arguments.bench;
  app.add_option("--region,-r", arguments.region,
                 "The region to use (default: the topology's first)");
  app.add_option("--namespace,-n", bench.space, "The namespace of the keys")->capture_default_str();
  AddChoice<BenchOperation>(app, "--operation,-o", bench.operation,
                            {{"put", BenchOperation::kPut},
                             {"get", BenchOperation::kGet},
                             {"mix", BenchOperation::kMix},
                             {"increment", BenchOperation::kIncrement},
                             {"add", BenchOperation::kAdd},
                             {"members", BenchOperation::kMembers},
                             {"fields", BenchOperation::kFields}},
                            "put (default), get, mix, increment (a counter), add (a set member), "
                            "members (a page of a set) or fields (a page of a map)");
  app.add_option("--read-fraction", bench.read_fraction, "The fraction of reads in a mix")
      ->capture_default_str()
      ->check(CLI::Range(0.0, 1.0));
  app.add_option("--keys", bench.keys, "The number of distinct keys")
      ->capture_default_str()
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{100'000'000}));
  app.add_option("--elements", bench.elements, "The size of each set or map (add, members, fields)")
      ->capture_default_str()
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{99'999'999}));
  app.add_option("--page", bench.page, "Members or fields that a call reads")
      ->capture_default_str()
      ->check(CLI::Range(std::uint32_t{1}, api::kPageMax));
  app.add_option("--value-bytes", bench.value_bytes,
                 "The size of each value; values are random and do not compress")
      ->capture_default_str();
  AddLevelOption(app, bench.call.level);
  CLI::Option* in_flight =
      app.add_option("--in-flight", bench.in_flight, "Closed loop: concurrent calls")
          ->capture_default_str()
          ->check(CLI::Range(1, 16384));
  app.add_option("--rate", bench.rate, "Open loop: calls per second, regardless of responses")
      ->excludes(in_flight)
      ->check(CLI::PositiveNumber);
  app.add_option("--seconds", arguments.seconds, "Measured")->capture_default_str();
  app.add_option("--warm-up", arguments.warm_up_seconds, "Seconds of warm-up before measuring")
      ->capture_default_str();
  app.add_option("--marks", arguments.marks_seconds,
                 "Ascending times, in seconds, at which a separately reported phase begins")
      ->delimiter(',')
      ->check(CLI::PositiveNumber);
  app.add_option("--seed", bench.seed, "The random seed for keys and values")
      ->capture_default_str();
  app.add_flag("--no-fill", arguments.no_fill, "Do not preload the data");
}

void AddOptions(CLI::App& app, Arguments& arguments) {
  app.add_option("--topology,-t", arguments.common.topology,
                 "Topology file (default: that of the last dev up, else the sandbox's)");
  app.add_option(
      "--data,-d", arguments.common.home,
      "The sandbox whose processes are measured (default: $MERIDIAN_HOME, else ./.meridian)");
  AddLoadOptions(app, arguments);
  app.add_option("--pids", arguments.pids, "The server processes to measure, outside a sandbox")
      ->delimiter(',');
  app.add_flag("--fsync-probe", arguments.sync_probe,
               "Measure the disk's sync latency, before and after");
  app.add_option("--idle", arguments.idle_seconds,
                 "Measure the idle system's CPU use for SECONDS, without load");
  app.add_flag("--json", arguments.json, "Print the report as JSON");
  app.footer(std::string("Examples:\n  meridian-bench --in-flight 64\n"
                         "  meridian-bench -o get --level one --seconds 5\n"
                         "  meridian-bench --in-flight 1 --fsync-probe\n"
                         "  meridian-bench --rate 2000 --keys 1000000\n"
                         "  meridian-bench -o increment\n"
                         "  meridian-bench -o members --keys 1 --elements 1000000 --page 1000\n"
                         "  meridian-bench --idle 10\n\n") +
             kExitCodesHelp);
}

std::vector<ServerCpu::Process> ServersOf(const Arguments& arguments) {
  std::vector<ServerCpu::Process> servers;
  for (const io::Pid pid : arguments.pids) servers.push_back({"pid " + std::to_string(pid), pid});
  if (!servers.empty()) return servers;
  const Result<Sandbox> sandbox = Sandbox::Open(arguments.common);
  return sandbox ? ServerCpu::Running(*sandbox) : servers;
}

// Adds this disk's syncs to the report, if wanted; false after telling why it failed.
bool ProbeSyncs(const Arguments& arguments, std::vector<Duration>& syncs) {
  if (!arguments.sync_probe) return true;
  const std::string data = Home(arguments.common).root() + "/data";
  const std::string where = io::FileExists(data) ? data : ".";
  const Result<std::vector<Duration>> times = io::MeasureSyncs(where, kSyncsAProbe);
  if (!times) return Complain(times.error().message), false;
  syncs.insert(syncs.end(), times->begin(), times->end());
  std::sort(syncs.begin(), syncs.end());
  return true;
}

int Idle(const Arguments& arguments) {
  ServerCpu servers(ServersOf(arguments));
  if (servers.empty()) {
    Complain("no server processes found: name them with --pids, or their home with --data");
    return kExitUsage;
  }
  const Duration length(static_cast<std::int64_t>(arguments.idle_seconds * 1e6));
  servers.Begin();
  io::SleepFor(length);
  PrintIdle(servers.End(), length, arguments.json);
  return kExitOk;
}

int Fill(const topology::Topology& topology, const BenchOptions& bench) {
  const Result<FillOutcome> fill = FillKeys(topology, bench);
  if (!fill) return Complain(fill.error().message), kExitNo;
  if (fill->interrupted) return kExitInterrupted;
  if (fill->missing == 0) return kExitOk;
  Complain(FormatCount(fill->missing) + " rows could not be written; see `meridian status`");
  if (!fill->refusal.empty()) Complain("the last error was " + fill->refusal);
  return kExitUnavailable;
}

int Load(const Arguments& arguments, const topology::Topology& topology,
         const BenchOptions& bench) {
  const bool needs_nothing =
      bench.operation == BenchOperation::kPut || bench.operation == BenchOperation::kIncrement;
  if (!needs_nothing && !arguments.no_fill) {
    if (const int exit = Fill(topology, bench); exit != kExitOk) return exit;
  }
  BenchReport report;
  ServerCpu servers(ServersOf(arguments));
  if (!ProbeSyncs(arguments, report.syncs)) return kExitNo;
  Result<BenchOutcome> outcome = RunBench(topology, bench, [&](bool begins) {
    if (begins) {
      servers.Begin();
    } else {
      report.cpu = servers.End();
    }
  });
  if (!outcome) return Complain(outcome.error().message), kExitNo;
  if (!ProbeSyncs(arguments, report.syncs)) return kExitNo;
  report.outcome = std::move(*outcome);
  if (arguments.json) {
    std::printf("%s\n", ReportJson(bench, report).dump(2).c_str());
  } else {
    PrintReport(bench, report);
  }
  if (report.outcome.interrupted) return kExitInterrupted;
  if (report.outcome.Calls() == 0) {
    Complain("no call began in the measured time: those of the warm-up were still unanswered");
    return kExitUnavailable;
  }
  return report.outcome.errors > 0 ? kExitUnavailable : kExitOk;
}

int RunWith(Arguments& arguments) {
  if (arguments.idle_seconds > 0) return Idle(arguments);
  if (const auto used = UseCredentials(arguments.common); !used) {
    return Complain(used.error().message), kExitUsage;
  }
  const auto topology = TopologyOrComplain(arguments.common);
  if (!topology) return kExitUsage;
  const topology::Region* region =
      DataRegionOrComplain(*topology, arguments.region, arguments.bench.space);
  if (region == nullptr) return kExitUsage;
  BenchOptions& bench = arguments.bench;
  if (topology->FindNamespace(bench.space) == nullptr) {
    Complain(api::MissingNamespace(*topology, bench.space));
    return kExitUsage;
  }
  bench.region = region->id;
  bench.length = Duration(static_cast<std::int64_t>(arguments.seconds * 1e6));
  bench.warm_up = Duration(static_cast<std::int64_t>(arguments.warm_up_seconds * 1e6));
  std::ranges::sort(arguments.marks_seconds);
  for (const double mark : arguments.marks_seconds) {
    bench.marks.emplace_back(static_cast<std::int64_t>(mark * 1e6));
  }
  return Load(arguments, *topology, bench);
}

}  // namespace

int BenchMain(int argc, char** argv) {
  CLI::App app{"Generates load on one region, and reports throughput, latency and server CPU use",
               "meridian-bench"};
  app.set_version_flag("--version", MERIDIAN_VERSION);
  app.formatter(std::make_shared<HelpFormatter>());
  Arguments arguments;
  AddOptions(app, arguments);
  int exit_code = kExitOk;
  app.callback([&] { exit_code = RunWith(arguments); });
  return RunCommandLine(app, argc, argv, exit_code);
}

}  // namespace meridian::cli
