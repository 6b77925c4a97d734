// How much memory and how many cores this process may use.

#pragma once

#include <cstdint>
#include <string>

namespace meridian::io {

inline constexpr std::uint64_t kMemoryBudgetMin = std::uint64_t{128} << 20;

// Returns the machine's memory, or the limit of this process's cgroup or of one above it, whichever
// is least. Tests give the directory that stands for the root of the file system.
std::uint64_t AvailableMemoryBytes(const std::string& root = "");

// Returns the budget of each of so many nodes. Together they take half of what is available, and
// leave the rest to the page cache and to other processes.
std::uint64_t DefaultMemoryBudget(std::uint64_t available_bytes, std::size_t nodes = 1);

// Returns the number of cores that this process may run on, or fewer if its cgroup or one above it
// has a CPU quota, which is rounded up. Tests give the root as above.
unsigned AvailableCores(const std::string& root = "");

// Returns how many threads serve the connections of a node that has so many cores to itself.
unsigned DefaultConnectionThreads(unsigned cores);

}  // namespace meridian::io
