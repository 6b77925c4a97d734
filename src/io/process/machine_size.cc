#include "io/process/machine_size.h"

#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <vector>

namespace meridian::io {
namespace {

// A file that is missing, or says "max" or -1, sets no limit.
std::uint64_t CgroupLimitIn(std::istream& file) {
  std::int64_t limit = 0;
  return file >> limit && limit > 0 ? static_cast<std::uint64_t>(limit) : UINT64_MAX;
}

// A quota is so much time in each period. A part of a core counts as a whole one.
std::uint64_t CoresOfQuota(std::istream& quota_file, std::istream& period_file) {
  const std::uint64_t quota = CgroupLimitIn(quota_file);
  const std::uint64_t period = CgroupLimitIn(period_file);
  return quota == UINT64_MAX || period == UINT64_MAX ? UINT64_MAX : (quota + period - 1) / period;
}

// Returns the folders of this process's cgroups and of all above them: those of version 2, and
// those of version 1 that have this controller.
std::vector<std::string> CgroupFolders(const std::string& root, const std::string& controller) {
  std::vector<std::string> folders;
  std::ifstream groups(root + "/proc/self/cgroup");
  // A line is "0::PATH" in version 2 of cgroups, and "NUMBER:CONTROLLERS:PATH" in version 1.
  for (std::string number, controllers, path; std::getline(groups, number, ':') &&
                                              std::getline(groups, controllers, ':') &&
                                              std::getline(groups, path);) {
    std::string mount = root + "/sys/fs/cgroup";
    if (!controllers.empty()) {
      // Controllers that share a mount, as in "cpu,cpuacct", each have a link to it.
      if (("," + controllers + ",").find("," + controller + ",") == std::string::npos) continue;
      mount += "/" + controller;
    }
    for (std::filesystem::path group = path;; group = group.parent_path()) {
      folders.push_back(mount + group.string());
      if (!group.has_relative_path()) break;
    }
  }
  return folders;
}

}  // namespace

std::uint64_t AvailableMemoryBytes(const std::string& root) {
  std::uint64_t bytes = static_cast<std::uint64_t>(sysconf(_SC_PHYS_PAGES)) *
                        static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE));
  for (const std::string& folder : CgroupFolders(root, "memory")) {
    for (const char* name : {"/memory.max", "/memory.high", "/memory.limit_in_bytes"}) {
      std::ifstream file(folder + name);
      bytes = std::min(bytes, CgroupLimitIn(file));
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

unsigned AvailableCores(const std::string& root) {
  cpu_set_t allowed;
  if (sched_getaffinity(0, sizeof allowed, &allowed) != 0) return 1;
  auto cores = static_cast<std::uint64_t>(CPU_COUNT(&allowed));
  for (const std::string& folder : CgroupFolders(root, "cpu")) {
    // Version 2 has the quota and the period in one file, and version 1 has a file for each.
    std::ifstream both(folder + "/cpu.max");
    std::ifstream quota(folder + "/cpu.cfs_quota_us");
    std::ifstream period(folder + "/cpu.cfs_period_us");
    cores = std::min({cores, CoresOfQuota(both, both), CoresOfQuota(quota, period)});
  }
  return static_cast<unsigned>(cores);
}

}  // namespace meridian::io
