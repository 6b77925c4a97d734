#include "cli/connect.h"

#include "io/process/files.h"
#include "io/process/this_process.h"
#include "io/security/environment_credentials.h"

namespace meridian::cli {
namespace {

// Empty: all is in clear. A sandbox knows best how it was made.
std::string CredentialsFile(const CommonOptions& common) {
  if (!common.credentials.empty()) return common.credentials;
  const Home home(common);
  const auto sandbox = home.LoadSettings();
  const bool is_meant = sandbox && (common.topology.empty() ||
                                    io::AbsolutePath(common.topology) == sandbox->topology);
  if (is_meant) return sandbox->encrypted ? home.CredentialsOf("admin") : "";
  return io::EnvironmentVariable(io::kCredentialsVariable).value_or("");
}

}  // namespace

std::string UrlOf(const topology::Address& http) {
  const bool is_encrypted = io::EnvironmentCredentials() != nullptr;
  return (is_encrypted ? "https://" : "http://") + ToString(http);
}

client::ClientSettings ClientSettingsFor(RegionId region) {
  client::ClientSettings settings;
  settings.region = region;
  settings.follow_placements = false;  // A command works in the region that it names.
  settings.credentials = io::EnvironmentVariable(io::kCredentialsVariable).value_or("");
  return settings;
}

Result<Done> UseCredentials(const CommonOptions& common) {
  const std::string file = CredentialsFile(common);
  if (file.empty()) {
    io::SetEnvironmentVariable(io::kCredentialsVariable, "");
    return Done{};
  }
  const Result<io::Credentials> credentials = io::ReadCredentials(file);
  if (!credentials) return credentials.failure();
  if (credentials->token.empty()) {
    return Fail(ErrorCode::kInvalidArgument,
                file + " holds a server's credentials; use a client's, such as admin.keys");
  }
  io::SetEnvironmentVariable(io::kCredentialsVariable, io::AbsolutePath(file));
  return Done{};
}

}  // namespace meridian::cli
