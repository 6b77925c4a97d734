#include "cli/sample_topology.h"

#include "io/process/files.h"
#include "io/process/this_process.h"

namespace meridian::cli {

std::optional<std::string> FindSampleTopology(const std::string& file, bool may_be_installed) {
  if (io::FileExists(file)) return io::AbsolutePath(file);
  std::string directory = io::ParentOf(io::ExecutablePath());
  while (directory.size() > 1) {
    const std::string candidate = directory + '/' + file;
    if (io::FileExists(candidate)) return candidate;
    const std::string installed = directory + "/share/meridian/" + file;
    if (may_be_installed && io::FileExists(installed)) return installed;
    directory = io::ParentOf(directory);
  }
  return std::nullopt;
}

}  // namespace meridian::cli
