// Stands for a subscriber at each node, and checks what it hears from other regions.
//
//     repeated    a message is heard twice
//     reordered   a message is heard after a later one of the same connection
//     missed      an acknowledged message is not heard, and no gap is told before the next one
//     leaked      a message of a restricted home leaves its region
//
// The last messages of an origin that dies may be missed in silence. Messages within a region are
// not numbered, so they are not judged.

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "sim/checkers/violations.h"
#include "sim/homes/home_coverage.h"
#include "sim/homes/home_history.h"
#include "sim/homes/home_outages.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

class PublicationChecker {
 public:
  // The cluster must outlive this object.
  explicit PublicationChecker(SimCluster& cluster)
      : cluster_(cluster), last_region_(cluster.topology().regions.back().id) {}

  // Subscribes at the nodes that have started since the last call.
  void Look();
  // Requires that every origin has had the time to repeat its last number.
  void Check(const HomeHistory& history, const HomeOutages& outages, HomeCoverage& coverage,
             Violations& violations) const;

 private:
  struct Heard {
    Instant at;
    std::optional<std::size_t> op;  // Without one, it was told of a gap.
  };
  struct Subscriber {
    ProcessId node;
    std::uint64_t start = 0;
    Instant since;
    std::vector<Heard> heard{};
    // A node that is removed comes back without a Redis port, and so without subscribers.
    Instant last_without_port{};
  };

  void OnNotice(ProcessId node, const Notice& notice);
  void CheckHeard(const Subscriber& subscriber, const HomeHistory& history, HomeCoverage& coverage,
                  Violations& violations) const;
  static bool HasMissed(const Subscriber& subscriber, const HomeOp& op, const HomeHistory& history,
                        const HomeOutages& outages);

  SimCluster& cluster_;
  const RegionId last_region_;  // A region that joins later has no subscribers.
  std::map<std::pair<ProcessId, std::uint64_t>, Subscriber> subscribers_;  // These are by start.
};

}  // namespace meridian::sim
