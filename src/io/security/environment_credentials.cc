#include "io/security/environment_credentials.h"

#include <chrono>
#include <list>
#include <mutex>
#include <string>

#include "io/process/this_process.h"

namespace meridian::io {

const Credentials* EnvironmentCredentials() {
  static const std::string kFile = EnvironmentVariable(kCredentialsVariable).value_or("");
  static std::mutex mutex;
  static std::list<Credentials> versions;
  static std::chrono::steady_clock::time_point next_read;
  if (kFile.empty()) return nullptr;
  const std::scoped_lock lock(mutex);
  if (const auto now = std::chrono::steady_clock::now(); now >= next_read) {
    next_read = now + std::chrono::seconds(1);
    Result<Credentials> read = ReadCredentials(kFile);
    if (read && (versions.empty() || *read != versions.back()))
      versions.push_back(std::move(*read));
  }
  return versions.empty() ? nullptr : &versions.back();
}

}  // namespace meridian::io
