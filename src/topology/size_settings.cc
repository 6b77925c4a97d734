#include "topology/size_settings.h"

#include <algorithm>

#include "base/command_limits.h"

namespace meridian::topology {
namespace {

// The rest of a message is for siblings, and for the rows that travel with this one.
constexpr std::size_t kConcurrentBytesMax = std::size_t{128} << 20;
static_assert(kConcurrentBytesMax + kLargestValueBytes < kLargestMessageBytes);

}  // namespace

std::string ObjectionToSizes(const Topology& topology) {
  const auto crowded = std::ranges::find_if(topology.placements, [&](const Placement& placement) {
    return !placement.IsHome() &&
           placement.replicas.size() * topology.limits.value_bytes > kConcurrentBytesMax;
  });
  if (crowded == topology.placements.end()) return {};
  const std::size_t regions = crowded->replicas.size();
  return "concurrent values from the " + std::to_string(regions) + " regions of placement " +
         crowded->name + " would not fit into one row; lower limits.value_bytes to " +
         std::to_string(kConcurrentBytesMax / regions);
}

std::string NoteOnBudget(const Limits& limits) {
  const std::size_t growth = CommandLimits::GrowthForValue(limits.value_bytes);
  if (growth == 0) return {};
  return "limits.value_bytes needs --memory " + BudgetTextFor(growth) +
         " on each node; one with less refuses the largest values";
}

}  // namespace meridian::topology
