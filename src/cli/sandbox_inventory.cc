#include "cli/sandbox_inventory.h"

#include <algorithm>
#include <ranges>
#include <sstream>

#include "cli/credentials_folder.h"
#include "io/process/files.h"

namespace meridian::cli {
namespace {

// These may hold a user's files too, so each is removed only if it is empty.
constexpr std::string_view kSharedFolders[] = {"/credentials", "/data", "/logs", "/run"};

}  // namespace

bool SandboxInventory::Exists() const {
  return io::FileExists(File());
}

// Such a sandbox has no list, but its settings name its processes. Nothing tells who made its CA.
std::set<std::string> SandboxInventory::OfEarlierRelease() const {
  const std::optional<Settings> settings = home_.LoadSettings();
  if (!settings || !io::FileExists(home_.SecretFile())) return {};
  std::set<std::string> paths = {home_.SettingsFile(), home_.SecretFile(),
                                 home_.FirstTopologyFile(), home_.MigrationJournalFile()};
  for (const char* const folder : {"/data", "/logs", "/run"}) paths.insert(home_.root() + folder);
  const auto add = [&](const std::string& name) {
    paths.insert({home_.LogOf(name), home_.PidFileOf(name)});
  };
  add(kEmulatorName);
  const Result<topology::Topology> topology = LoadTopology(settings->topology);
  if (!topology) return paths;
  for (const topology::Region& region : topology->regions) {
    for (const topology::Gateway& gateway : region.gateways) add(gateway.name);
    for (const topology::Node& node : region.nodes) {
      add(node.name);
      paths.insert(home_.DataOf(node.name));
    }
  }
  return paths;
}

Result<std::set<std::string>> SandboxInventory::Load() const {
  if (!Exists()) return OfEarlierRelease();
  const Result<Bytes> text = io::ReadFile(File());
  if (!text) return text.failure();
  std::set<std::string> paths;
  std::istringstream lines(*text);
  for (std::string line; std::getline(lines, line);) {
    const std::string path = '/' + line + '/';
    const auto has = [&](const char* part) { return path.find(part) != std::string::npos; };
    if (has("//") || has("/./") || has("/../"))
      return Fail(ErrorCode::kCorrupt, File() + " is damaged: it lists '" + line + "'");
    paths.insert(home_.root() + '/' + line);
  }
  return paths;
}

bool SandboxInventory::Lists(const std::string& path) const {
  const Result<std::set<std::string>> paths = Load();
  return paths && paths->contains(path);
}

Result<Done> SandboxInventory::AddNew(const std::vector<std::string>& paths) const {
  Result<std::set<std::string>> all = Load();
  if (!all) return all.failure();
  bool has_changed = !Exists();
  for (const std::string& path : paths)
    has_changed |= !io::FileExists(path) && all->insert(path).second;
  if (!has_changed) return Done{};
  std::string text;
  for (const std::string& path : *all) text += path.substr(home_.root().size() + 1) + '\n';
  return io::WriteFile(File(), text);
}

// What the sandbox's CA has issued, also since `dev up`, is of no use without that CA.
Result<Done> SandboxInventory::RemoveIssuedCredentials() const {
  const auto authority = CredentialsFolder(home_.CredentialsFolder()).LoadAuthority();
  if (!authority) return Done{};
  for (const std::string& name : io::FilesIn(home_.CredentialsFolder())) {
    const std::string path = home_.CredentialsFolder() + '/' + name;
    if (!name.ends_with(".keys")) continue;
    const Result<io::Credentials> issued = io::ReadCredentials(path);
    const auto is_trusted = [&](const io::KeyPair& pair) {
      return std::ranges::count(issued->authorities, pair.certificate) != 0;
    };
    if (path == home_.AuthorityFile() || !issued ||
        std::ranges::none_of(authority->certificates, is_trusted))
      continue;
    if (auto removed = io::Remove(path); !removed) return removed;
  }
  return Done{};
}

Result<std::vector<std::string>> SandboxInventory::Purge() const {
  // The list goes last, so that a purge which is interrupted can be repeated.
  Result<Done> done = AddNew({});
  const Result<std::set<std::string>> paths = done ? Load() : done.failure();
  if (!paths) return paths.failure();
  if (paths->contains(home_.AuthorityFile())) done = RemoveIssuedCredentials();
  for (const std::string& path : std::views::reverse(*paths)) {
    const bool is_shared =
        std::ranges::count(kSharedFolders, path.substr(home_.root().size())) != 0;
    if (done && (!is_shared || io::FilesIn(path).empty())) done = io::Remove(path);
  }
  if (done) done = io::Remove(File());
  if (!done) return done.failure();
  std::vector<std::string> left;
  for (const std::string_view folder : kSharedFolders) {
    for (const std::string& name : io::FilesIn(home_.root() + std::string(folder)))
      left.push_back(std::string(folder.substr(1)) + '/' + name);
  }
  return left;
}

}  // namespace meridian::cli
