#include "cli/sandbox/dev_up.h"

#include <algorithm>
#include <cstdio>
#include <set>

#include "base/host_port.h"
#include "cli/connect.h"
#include "cli/credentials_folder.h"
#include "cli/exit_codes.h"
#include "cli/in_force.h"
#include "cli/redis_ports.h"
#include "cli/sample_topology.h"
#include "cli/sandbox/probe.h"
#include "cli/sandbox/running.h"
#include "cli/sandbox/sandbox_lock.h"
#include "cli/sandbox_inventory.h"
#include "cli/text.h"
#include "io/loop/clocks.h"
#include "io/process/files.h"
#include "io/process/this_process.h"
#include "io/tcp/line_client.h"
#include "topology/databases.h"
#include "topology/merge_settings.h"
#include "topology/topology_writer.h"

namespace meridian::cli {
namespace {

constexpr Duration kReadyPoll = std::chrono::milliseconds(50);
constexpr std::size_t kLogLines = 8;
constexpr const char* kSampleWithHome = "config/topologies/three-regions-home.yaml";

// Where clients find it: HTTP, and Redis' protocol if it serves that.
std::string WaysInto(const ProcessSpec& process, const Settings& settings) {
  if (!process.role) {
    return "control on 127.0.0.1:" + std::to_string(process.ports.at(0).number);
  }
  const auto redis = std::ranges::find(process.ports, "redis", &ProcessSpec::Port::use);
  if (redis == process.ports.end()) return UrlOf(process.http);
  return UrlOf(process.http) + (settings.encrypted ? "  rediss://" : "  redis://") +
         JoinHostPort(process.http.host, redis->number);
}

bool Answers(const ProcessSpec& process, Awaited awaited) {
  if (process.role) {
    return awaited == Awaited::kServes ? IsReady(process.http) : HasStarted(process.http);
  }
  return io::AskLine({"127.0.0.1", process.ports.at(0).number}, "status", std::chrono::seconds(1))
      .has_value();
}

void ShowLog(const Sandbox& sandbox, const ProcessSpec& process) {
  const std::string log = sandbox.home().LogOf(process.name);
  std::fprintf(stderr, "  the end of %s:\n", log.c_str());
  for (const std::string& line : io::LastLines(log, kLogLines)) {
    std::fprintf(stderr, "    %s\n", line.c_str());
  }
}

// The settings in force: flags, then what was noted, then the defaults.
Result<Settings> SettingsFor(const Home& home, const UpOptions& options) {
  Settings settings = home.LoadSettings().value_or(Settings{});
  Result<std::string> topology = home.TopologyFile();
  if (!topology) return topology.failure();
  settings.topology = *topology;
  if (options.wan_delay_ms || options.wan_mbit || options.wan_port) settings.emulate_wan = true;
  settings.emulate_wan = options.emulate_wan.value_or(settings.emulate_wan);
  settings.wan_delay_ms = options.wan_delay_ms.value_or(settings.wan_delay_ms);
  settings.wan_mbit = options.wan_mbit.value_or(settings.wan_mbit);
  settings.wan_port = options.wan_port.value_or(settings.wan_port);
  settings.encrypted = options.encrypted.value_or(settings.encrypted);
  return settings;
}

bool SameSystem(const Settings& a, const Settings& b) {
  return a.topology == b.topology && a.emulate_wan == b.emulate_wan &&
         a.wan_delay_ms == b.wan_delay_ms && a.wan_mbit == b.wan_mbit && a.wan_port == b.wan_port &&
         a.encrypted == b.encrypted;
}

// A running system keeps what it was started with: half of it under other settings would not fit,
// and what no topology names any more would be nobody's.
Result<Done> MayChange(const Sandbox& wanted) {
  const std::vector<RunningProcess> running = RunningIn(wanted.home());
  if (running.empty()) return Done{};
  const auto before = wanted.home().LoadSettings();
  if (before && !SameSystem(*before, wanted.settings())) {
    return Fail(ErrorCode::kIo, running.front().name +
                                    " runs with other settings (topology, WAN or encryption) in " +
                                    wanted.home().root() +
                                    "; stop all first with `meridian dev down`");
  }
  for (const RunningProcess& process : running) {
    if (wanted.Find(process.name) != nullptr) continue;
    return Fail(ErrorCode::kIo, process.name + " runs, and " + wanted.settings().topology +
                                    " does not name it; stop it first with `meridian dev kill " +
                                    process.name + "`, or all with `meridian dev down`");
  }
  return Done{};
}

// The samples have the same names of nodes, and so the same folders. This refuses before the
// settings are saved, so that a plain `dev up` still starts what the data is of.
Result<Done> MayUseData(const Sandbox& wanted) {
  const auto before = wanted.home().LoadSettings();
  if (!before) return Done{};
  const Result<topology::Topology> had = LoadTopology(before->topology);
  const auto has_data = [&](const ProcessSpec& process) {
    return io::FileExists(wanted.home().DataOf(process.name));
  };
  if (!had || had->system == wanted.topology().system ||
      std::ranges::none_of(wanted.processes(), has_data)) {
    return Done{};
  }
  return Fail(ErrorCode::kIo, wanted.home().root() + " holds the data of system " + had->system +
                                  ", and this is " + wanted.topology().system +
                                  "; remove it with `meridian dev down --purge`, or stop it and "
                                  "choose another folder with --data");
}

// An emulated WAN that was started before a region came has no links for it.
bool LacksLinks(const ProcessSpec& process) {
  return !process.role && std::ranges::any_of(process.ports, [](const ProcessSpec::Port& port) {
    return !io::ListenerOf(port.number);
  });
}

// Starts what does not run.
Result<Done> StartMissing(const Sandbox& sandbox) {
  for (const ProcessSpec& process : sandbox.processes()) {
    if (const auto pid = sandbox.PidOf(process); pid && LacksLinks(process)) {
      Stop(sandbox.home(), {{process.name, *pid}});
    } else if (pid) {
      if (io::StateOf(*pid) != io::ProcessState::kStopped) continue;
      return Fail(ErrorCode::kIo, process.name + " is paused; `meridian dev resume " +
                                      process.name + "` resumes it");
    }
    if (const Result<io::Pid> pid = sandbox.Start(process); !pid) return pid.failure();
  }
  return Done{};
}

// Also of processes that the topology has got since.
Result<Done> PrepareCredentials(const Sandbox& sandbox) {
  if (!sandbox.settings().encrypted) return Done{};
  const CredentialsFolder folder(sandbox.home().CredentialsFolder());
  constexpr io::Days kLast{365};
  const Home& home = sandbox.home();
  auto listed = SandboxInventory(home).AddNew({home.CredentialsFolder(), home.AuthorityFile()});
  if (!listed) return listed;
  if (!folder.HasAuthority()) return InitCredentials(folder, sandbox.topology(), kLast);
  std::vector<std::string> missing;
  for (const ProcessSpec& process : sandbox.processes()) {
    if (process.role && !io::FileExists(folder.FileOf(process.name)))
      missing.push_back(process.name);
  }
  if (missing.empty()) return Done{};
  Result<io::Authority> authority = folder.LoadAuthority();
  if (!authority) return authority.failure();
  const auto issued = folder.Issue(*authority, sandbox.topology(), missing, kLast);
  return issued ? folder.ReissueClients(*authority, kLast) : issued.failure();
}

bool HasNoData(const Home& home) {
  return io::FilesIn(home.root() + "/data").empty();
}

// A process whose file has no epoch waits for a running system. A sandbox without data is a new
// one, so its processes begin with a copy of the file as epoch 1.
Result<Done> StartNewOrMissing(const Sandbox& sandbox) {
  const Home& home = sandbox.home();
  if (sandbox.topology().epoch != Epoch{} || !HasNoData(home)) {
    return StartMissing(sandbox);
  }
  topology::Topology first = sandbox.topology();
  first.epoch = {1};
  Settings settings = sandbox.settings();
  settings.topology = home.FirstTopologyFile();
  const auto written = io::WriteFile(settings.topology, topology::WriteTopology(first));
  if (!written) return written.failure();
  return StartMissing(Sandbox(home, std::move(first), std::move(settings)));
}

// All of it that must not happen twice at once. kInvalidArgument: what is wanted is not right.
Result<Sandbox> StartAsWanted(const Home& home, const UpOptions& options) {
  const Result<io::FileLock> lock = LockSandbox(home);
  if (!lock) return lock.failure();
  const Result<Settings> settings = SettingsFor(home, options);
  if (!settings) return settings.failure();
  Result<topology::Topology> topology = LoadTopology(settings->topology);
  if (!topology) return Fail(ErrorCode::kInvalidArgument, topology.error().message);
  if (const auto why = ObjectionToNewSystem(*topology);
      why && topology->epoch <= Epoch{1} && HasNoData(home))
    return Fail(ErrorCode::kInvalidArgument, settings->topology + ": " + *why);
  Sandbox sandbox(home, std::move(*topology), *settings);
  if (const auto may = MayUseData(sandbox); !may) return may.failure();
  if (const auto may = MayChange(sandbox); !may) return may.failure();
  if (const auto prepared = home.Prepare(); !prepared) return prepared.failure();
  if (const auto prepared = PrepareCredentials(sandbox); !prepared) return prepared.failure();
  if (const auto saved = home.SaveSettings(*settings); !saved) return saved.failure();
  if (const auto started = StartNewOrMissing(sandbox); !started) return started.failure();
  return sandbox;
}

// Returns why a process that is ready does not serve all requests yet, or an empty string.
std::string WhyUnsettled(const ProcessSpec& process) {
  const auto status = process.role ? StatusOf(process.http) : std::nullopt;
  if (!status || !status->contains("format") || !IsReady(process.http)) return {};
  const nlohmann::json& format = (*status)["format"];
  const bool has_format = format.value("known", 0) == format.value("in_force", 0);
  return status->value("why_loading", has_format ? "" : "it has not taken the system's format yet");
}

// A new system ends loading within a few seconds, unless a link is cut. It is up all the same then.
void AwaitLoaded(const Sandbox& sandbox) {
  const Instant deadline = io::Now().monotonic + std::chrono::seconds(15);
  for (const ProcessSpec& process : sandbox.processes()) {
    std::string why = WhyUnsettled(process);
    for (; !why.empty() && io::Now().monotonic < deadline; why = WhyUnsettled(process)) {
      io::SleepFor(kReadyPoll);
    }
    if (!why.empty()) std::printf("%-16s %s\n", process.name.c_str(), why.c_str());
  }
}

// Returns what each region says of its copy of a home with a log.
std::vector<nlohmann::json> CopiesOfHome(const Sandbox& sandbox, const topology::Placement& home) {
  std::vector<nlohmann::json> copies;
  const auto path = nlohmann::json::json_pointer("/homes") / home.name;
  for (const ProcessSpec& process : sandbox.processes()) {
    const auto status = process.role == Role::kNode ? StatusOf(process.http) : std::nullopt;
    if (status && status->contains(path)) copies.push_back(status->at(path));
  }
  return copies;
}

// A home with a log serves a moment after its regions have loaded, unless a link is cut. A new one
// can fail over a moment later still, once its standbys have the entries that make them voters.
void AwaitHome(const Sandbox& sandbox, const topology::Placement& home, bool is_new) {
  const Instant deadline = io::Now().monotonic + std::chrono::seconds(is_new ? 15 : 5);
  const auto serves = [](const nlohmann::json& copy) { return copy.value("serves", false); };
  const auto votes = [](const nlohmann::json& standby) { return standby.value("voter", false); };
  const auto index_of = [](const nlohmann::json& copy) { return copy.value("index", 0ULL); };
  std::optional<std::uint64_t> needed;
  for (; io::Now().monotonic < deadline; io::SleepFor(kReadyPoll)) {
    const std::vector<nlohmann::json> copies = CopiesOfHome(sandbox, home);
    const auto serving = std::ranges::find_if(copies, serves);
    if (serving == copies.end()) continue;
    if (!is_new) return;
    const nlohmann::json standbys = serving->value("standbys", nlohmann::json::object());
    if (!needed && std::all_of(standbys.begin(), standbys.end(), votes))
      needed = index_of(*serving);
    if (needed && index_of(std::ranges::min(copies, {}, index_of)) >= *needed) return;
  }
}

// Shows a job that crosses regions, if there are several: the last two regions that reach the home.
void SuggestAJob(const Sandbox& sandbox) {
  const topology::Topology& topology = sandbox.topology();
  const std::vector<const topology::Namespace*> databases = topology::DatabasesOf(topology);
  const auto first = std::ranges::find_if(databases, [&](const topology::Namespace* space) {
    return space != nullptr && topology.HomeOf(*space) != nullptr;
  });
  if (first == databases.end()) return;
  const topology::Placement& home = *topology.HomeOf(**first);
  const std::string number = std::to_string(first - databases.begin());
  if (home.HasLog()) {
    std::printf("database %s has a home, and `meridian home status` shows where\n", number.c_str());
  } else {
    std::printf("database %s has a home in %s\n", number.c_str(),
                topology.FindRegion(home.home)->name.c_str());
  }
  std::vector<std::pair<std::string, std::string>> clients;
  for (const topology::Region& region : topology.regions) {
    const std::vector<io::redis::RedisUrl> urls = RedisUrlsOf(region);
    if (urls.empty() || !topology.MayEnter(home.id, region.id)) continue;
    clients.emplace_back(region.name, "redis-cli -u redis://" +
                                          JoinHostPort(urls[0].host, urls[0].port) + '/' + number);
  }
  if (clients.empty() || sandbox.settings().encrypted) return;  // Those need a token and TLS.
  const auto& producer = clients[clients.size() - std::min<std::size_t>(clients.size(), 2)];
  std::printf("queue a job in %s: %s LPUSH jobs hello\n", producer.first.c_str(),
              producer.second.c_str());
  std::printf("take it in %s: %s BRPOP jobs 10\n", clients.back().first.c_str(),
              clients.back().second.c_str());
}

Result<CommonOptions> WithSampleHome(CommonOptions common) {
  if (!common.topology.empty()) {
    return Fail(ErrorCode::kInvalidArgument, "--home chooses the topology; leave --topology out");
  }
  const std::optional<std::string> sample = FindSampleTopology(kSampleWithHome, true);
  if (!sample) {
    return Fail(ErrorCode::kInvalidArgument,
                std::string("--home needs ") + kSampleWithHome + "; run this where that is");
  }
  common.topology = *sample;
  return common;
}

}  // namespace

bool AwaitReady(const Sandbox& sandbox, const std::vector<const ProcessSpec*>& processes,
                Awaited awaited, Duration patience) {
  const Instant deadline = io::Now().monotonic + patience;
  std::vector<const ProcessSpec*> waiting = processes;
  // A process that has just begun may be nobody's for a moment: only the second look counts.
  std::set<const ProcessSpec*> missed;
  // A region that is to join has no node in a ring, and so nothing for its gateways to serve.
  std::set<std::string> joining;
  std::set<std::string> serving;
  while (!waiting.empty()) {
    for (const ProcessSpec*& process : waiting) {
      if (Answers(*process, awaited)) {
        const auto pid = sandbox.PidOf(*process);
        std::printf("%-16s ready  pid %-7s %s\n", process->name.c_str(),
                    pid ? std::to_string(*pid).c_str() : "-",
                    WaysInto(*process, sandbox.settings()).c_str());
        std::fflush(stdout);
        serving.insert(process->region);
        process = nullptr;
      } else if (process->role == Role::kGateway && joining.contains(process->region) &&
                 !serving.contains(process->region)) {
        std::printf("%-16s waits for its region to join: meridian topology apply\n",
                    process->name.c_str());
        process = nullptr;
      } else if (process->role == Role::kNode && AwaitsPlace(process->http)) {
        joining.insert(process->region);
        std::printf("%-16s waits to join the ring: meridian topology apply\n",
                    process->name.c_str());
        std::fflush(stdout);
        process = nullptr;
      } else if (!sandbox.PidOf(*process) && !missed.insert(process).second) {
        Complain(process->name + " exited instead of becoming ready");
        ShowLog(sandbox, *process);
        return false;
      }
    }
    std::erase(waiting, nullptr);
    if (waiting.empty()) break;
    if (io::Now().monotonic > deadline) {
      for (const ProcessSpec* process : waiting) {
        Complain(process->name + " is not ready after " + FormatDuration(patience));
        ShowLog(sandbox, *process);
      }
      return false;
    }
    io::SleepFor(kReadyPoll);
  }
  if (!joining.empty())
    std::puts(
        "A node that the topology in force already lists needs no apply: it rejoins by itself.");
  return true;
}

int DevUp(const CommonOptions& common, const UpOptions& options) {
  const Result<CommonOptions> chosen = options.with_home ? WithSampleHome(common) : common;
  const bool is_new = HasNoData(Home(common));
  const Result<Sandbox> sandbox = chosen ? StartAsWanted(Home(*chosen), options) : chosen.failure();
  if (!sandbox) {
    const Error& error = sandbox.error();
    return Complain(error.message),
           error.code == ErrorCode::kInvalidArgument ? kExitUsage : kExitNo;
  }
  // They may have been made just now.
  if (const auto used = UseCredentials(common); !used) {
    return Complain(used.error().message), kExitUsage;
  }
  std::vector<const ProcessSpec*> all;
  for (const ProcessSpec& process : sandbox->processes()) all.push_back(&process);
  const auto patience = std::chrono::seconds(options.patience_s);
  if (!AwaitReady(*sandbox, all, Awaited::kServes, patience)) return kExitNo;
  AwaitLoaded(*sandbox);
  for (const topology::Placement& home : sandbox->topology().placements) {
    if (home.HasLog()) AwaitHome(*sandbox, home, is_new);
  }
  if (sandbox->Find(kEmulatorName) != nullptr) {
    const Settings& settings = sandbox->settings();
    std::printf("up: %zu processes; WAN emulated with %llu ms one way and %llu Mbit/s\n",
                all.size(), static_cast<unsigned long long>(settings.wan_delay_ms),
                static_cast<unsigned long long>(settings.wan_mbit));
  } else {
    std::printf("up: %zu processes\n", all.size());
  }
  const topology::Address& http = RegionOrComplain(sandbox->topology(), {})->nodes.front().http;
  std::printf("console: %s/console\n", UrlOf(http).c_str());
  const std::string& file = sandbox->settings().topology;
  if (const auto mismatch = MismatchWithRing(file, sandbox->topology())) {
    Complain(*mismatch);
  } else {
    SuggestAJob(*sandbox);
  }
  return kExitOk;
}

}  // namespace meridian::cli
