#include "cli/home.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <vector>

#include "cli/in_force.h"
#include "cli/sample_topology.h"
#include "cli/sandbox_inventory.h"
#include "cli/text.h"
#include "client/topology_file.h"
#include "io/process/files.h"
#include "io/process/this_process.h"
#include "topology/databases.h"

namespace meridian::cli {
namespace {

using nlohmann::json;

constexpr const char* kInstalledTopology = "/etc/meridian/topology.yaml";
constexpr const char* kSandboxTopology = "config/topologies/three-regions.yaml";

}  // namespace

Home::Home(const CommonOptions& options)
    : root_(io::CanonicalPath(
          !options.home.empty() ? options.home
                                : io::EnvironmentVariable("MERIDIAN_HOME").value_or(".meridian"))),
      wanted_topology_(options.topology) {
  while (root_.size() > 1 && root_.ends_with('/')) root_.pop_back();
}

bool Home::WasUsed() const {
  return SandboxInventory(*this).Exists() || LoadSettings();
}

Error Home::NoSettings() const {
  const std::string why =
      WasUsed()
          ? root_ + "/settings.json cannot be read; `meridian dev down`, then `meridian dev up`"
          : "nothing was started from " + root_ + "; `meridian dev up` does, --data names another";
  return {ErrorCode::kInvalidArgument, why};
}

std::optional<Settings> Home::LoadSettings() const {
  const Result<Bytes> text = io::ReadFile(SettingsFile());
  if (!text) return std::nullopt;
  const json found = json::parse(*text, nullptr, false);
  if (!found.is_object() || !found.contains("topology") || !found["topology"].is_string()) {
    return std::nullopt;
  }
  const auto number = [&](const char* name, std::uint64_t otherwise) {
    return found.contains(name) && found[name].is_number_unsigned()
               ? found[name].get<std::uint64_t>()
               : otherwise;
  };
  Settings settings;
  settings.topology = found["topology"].get<std::string>();
  settings.emulate_wan = number("emulate_wan", 1) != 0;
  settings.wan_delay_ms = number("wan_delay_ms", settings.wan_delay_ms);
  settings.wan_mbit = number("wan_mbit", settings.wan_mbit);
  settings.wan_port = static_cast<std::uint16_t>(number("wan_port", settings.wan_port));
  settings.encrypted = number("encrypted", 0) != 0;
  return settings;
}

Result<Done> Home::SaveSettings(const Settings& settings) const {
  const json text = {
      {"topology", settings.topology},         {"emulate_wan", settings.emulate_wan ? 1 : 0},
      {"wan_delay_ms", settings.wan_delay_ms}, {"wan_mbit", settings.wan_mbit},
      {"wan_port", settings.wan_port},         {"encrypted", settings.encrypted ? 1 : 0}};
  return io::WriteFile(SettingsFile(), text.dump(2) + '\n');
}

Result<Done> Home::Prepare() const {
  const SandboxInventory inventory(*this);
  if (io::FileExists(SettingsFile()) && !inventory.Lists(SettingsFile())) {
    return Fail(ErrorCode::kInvalidArgument,
                SettingsFile() + " is not a sandbox's; choose another folder with --data");
  }
  Result<Done> listed =
      inventory.AddNew({root_ + "/data", root_ + "/logs", PidDirectory(), FirstTopologyFile(),
                        MigrationJournalFile(), SecretFile(), SettingsFile()});
  if (!listed) return listed;
  for (const char* directory : {"/data", "/logs", "/run"}) {
    if (Result<Done> made = io::MakeDirectories(root_ + directory); !made) return made;
  }
  if (io::FileExists(SecretFile())) return Done{};
  Result<Bytes> secret = io::SecretRandomBytes(32);
  if (!secret) return secret.failure();
  return io::WriteFile(SecretFile(), *secret, 0600);
}

Result<std::string> Home::TopologyFile() const {
  if (!wanted_topology_.empty()) return io::AbsolutePath(wanted_topology_);
  if (const auto settings = LoadSettings()) return settings->topology;
  if (io::FileExists(kInstalledTopology)) return std::string(kInstalledTopology);
  // A user who may not read /etc/meridian is told so, and is not sent to an installed sample.
  const bool is_closed = io::FileExists(io::ParentOf(kInstalledTopology));
  if (const auto sandbox = FindSampleTopology(kSandboxTopology, !is_closed)) return *sandbox;
  return Fail(ErrorCode::kInvalidArgument,
              "no topology: give one with --topology FILE" +
                  (is_closed ? std::string("; this user may not read ") + kInstalledTopology
                             : std::string(", or run this where ") + kSandboxTopology + " is"));
}

Result<topology::Topology> LoadTopology(const std::string& file) {
  return client::LoadTopology(file);
}

std::optional<topology::Topology> FileOrComplain(const CommonOptions& options) {
  const Result<std::string> file = Home(options).TopologyFile();
  if (!file) {
    Complain(file.error().message);
    return std::nullopt;
  }
  Result<topology::Topology> topology = LoadTopology(*file);
  if (topology) return std::move(*topology);
  Complain(topology.error().message);
  return std::nullopt;
}

std::optional<topology::Topology> TopologyOrComplain(const CommonOptions& options) {
  auto file = FileOrComplain(options);
  if (!file) return std::nullopt;
  auto told = AskInForce(*file);
  return told ? std::move(told->everybody) : std::move(*file);
}

const topology::Region* RegionOrComplain(const topology::Topology& topology,
                                         const std::string& name) {
  if (name.empty()) {
    const auto first = std::ranges::find_if(topology.regions, &topology::Topology::Serves);
    return first == topology.regions.end() ? &topology.regions.front() : &*first;
  }
  if (const topology::Region* region = topology.FindRegion(name)) return region;
  std::string names;
  for (const topology::Region& region : topology.regions) {
    names += (names.empty() ? "" : ", ") + region.name;
  }
  Complain("no region '" + name + "' in the topology; there are " + names);
  return nullptr;
}

const topology::Region* DataRegionOrComplain(const topology::Topology& topology,
                                             const std::string& name, const std::string& space,
                                             bool fails_over) {
  const topology::Namespace* found = topology.FindNamespace(space);
  if (found != nullptr && topology.HomeOf(*found) != nullptr) {
    Complain("namespace '" + space +
             "' is in a home, which serves only the Redis port; use a Redis client with database " +
             std::to_string(topology::DatabaseNumbersOf(topology).at(found->id)));
    return nullptr;
  }
  if (!name.empty() || found == nullptr) return RegionOrComplain(topology, name);
  std::vector<const topology::Region*> holders;
  for (const auto& [id, copies] : topology.FindPlacement(found->placement)->Staying()) {
    const topology::Region* region = topology.FindRegion(id);
    if (topology::Topology::Serves(*region)) holders.push_back(region);
  }
  if (holders.empty()) return RegionOrComplain(topology, name);
  if (holders.size() == 1 || !fails_over) return holders.front();
  for (const topology::Region* region : holders) {
    if (!IsReachable(*region)) continue;
    if (region != holders.front()) {
      Complain("no node of " + holders.front()->name + " answers; this goes to " + region->name);
    }
    return region;
  }
  return holders.front();
}

}  // namespace meridian::cli
