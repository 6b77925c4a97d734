// Where a sandbox keeps what it has, and which topology it runs.
//
//     .meridian/                     --data DIR, or MERIDIAN_HOME
//       secret                       shared by all regions; mode 600
//       credentials/                 instead, if it was made with --encrypted
//       settings.json                what `dev up` was told; outlives `dev down`
//       made-by-dev-up               what `dev down --purge` may remove
//       data/us-east-1/              RocksDB of a node
//       logs/us-east-1.log
//       run/us-east-1.pid
//
// Every command finds the system through it: the topology file is --topology, else the one that
// `dev up` noted here, else the sandbox of the repository. It is one home by whatever path it is
// reached.

#pragma once

#include <optional>
#include <string>

#include "base/result.h"
#include "cli/color.h"
#include "topology/topology.h"

namespace meridian::cli {

inline constexpr const char* kEmulatorName = "wan-emulator";

// The options that every command of `meridian` takes.
struct CommonOptions {
  std::string home;         // empty: MERIDIAN_HOME, else ./.meridian
  std::string topology;     // empty: see above
  std::string credentials;  // empty: see cli/connect.h
  Color color = Color::kAuto;
};

// What `dev up` notes for those that come later.
struct Settings {
  std::string topology;  // absolute
  bool emulate_wan = true;
  std::uint64_t wan_delay_ms = 40;
  std::uint64_t wan_mbit = 100;
  // Below the ports of the sandbox: regions that are added take the hundreds above them.
  std::uint16_t wan_port = 6900;  // of the emulator's control; its links listen on those after it
  bool encrypted = false;
};

class Home {
 public:
  explicit Home(const CommonOptions& options);

  // Canonical: what runs is known by it.
  const std::string& root() const { return root_; }
  std::string SettingsFile() const { return root_ + "/settings.json"; }
  std::string SecretFile() const { return root_ + "/secret"; }
  std::string CredentialsFolder() const { return root_ + "/credentials"; }
  std::string CredentialsOf(const std::string& name) const {
    return CredentialsFolder() + '/' + name + ".keys";
  }
  std::string AuthorityFile() const { return CredentialsOf("authority"); }
  std::string DataOf(const std::string& process) const { return root_ + "/data/" + process; }
  std::string MigrationJournalFile() const { return DataOf("migrate.journal"); }
  std::string LogOf(const std::string& process) const {
    return root_ + "/logs/" + process + ".log";
  }
  std::string PidDirectory() const { return root_ + "/run"; }
  std::string FirstTopologyFile() const { return PidDirectory() + "/first-topology.yaml"; }
  std::string PidFileOf(const std::string& process) const {
    return PidDirectory() + '/' + process + ".pid";
  }

  // Whether `dev up` has been here, and `dev down --purge` not since.
  bool WasUsed() const;
  // Why there are no settings, and what to do.
  Error NoSettings() const;

  // Nothing if `dev up` has not been here, or the file is damaged.
  std::optional<Settings> LoadSettings() const;
  Result<Done> SaveSettings(const Settings& settings) const;
  // Directories and the secret, if they are not there yet. It refuses a folder whose settings.json
  // is another program's.
  Result<Done> Prepare() const;

  // The topology file that commands are about; kInvalidArgument when none is found.
  Result<std::string> TopologyFile() const;

 private:
  std::string root_;
  std::string wanted_topology_;
};

// kInvalidArgument with every mistake, "file:line: what", if it is not right.
Result<topology::Topology> LoadTopology(const std::string& file);

// The topology file of a command, or nothing after telling why.
std::optional<topology::Topology> FileOrComplain(const CommonOptions& options);
// What the ring goes by, as the nodes that the file names tell it, with everybody who is needed
// yet; what the file says when none answers. Nothing after telling why.
std::optional<topology::Topology> TopologyOrComplain(const CommonOptions& options);

// A region by name, or the first that serves if the name is empty; null after telling which there
// are.
const topology::Region* RegionOrComplain(const topology::Topology& topology,
                                         const std::string& name);
// The same for a command about the data of a namespace. Without a name it is the first region that
// serves and holds the namespace. With `fails_over` it must also answer; passing a silent one over
// is told.
const topology::Region* DataRegionOrComplain(const topology::Topology& topology,
                                             const std::string& name, const std::string& space,
                                             bool fails_over = true);

}  // namespace meridian::cli
