#include "io/security/environment_credentials.h"

#include <optional>

#include "io/process/this_process.h"

namespace meridian::io {

const Credentials* EnvironmentCredentials() {
  static const std::optional<Credentials> kOwn = []() -> std::optional<Credentials> {
    const auto file = EnvironmentVariable(kCredentialsVariable);
    if (!file || file->empty()) return std::nullopt;
    Result<Credentials> credentials = ReadCredentials(*file);
    return credentials ? std::optional(std::move(*credentials)) : std::nullopt;
  }();
  return kOwn ? &*kOwn : nullptr;
}

}  // namespace meridian::io
