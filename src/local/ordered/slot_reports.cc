#include "local/ordered/slot_reports.h"

#include <algorithm>

namespace meridian::local {
namespace {

// A write usually reaches all replicas within this time.
constexpr Duration kBetweenSnapshots = std::chrono::milliseconds(25);

}  // namespace

crdt::SeenVector UnsettledDots(const PartitionLog& log, crdt::PartitionKey partition,
                               Actor left_out) {
  const crdt::SeenVector& seen = log.Seen(partition);
  const crdt::SeenVector& floor = log.Floor(partition);
  return seen.Only([&](Actor actor) {
    if (actor == left_out) return false;
    const crdt::IntervalSet* const settled = floor.SequencesOf(actor);
    return settled == nullptr || !settled->Covers(*seen.SequencesOf(actor));
  });
}

crdt::SeenVector SlotReports::Unsettled(crdt::PartitionKey partition) const {
  return UnsettledDots(log_, partition, log_.OrderedActorOf(partition));
}

const SlotReports::Snapshot* SlotReports::SnapshotFor(Instant now, crdt::PartitionKey partition,
                                                      std::span<const std::uint16_t> slots) {
  Snapshots& kept = snapshots_.FindOrAdd(partition);
  if (now >= kept.next_at) {
    const bool is_new = kept.next_at == Instant::min();
    kept.next_at = now + kBetweenSnapshots;
    std::swap(kept.older, kept.newer);
    kept.newer.unsettled = Unsettled(partition);
    kept.newer.seen = log_.Seen(partition);
    kept.newer.changes = log_.changes();
    if (is_new) kept.older = kept.newer;
  }
  std::uint64_t changed_at = 0;
  for (const std::uint16_t slot : slots) {
    changed_at = std::max(changed_at, log_.slots().ChangedAt(slot));
  }
  if (changed_at <= kept.older.changes) return &kept.older;
  return changed_at <= kept.newer.changes ? &kept.newer : nullptr;
}

crdt::SeenVector SlotReports::DotsFor(Instant now, crdt::PartitionKey partition,
                                      std::span<const std::uint16_t> slots) {
  const Snapshot* const snapshot = SnapshotFor(now, partition, slots);
  return snapshot != nullptr ? snapshot->unsettled : Unsettled(partition);
}

const crdt::SeenVector& SlotReports::AllDotsFor(Instant now, crdt::PartitionKey partition,
                                                std::span<const std::uint16_t> slots) {
  const Snapshot* const snapshot = SnapshotFor(now, partition, slots);
  return snapshot != nullptr ? snapshot->seen : log_.Seen(partition);
}

}  // namespace meridian::local
