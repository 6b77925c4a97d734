#include "topology/start_file.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "topology/next_topology.h"
#include "topology/topology_plan.h"

namespace meridian::topology {
namespace {

constexpr std::size_t kChangesShown = 4;

std::string Shortly(const std::vector<std::string>& changes) {
  std::string text;
  for (std::size_t i = 0; i < std::min(changes.size(), kChangesShown); ++i) {
    text += (i == 0 ? "" : "; ") + changes[i];
  }
  if (changes.size() <= kChangesShown) return text;
  return text + "; and " + std::to_string(changes.size() - kChangesShown) + " more";
}

// How the file becomes what the ring goes by, or why it cannot.
std::string HowToApply(const TopologyPlan& difference, const Topology& file,
                       const Topology& in_force, const std::string& name) {
  if (!difference.refusals.empty()) {
    return "It cannot be applied: " + difference.refusals.front();
  }
  if (file.epoch == Epoch{}) {
    return "If it is out of date, replace it by the output of `meridian topology show`. If it is "
           "new, apply it: meridian topology apply " +
           name;
  }
  const std::string next = std::to_string(in_force.epoch.value + 1);
  return (file.epoch.value == in_force.epoch.value + 1
              ? "To apply it: "
              : "To apply it, give it epoch " + next + ": ") +
         "meridian topology apply " + name + " --version " + next;
}

}  // namespace

std::optional<std::string> FileMismatch(const Topology& file, const Topology& in_force,
                                        const std::string& name) {
  const Topology understood = AsUnderstood(file, in_force);
  const std::string epoch = std::to_string(in_force.epoch.value);
  if (file.epoch != Epoch{} && file.epoch < in_force.epoch) {
    const TopologyPlan since = Compare(understood, in_force);
    if (since.changes.empty()) return std::nullopt;
    return "the topology file is of epoch " + std::to_string(file.epoch.value) +
           ", and the ring uses epoch " + epoch + ". Since then: " + Shortly(since.changes) +
           ". Start processes with the file that was applied last";
  }
  const TopologyPlan difference = Compare(in_force, understood);
  if (difference.changes.empty()) return std::nullopt;
  return "the topology file differs from epoch " + epoch +
         ", which the ring uses: " + Shortly(difference.changes) + ". " +
         HowToApply(difference, file, in_force, name);
}

std::optional<std::string> StartFile::Compare(const Topology& in_force, bool others_had_time) {
  if (!file_) return std::nullopt;
  const bool may_be_later = file_->epoch == Epoch{} || file_->epoch > in_force.epoch;
  if (may_be_later && !others_had_time) return std::nullopt;
  const Topology file = *std::exchange(file_, std::nullopt);
  return FileMismatch(file, in_force);
}

}  // namespace meridian::topology
