#include "cli/sandbox/dev_command.h"

#include <cstdio>
#include <memory>

#include "cli/connect.h"
#include "cli/exit_codes.h"
#include "cli/sandbox/dev_up.h"
#include "cli/sandbox/probe.h"
#include "cli/sandbox/running.h"
#include "cli/sandbox/sandbox_lock.h"
#include "cli/sandbox/wan_command.h"
#include "cli/sandbox_inventory.h"
#include "cli/text.h"
#include "io/loop/clocks.h"
#include "io/tcp/line_client.h"

namespace meridian::cli {
namespace {

int Failed(const Error& error, int code) {
  Complain(error.message);
  return code;
}

int Failed(const Error& error) {
  return Failed(error, error.code == ErrorCode::kInvalidArgument ? kExitUsage : kExitNo);
}

// For all but `dev up`: what was never up cannot be changed.
Result<io::FileLock> LockUsed(const Home& home) {
  return home.WasUsed() ? LockSandbox(home) : Failure{home.NoSettings()};
}

// The named process of the sandbox, or null after telling which there are.
const ProcessSpec* NamedOrComplain(const Sandbox& sandbox, const std::string& name) {
  if (const ProcessSpec* found = sandbox.Find(name)) return found;
  std::string names;
  for (const ProcessSpec& process : sandbox.processes()) {
    names += (names.empty() ? "" : ", ") + process.name;
  }
  Complain("no process '" + name + "'; there are " + names);
  return nullptr;
}

// Whether all is down that the pid files name; tells what is not. The data of what lives must stay.
bool IsDown(const Home& home) {
  const std::vector<RunningProcess> strangers = StrangersIn(home);
  for (const RunningProcess& process : strangers) {
    Complain(process.name + " (pid " + std::to_string(process.pid) +
             ") runs and was not stopped: it was started with another directory than " +
             home.root() + ", or by an older release; stop it, or remove " +
             home.PidFileOf(process.name) + " if that is a copy");
  }
  return strangers.empty() && RunningIn(home).empty();
}

int Purge(const Home& home) {
  const Result<std::vector<std::string>> left = SandboxInventory(home).Purge();
  if (!left) return Failed(left.error());
  std::printf("removed %s in %s\n", left->empty() ? "the data" : "what `dev up` has made",
              home.root().c_str());
  for (const std::string& path : *left)
    std::printf("kept %s, which `dev up` is not known to have made\n", Escaped(path).c_str());
  return kExitOk;
}

int Down(const CommonOptions& common, bool purge) {
  const Home home(common);
  const Result<io::FileLock> lock = LockUsed(home);
  if (!lock) return Failed(lock.error());
  int code = kExitOk;
  const std::vector<Stopped> stopped = Stop(home, RunningIn(home));
  for (const Stopped& one : stopped) {
    if (one.error) {
      code = Failed(*one.error);
      continue;
    }
    std::printf("%-16s %s\n", one.process.name.c_str(),
                one.killed ? "killed: it had not exited ten seconds after SIGTERM" : "stopped");
  }
  std::printf("down: %zu processes stopped\n", stopped.size());
  if (!IsDown(home)) code = kExitNo;
  return purge && code == kExitOk ? Purge(home) : code;
}

Table ProcessTable() {
  return Table({"process", "state", "ready", "pid", "memory", "where"});
}

void AddProcess(Table& table, const std::string& name, std::optional<io::Pid> pid,
                const std::string& ready, const std::string& where) {
  const bool paused = pid && io::StateOf(*pid) == io::ProcessState::kStopped;
  table.Add({name,
             !pid     ? Wrong("down")
             : paused ? Wrong("paused")
                      : "up",
             ready == "no" ? Wrong(ready) : ready, pid ? std::to_string(*pid) : "-",
             pid ? FormatBytes(io::ResidentBytesOf(*pid).value_or(0)) : "-", where});
}

// Whether it is ready.
bool AddWanted(Table& table, const Sandbox& sandbox, const ProcessSpec& process) {
  const auto pid = sandbox.PidOf(process);
  const bool up = pid && io::StateOf(*pid) != io::ProcessState::kStopped;
  const bool ready = up && (!process.role || IsReady(process.http));
  AddProcess(
      table, process.name, pid, ready ? "yes" : "no",
      process.role ? UrlOf(process.http) : "127.0.0.1:" + std::to_string(process.ports[0].number));
  return ready;
}

// Without a topology: what runs, for who wants to end it.
int ShowRunning(const Home& home, Color color, const Error& error) {
  Table table = ProcessTable();
  for (const RunningProcess& process : RunningIn(home)) {
    AddProcess(table, process.name, process.pid, "-", "-");
  }
  if (home.WasUsed()) table.Print(color);
  return Failed(error, kExitUsage);
}

int ShowProcesses(const CommonOptions& common) {
  const Result<Sandbox> sandbox = Sandbox::Open(common);
  if (!sandbox) return ShowRunning(Home(common), common.color, sandbox.error());
  Table table = ProcessTable();
  bool all = true;
  for (const ProcessSpec& process : sandbox->processes()) {
    all &= AddWanted(table, *sandbox, process);
  }
  for (const RunningProcess& process : RunningIn(sandbox->home())) {
    if (sandbox->Find(process.name) != nullptr) continue;
    AddProcess(table, process.name, process.pid, "-", "not in the topology");
  }
  table.Print(common.color);
  return all ? kExitOk : kExitNo;
}

// Tells a process that is wanted and does not run from one that nobody knows.
int TellNotRunning(const CommonOptions& common, const std::string& name) {
  const Result<Sandbox> sandbox = Sandbox::Open(common);
  if (!sandbox) return Failed(sandbox.error(), kExitUsage);
  if (NamedOrComplain(*sandbox, name) == nullptr) return kExitUsage;
  Complain(name + " does not run; `meridian dev up` starts it");
  return kExitNo;
}

int Signal(const CommonOptions& common, const std::string& name, io::ProcessSignal signal,
           const char* done) {
  const Home home(common);
  const Result<io::FileLock> lock = LockUsed(home);
  if (!lock) return Failed(lock.error());
  const auto pid = RunningPid(home, name);
  if (!pid) return TellNotRunning(common, name);
  if (const Result<Done> sent = io::SendSignal(*pid, signal); !sent) return Failed(sent.error());
  const bool ends = signal == io::ProcessSignal::kKill;
  if (ends && !AwaitEnd(*pid, io::Now().monotonic + std::chrono::seconds(10))) {
    Complain(name + " was killed and has not exited yet: its disk may be stuck");
    return kExitNo;
  }
  std::printf("%s: %s\n", name.c_str(), done);
  return kExitOk;
}

// Ends it in order if it runs, and starts it.
Result<Done> StartAnew(const Sandbox& sandbox, const ProcessSpec& process) {
  std::vector<RunningProcess> running;
  if (const auto pid = sandbox.PidOf(process)) running.push_back({process.name, *pid});
  for (const Stopped& stopped : Stop(sandbox.home(), running)) {
    if (stopped.error) return Failure{*stopped.error};
    if (!stopped.killed) continue;
    Complain(process.name + " was killed: it had not exited ten seconds after SIGTERM");
  }
  if (const Result<io::Pid> pid = sandbox.Start(process); !pid) return pid.failure();
  return Done{};
}

int Restart(const CommonOptions& common, const std::string& name) {
  Result<io::FileLock> lock = LockUsed(Home(common));
  if (!lock) return Failed(lock.error());
  const Result<Sandbox> sandbox = Sandbox::Open(common);
  if (!sandbox) return Failed(sandbox.error(), kExitUsage);
  const ProcessSpec* process = NamedOrComplain(*sandbox, name);
  if (process == nullptr) return kExitUsage;
  if (const auto started = StartAnew(*sandbox, *process); !started) return Failed(started.error());
  lock->Release();
  const auto patience = std::chrono::seconds(60);
  if (!AwaitReady(*sandbox, {process}, Awaited::kStarted, patience)) return kExitNo;
  if (process->role == Role::kNode) AwaitReturn(process->http, std::chrono::seconds(4));
  return kExitOk;
}

// Tells the emulator: verb is "cut" or "heal".
int ChangeWan(const CommonOptions& common, const std::string& verb, const std::string& from,
              const std::string& to, bool one_way) {
  const Result<Sandbox> sandbox = Sandbox::Open(common);
  if (!sandbox) return Failed(sandbox.error(), kExitUsage);
  if (RegionOrComplain(sandbox->topology(), from) == nullptr ||
      RegionOrComplain(sandbox->topology(), to) == nullptr) {
    return kExitUsage;
  }
  if (sandbox->Find(kEmulatorName) == nullptr) {
    Complain(sandbox->settings().emulate_wan
                 ? "the topology has no link between regions, so there is no WAN here"
                 : "the WAN is not emulated here; `meridian dev down`, then `meridian dev up "
                   "--wan-emulation`");
    return kExitUsage;
  }
  const Result<io::FileLock> lock = LockUsed(sandbox->home());  // the emulator may be starting
  if (!lock) return Failed(lock.error());
  const Result<std::string> told =
      io::AskLine({"127.0.0.1", sandbox->settings().wan_port},
                  verb + (one_way ? "-one " : " ") + from + ' ' + to, std::chrono::seconds(3));
  if (!told) return Failed(told.error());
  std::printf("%s: %s %s %s\n", verb.c_str(), from.c_str(), one_way ? "to" : "and", to.c_str());
  return kExitOk;
}

void AddUp(CLI::App& dev, const CommonOptions& common, int& exit_code) {
  CLI::App* up =
      dev.add_subcommand("up", "Start any stopped processes, and wait until all are ready");
  const auto options = std::make_shared<UpOptions>();
  const auto emulate_wan = std::make_shared<bool>(true);
  const auto encrypted = std::make_shared<bool>(true);
  const CLI::Option* encryption =
      up->add_flag("--encrypted,!--in-clear", *encrypted,
                   "Use credentials and encryption, as between hosts, or plaintext (default)");
  const CLI::Option* emulation = up->add_flag(
      "--wan-emulation,!--no-wan-emulation", *emulate_wan,
      "Put an emulated WAN between the regions (default), or let gateways connect directly");
  up->add_option("--wan-delay-ms", options->wan_delay_ms,
                 "One-way delay between regions (default 40)");
  up->add_option("--wan-mbit", options->wan_mbit,
                 "Bandwidth of each direction of a link (default 100)");
  up->add_option("--wan-port", options->wan_port,
                 "The emulator's control port; its links take the ports after it (default 6900)");
  up->add_flag("--home", options->with_home,
               "Start the sample whose Redis databases 0 to 15 all have a home in us-east, without "
               "standbys or merged prefixes");
  up->add_option("--patience", options->patience_s, "Seconds to wait for all to be ready")
      ->capture_default_str();
  up->footer(
      "Omitted options keep their values from the last `dev up`, until `dev down --purge`.\n"
      "Examples:\n"
      "  meridian dev up\n"
      "  meridian dev up --home\n"
      "  meridian dev up --wan-delay-ms 150 --wan-mbit 10\n"
      "  meridian dev up --topology config/topologies/one-region.yaml --data /tmp/one");
  up->callback([&common, &exit_code, options, emulation, emulate_wan, encryption, encrypted] {
    if (encryption->count() != 0) options->encrypted = *encrypted;
    if (emulation->count() != 0) options->emulate_wan = *emulate_wan;
    exit_code = DevUp(common, *options);
  });
}

void AddSignal(CLI::App& dev, const CommonOptions& common, int& exit_code, const char* verb,
               const char* help, io::ProcessSignal signal, const char* done) {
  CLI::App* command = dev.add_subcommand(verb, help);
  const auto name = std::make_shared<std::string>();
  command->add_option("NAME", *name, "A process, such as us-east-1")->required();
  command->footer(std::string("Example:\n  meridian dev ") + verb + " us-east-2");
  command->callback([&common, &exit_code, name, signal, done] {
    exit_code = Signal(common, *name, signal, done);
  });
}

void AddCut(CLI::App& dev, const CommonOptions& common, int& exit_code, const char* verb,
            const char* help) {
  CLI::App* command = dev.add_subcommand(verb, help);
  struct Arguments {
    std::string from;
    std::string to;
    bool one_way = false;
  };
  const auto arguments = std::make_shared<Arguments>();
  command->add_option("REGION", arguments->from, "A region")->required();
  command->add_option("OTHER", arguments->to, "Another region")->required();
  command->add_flag("--one-way", arguments->one_way, "Only connections from REGION to OTHER");
  command->footer(std::string("Example:\n  meridian dev ") + verb + " us-east eu-west");
  command->callback([&common, &exit_code, arguments, verb] {
    exit_code = ChangeWan(common, verb, arguments->from, arguments->to, arguments->one_way);
  });
}

void AddWan(CLI::App& dev, const CommonOptions& common, int& exit_code) {
  CLI::App* wan = dev.add_subcommand("wan", "Run the WAN emulator (dev up starts this)");
  const auto settings = std::make_shared<Settings>();
  wan->add_option("--name", "This process's name in the sandbox");
  wan->add_option("--wan-delay-ms", settings->wan_delay_ms);
  wan->add_option("--wan-mbit", settings->wan_mbit);
  wan->add_option("--wan-port", settings->wan_port);
  wan->callback([&common, &exit_code, settings] {
    const Result<std::string> file = Home(common).TopologyFile();
    if (!file) {
      exit_code = Failed(file.error(), kExitUsage);
      return;
    }
    settings->topology = *file;
    exit_code = RunEmulator(*settings);
  });
}

}  // namespace

void AddDevCommand(CLI::App& app, const CommonOptions& common, int& exit_code) {
  CLI::App* dev = app.add_subcommand("dev", "Run a sandbox: a whole system on this machine");
  dev->require_subcommand(1);
  dev->footer(
      "Examples:\n  meridian dev up\n  meridian dev kill us-east-2\n"
      "  meridian dev cut us-east eu-west\n  meridian dev down --purge");
  AddUp(*dev, common, exit_code);
  CLI::App* down =
      dev->add_subcommand("down", "Stop all processes: SIGTERM, then SIGKILL after ten seconds");
  const auto purge = std::make_shared<bool>(false);
  down->add_flag("--purge", *purge, "Then remove the data, logs and keys that `dev up` has made");
  down->callback([&common, &exit_code, purge] { exit_code = Down(common, *purge); });
  dev->add_subcommand("status", "Show which processes are running and ready")
      ->callback([&common, &exit_code] { exit_code = ShowProcesses(common); });
  using enum io::ProcessSignal;
  AddSignal(*dev, common, exit_code, "kill", "Kill a process with SIGKILL, to simulate a crash",
            kKill, "killed; `meridian dev up` starts it again");
  AddSignal(*dev, common, exit_code, "pause", "Pause a process (SIGSTOP)", kStop, "paused");
  AddSignal(*dev, common, exit_code, "resume", "Resume a paused process", kContinue, "resumed");
  CLI::App* restart =
      dev->add_subcommand("restart", "Shut a process down gracefully and start it again");
  const auto name = std::make_shared<std::string>();
  restart->add_option("NAME", *name, "A process, such as us-east-1")->required();
  restart->callback([&common, &exit_code, name] { exit_code = Restart(common, *name); });
  AddCut(*dev, common, exit_code, "cut", "Cut the WAN between two regions");
  AddCut(*dev, common, exit_code, "heal", "Restore the WAN between two regions");
  AddWan(*dev, common, exit_code);
}

}  // namespace meridian::cli
