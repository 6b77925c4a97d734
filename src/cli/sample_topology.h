// Finds the sample topologies, in the repository or where a package has installed them.

#pragma once

#include <optional>
#include <string>

namespace meridian::cli {

// `file` is a path in the repository. It is looked for below this directory, and then beside and
// above this binary. Returns an absolute path.
std::optional<std::string> FindSampleTopology(const std::string& file, bool may_be_installed);

}  // namespace meridian::cli
