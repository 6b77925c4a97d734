// The list of what `dev up` has made in a sandbox's folder, so that `dev down --purge` removes
// nothing else. The folder may be one that has other uses, and its own `data` or `credentials`.
//
// The file `made-by-dev-up` has a relative path on each line. A path is listed before it is made.

#pragma once

#include <set>
#include <string>
#include <vector>

#include "cli/home.h"

namespace meridian::cli {

// All changes require the sandbox's lock. Paths are those that Home returns.
class SandboxInventory {
 public:
  // The home must outlive this object.
  explicit SandboxInventory(const Home& home) : home_(home) {}

  bool Exists() const;
  bool Lists(const std::string& path) const;
  // Lists those of the paths that do not exist yet.
  Result<Done> AddNew(const std::vector<std::string>& paths) const;
  // Removes what is listed, and returns what is left in the sandbox's places.
  Result<std::vector<std::string>> Purge() const;

 private:
  std::string File() const { return home_.root() + "/made-by-dev-up"; }
  Result<std::set<std::string>> Load() const;
  std::set<std::string> OfEarlierRelease() const;
  Result<Done> RemoveIssuedCredentials() const;

  const Home& home_;
};

}  // namespace meridian::cli
