#include "sim/faults/sequencer_plan.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "node/requests/key_request.h"
#include "sim/faults/faults.h"

namespace meridian::sim {

SequencerPlan::SequencerPlan(SimCluster& cluster, Random random, std::string space)
    : cluster_(cluster),
      random_(random),
      space_(std::move(space)),
      next_(random_.OneIn(2) ? Instant{} : kNever) {}

void SequencerPlan::OnCommand(RegionId region, const Bytes& key, Duration latency) {
  using std::chrono::milliseconds;
  if (cluster_.now() < next_) return;
  const Duration delay = DrawBetween(random_, {}, std::min<Duration>(latency, milliseconds(1000)));
  const Duration length = DrawBetween(random_, milliseconds(400), milliseconds(1500));
  next_ = cluster_.now() + delay + length + DrawBetween(random_, length / 4, length);
  cluster_.queue().After(delay, [this, region, key, length] {
    if (next_ != kNever) Strike(region, key, length);
  });
}

void SequencerPlan::Strike(RegionId region, const Bytes& key, Duration length) {
  const topology::Ring& ring = cluster_.ring(region);
  const topology::PreferenceList* const list = ring.ListOf(node::PlaceOf(ring, {space_, key, {}}));
  if (list == nullptr || list->primaries < 2) return;
  const ProcessId victim = NodeProcess(region, list->nodes[random_.OneIn(6) ? 1 : 0]);
  std::vector<ProcessId> peers = cluster_.nodes();
  std::erase_if(peers, [&](ProcessId node) { return node.region != region || node == victim; });
  if (random_.OneIn(4)) peers = {random_.Pick(peers)};
  cluster_.trace().Add(cluster_.now(), ToString(victim) + " is cut off during a Redis command");
  for (const ProcessId peer : peers) {
    cluster_.network().Cut(victim, peer);
    cluster_.network().Cut(peer, victim);
    cluster_.queue().After(length, [this, victim, peer] {
      cluster_.network().Join(victim, peer);
      cluster_.network().Join(peer, victim);
    });
  }
}

}  // namespace meridian::sim
