#include "cli/credentials_folder.h"

#include <algorithm>
#include <set>

#include "io/loop/clocks.h"
#include "io/process/files.h"
#include "io/security/secret_file.h"

namespace meridian::cli {
namespace {

constexpr const char* kFolderHere = "credentials";
constexpr const char* kAuthorityName = "authority";
constexpr const char* kAdminName = "admin";
constexpr const char* kKeysSuffix = ".keys";
constexpr std::size_t kAuthorityMax = std::size_t{1} << 20;
constexpr unsigned kForOwnerOnly = 0600;

std::int64_t SecondsNow() {
  const Duration since = io::Now().wall.time_since_epoch();
  return std::chrono::duration_cast<std::chrono::seconds>(since).count();
}

std::int64_t EndOf(io::Days valid_for) {
  return SecondsNow() + std::chrono::duration_cast<std::chrono::seconds>(valid_for).count();
}

struct Issued {
  std::string region;
  std::string name;
  std::vector<std::string> hosts;
};

// Under which clients reach it, on its own machine as well.
std::vector<std::string> HostsOf(std::initializer_list<const topology::Address*> addresses) {
  std::set<std::string> hosts = {"localhost", "127.0.0.1", "::1"};
  for (const topology::Address* address : addresses) {
    if (address->port != 0) hosts.insert(address->host);
  }
  return {hosts.begin(), hosts.end()};
}

std::vector<Issued> ProcessesOf(const topology::Topology& topology) {
  std::vector<Issued> all;
  for (const topology::Region& region : topology.regions) {
    if (region.state == topology::RegionState::kRemoved) continue;
    for (const topology::Node& node : region.nodes) {
      all.push_back({region.name, node.name,
                     HostsOf({&node.http, &node.ring, &node.client, &node.redis, &node.sentinel})});
    }
    for (const topology::Gateway& gateway : region.gateways) {
      all.push_back(
          {region.name, gateway.name, HostsOf({&gateway.http, &gateway.ring, &gateway.wan})});
    }
  }
  return all;
}

}  // namespace

bool CredentialsFolder::HasAuthority() const {
  return io::FileExists(FileOf(kAuthorityName));
}

Result<io::Authority> CredentialsFolder::LoadAuthority() const {
  const std::string file = FileOf(kAuthorityName);
  const Result<Bytes> text = io::ReadSecretFile(file, kAuthorityMax);
  if (!text) {
    return Fail(text.error().code, text.error().message +
                                       "; `meridian credentials init` creates a CA; if "
                                       "there is one, name its directory");
  }
  Result<io::Authority> authority = io::ParseAuthority(*text);
  if (authority) return authority;
  return Fail(authority.error().code, file + ": " + authority.error().message);
}

Result<Done> CredentialsFolder::Save(const io::Authority& authority) const {
  if (auto made = io::MakeDirectories(path_); !made) return made;
  return io::WriteFile(FileOf(kAuthorityName), io::FormatAuthority(authority), kForOwnerOnly);
}

Result<std::vector<std::string>> CredentialsFolder::Issue(io::Authority& authority,
                                                          const topology::Topology& topology,
                                                          const std::vector<std::string>& names,
                                                          io::Days valid_for) const {
  std::vector<std::pair<std::string, std::string>> texts;
  for (const Issued& process : ProcessesOf(topology)) {
    if (!names.empty() && std::ranges::find(names, process.name) == names.end()) continue;
    const auto credentials = authority.ForProcess(
        process.region, {topology.system, process.name, process.hosts}, valid_for);
    if (!credentials) return credentials.failure();
    texts.emplace_back(process.name, io::FormatCredentials(*credentials));
  }
  // First, so that no file has keys that the authority does not know.
  if (const auto saved = Save(authority); !saved) return saved.failure();
  std::vector<std::string> written;
  for (const auto& [name, text] : texts) {
    const auto done = io::WriteFile(FileOf(name), text, kForOwnerOnly);
    if (!done) return done.failure();
    written.push_back(name);
  }
  return written;
}

Result<std::string> CredentialsFolder::IssueClient(const io::Authority& authority, api::Grant grant,
                                                   io::Days valid_for) const {
  grant.ends_at = EndOf(valid_for);
  return WriteClient(authority, grant);
}

Result<std::string> CredentialsFolder::WriteClient(const io::Authority& authority,
                                                   const api::Grant& grant) const {
  const auto credentials = authority.ForClient(grant, SecondsNow());
  if (!credentials) return credentials.failure();
  const auto done =
      io::WriteFile(FileOf(grant.holder), io::FormatCredentials(*credentials), kForOwnerOnly);
  if (!done) return done.failure();
  return credentials->token;
}

Result<Done> CredentialsFolder::ReissueClients(const io::Authority& authority,
                                               io::Days valid_for) const {
  for (const std::string& file : io::FilesIn(path_)) {
    if (!file.ends_with(kKeysSuffix)) continue;
    const auto present = io::ReadCredentials(path_ + '/' + file);
    if (!present || present->IsOfProcess()) continue;
    Result<api::Grant> grant = io::ReadAccessToken(present->token);
    if (!grant) continue;
    if (grant->holder == kAdminName) grant->ends_at = EndOf(valid_for);
    const auto written = WriteClient(authority, *grant);
    if (!written) return written.failure();
  }
  return Done{};
}

bool CredentialsFolder::IsWhole(const io::Authority& authority,
                                const topology::Topology& topology) const {
  std::vector<Bytes> certificates;
  for (const io::KeyPair& pair : authority.certificates) certificates.push_back(pair.certificate);
  return std::ranges::all_of(ProcessesOf(topology), [&](const Issued& process) {
    const auto present = io::ReadCredentials(FileOf(process.name));
    return !present || (present->authorities == certificates &&
                        present->signing_secrets == authority.signing_secrets);
  });
}

std::string AuthorityFolder(const CommonOptions& common) {
  const std::string sandbox = Home(common).CredentialsFolder();
  const bool is_here = CredentialsFolder(kFolderHere).HasAuthority();
  return !is_here && CredentialsFolder(sandbox).HasAuthority() ? sandbox : kFolderHere;
}

Result<Done> InitCredentials(const CredentialsFolder& folder, const topology::Topology& topology,
                             io::Days valid_for) {
  std::vector<std::string> regions;
  for (const topology::Region& region : topology.regions) regions.push_back(region.name);
  Result<io::Authority> authority = io::NewAuthority(topology.system, regions);
  if (!authority) return authority.failure();
  if (const auto saved = folder.Save(*authority); !saved) return saved;
  const auto issued = folder.Issue(*authority, topology, {}, valid_for);
  if (!issued) return issued.failure();
  const auto admin =
      folder.IssueClient(*authority, {.holder = kAdminName, .role = api::Role::kAdmin}, valid_for);
  return admin ? Result<Done>(Done{}) : admin.failure();
}

}  // namespace meridian::cli
