#include "cli/sample_topology.h"

#include "io/process/files.h"
#include "io/process/this_process.h"

namespace meridian::cli {

std::optional<std::string> FindSampleTopology(const std::string& file, bool may_be_installed) {
  if (io::FileExists(file)) return io::AbsolutePath(file);
  std::string directory = io::ParentOf(io::ExecutablePath());
  while (directory.size() > 1) {
    std::string candidate = std::string(directory).append("/").append(file);
    if (io::FileExists(candidate)) return candidate;
    std::string installed = std::string(directory).append("/share/meridian/").append(file);
    if (may_be_installed && io::FileExists(installed)) return installed;
    directory = io::ParentOf(directory);
  }
  return std::nullopt;
}

}  // namespace meridian::cli
