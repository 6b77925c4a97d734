#include "io/process/machine_size.h"

#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

namespace meridian::io {
namespace {

// A file that is missing, or says "max", sets no limit.
std::uint64_t LeastLimitAbove(const std::string& mount, std::filesystem::path group,
                              const char* file) {
  std::uint64_t least = UINT64_MAX;
  for (;; group = group.parent_path()) {
    std::uint64_t limit = 0;
    if (std::ifstream(mount + (group / file).string()) >> limit) least = std::min(least, limit);
    if (!group.has_relative_path()) return least;
  }
}

}  // namespace

std::uint64_t AvailableMemoryBytes(const std::string& root) {
  std::uint64_t bytes = static_cast<std::uint64_t>(sysconf(_SC_PHYS_PAGES)) *
                        static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE));
  const std::string mount = root + "/sys/fs/cgroup";
  std::ifstream groups(root + "/proc/self/cgroup");
  // A line is "0::PATH" in version 2 of cgroups, and "NUMBER:CONTROLLERS:PATH" in version 1.
  for (std::string number, controllers, path; std::getline(groups, number, ':') &&
                                              std::getline(groups, controllers, ':') &&
                                              std::getline(groups, path);) {
    if (controllers.empty()) {
      bytes = std::min({bytes, LeastLimitAbove(mount, path, "memory.max"),
                        LeastLimitAbove(mount, path, "memory.high")});
    } else if (controllers == "memory") {
      bytes = std::min(bytes, LeastLimitAbove(mount + "/memory", path, "memory.limit_in_bytes"));
    }
  }
  return bytes;
}

std::uint64_t DefaultMemoryBudget(std::uint64_t available_bytes, std::size_t nodes) {
  return std::max(kMemoryBudgetMin, available_bytes / 2 / std::max<std::size_t>(nodes, 1));
}

unsigned DefaultConnectionThreads(unsigned cores) {
  return std::min(cores / 2, 8U);
}

unsigned AvailableCores() {
  cpu_set_t cores;
  if (sched_getaffinity(0, sizeof cores, &cores) != 0) return 1;
  return static_cast<unsigned>(CPU_COUNT(&cores));
}

}  // namespace meridian::io
