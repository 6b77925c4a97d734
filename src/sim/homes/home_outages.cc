#include "sim/homes/home_outages.h"

#include <algorithm>

#include "sim/world/sim_topology.h"

namespace meridian::sim {
namespace {

// The manual states these two.
constexpr Duration kPopsOwedFor = std::chrono::seconds(60);
constexpr Duration kRequestsRepeatedFor = std::chrono::seconds(30);
// So long after the healing every node must have reached the home.
constexpr Duration kHomeRecoversWithin = std::chrono::seconds(15);
// A region that loads its data serves nobody, and may do so for longer than that.
constexpr Duration kHomeServesAfterLoading = std::chrono::seconds(2);

bool WasOutside(const HomeOutages& outages, ProcessId node, Instant since) {
  const auto outside = outages.last_outside.find(node);
  return outside != outages.last_outside.end() && outside->second >= since;
}

// Returns the most that the home's clocks can have advanced between these two instants.
Duration OnHomesClocks(const HomeOutages& outages, Instant from, Instant to) {
  return to - from + (std::max(outages.clock_most, outages.clock_least) - outages.clock_least);
}

}  // namespace

void HomeOutages::Look(const SimCluster& cluster) {
  const topology::Placement& home = *cluster.topology().FindPlacement(kHomePlacement);
  for (const ProcessId node : cluster.nodes()) {
    const SimProcess& process = cluster.at(node);
    std::uint64_t ended = process.starts() - (process.up() ? 1 : 0);
    while (ended != 0 && died_at.try_emplace({node, ended}, cluster.now()).second) --ended;
    if (!cluster.ring(node.region).HasNode({node.number})) last_outside[node] = cluster.now();
    if (!home.replicas.contains(node.region)) continue;
    if (process.up() && cluster.ring_node(node).loading().IsLoading()) last_loading = cluster.now();
    const Duration offset =
        process.Now().wall.time_since_epoch() - cluster.now().time_since_epoch();
    clock_least = std::min(clock_least, offset);
    clock_most = std::max(clock_most, offset);
  }
}

bool HomeOutages::IsGone(ProcessId node, std::uint64_t start, Instant since) const {
  return died_at.contains({node, start}) || WasOutside(*this, node, since);
}

bool HomeOutages::MayRedeliver(const HomeOp& pop) const {
  const Instant confirmed_by = std::max(pop.ended, healed_at) + kHomeRecoversWithin;
  return IsGone(pop.node, pop.start, pop.invoked) ||
         OnHomesClocks(*this, pop.invoked, confirmed_by) >= kPopsOwedFor;
}

// A request that comes again after its pops were put back has lost its reply too.
bool HomeOutages::MayGiveUp(const HomeOp& write) const {
  if (WasOutside(*this, write.node, write.invoked)) return true;
  if (write.error.find("was not delivered for a minute") != Bytes::npos) {
    return OnHomesClocks(*this, write.invoked, write.ended) >= kPopsOwedFor;
  }
  return write.ended - write.invoked >= kRequestsRepeatedFor &&
         write.ended <
             std::max(healed_at + kHomeRecoversWithin, last_loading + kHomeServesAfterLoading);
}

}  // namespace meridian::sim
