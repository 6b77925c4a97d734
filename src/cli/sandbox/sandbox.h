// The processes that a topology wants on this machine: how each is started, and whether it runs.
//
//     Sandbox sandbox(home, topology, settings);
//     for (const ProcessSpec& process : sandbox.processes()) sandbox.Start(process);
//
// What runs is told by the pid files (cli/sandbox/running.h), which know nothing of the topology.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "cli/home.h"
#include "io/process/processes.h"
#include "topology/topology.h"

namespace meridian::cli {

struct ProcessSpec {
  // Which of its ports, for people, and where.
  struct Port {
    std::string use;
    std::uint16_t number = 0;
  };

  std::string name;
  std::string region;  // empty: the emulator
  std::optional<Role> role;
  topology::Address http;  // port 0: the emulator, which has none
  std::vector<Port> ports;
  std::vector<std::string> arguments;  // with the binary's path in front
};

// A link of the emulated WAN: a region's gateways dial `listen` to reach a gateway of another.
struct EmulatedLink {
  std::string from;
  std::string to;
  std::string gateway;  // the target's name
  std::uint16_t listen = 0;
  topology::Address target;
};

// In a fixed order, on the ports after settings.wan_port. Empty if there is nothing to emulate.
std::vector<EmulatedLink> EmulatedLinks(const topology::Topology& topology,
                                        const Settings& settings);

class Sandbox {
 public:
  Sandbox(Home home, topology::Topology topology, Settings settings);
  // As `dev up` left it: kInvalidArgument when it was never up here, or its topology is not right.
  static Result<Sandbox> Open(const CommonOptions& options);

  const Home& home() const { return home_; }
  const topology::Topology& topology() const { return topology_; }
  const Settings& settings() const { return settings_; }
  // The emulator first, then region by region.
  const std::vector<ProcessSpec>& processes() const { return processes_; }
  const ProcessSpec* Find(const std::string& name) const;

  // Nothing if it does not run.
  std::optional<io::Pid> PidOf(const ProcessSpec& process) const;
  // kIo when its binary is missing, a port is taken (and by whom), or it cannot be started.
  Result<io::Pid> Start(const ProcessSpec& process) const;

 private:
  void AddEmulator();
  void AddKeys(ProcessSpec& spec) const;
  ProcessSpec NodeSpec(const topology::Region& region, const topology::Node& node) const;
  ProcessSpec GatewaySpec(const topology::Region& region, const topology::Gateway& gateway) const;

  Home home_;
  topology::Topology topology_;
  Settings settings_;
  std::string binaries_;
  std::vector<ProcessSpec> processes_;
};

}  // namespace meridian::cli
