// Up to when another region holds everything that was acknowledged in this one.
//
//     10.0 s  the nodes are ordered to report, and answer with what they have seen
//     10.3 s  all of that is acknowledged by eu-west
//             ─> what was acknowledged here before 10.0 s is there: Lowest() says so
//
// Each partition has a mark of its own (design: the watermark). While something is always under way
// no report is held at once, so one is kept until all that it names is; then the newest is next. It
// takes no other clock than this process's, and decides no conflict.

#pragma once

#include <functional>
#include <map>
#include <optional>

#include "wan/shipping/outbox.h"
#include "wan/shipping/replica_progress.h"

namespace meridian::wan {

class Watermark {
 public:
  // Both must outlive this object.
  Watermark(const ReplicaProgress& replicas, const Outbox& outbox)
      : replicas_(replicas), outbox_(outbox) {}

  // Looks at the partitions for which `is_mine` is true, and forgets the others.
  void Update(const std::function<bool(crdt::PartitionKey)>& is_mine);
  // The other region has lost something of this partition that it was believed to hold.
  void Doubt(crdt::PartitionKey key);
  // Of one partition; nothing while it is unknown, or not looked at.
  std::optional<Instant> Of(crdt::PartitionKey key) const;
  // Of all these partitions together; nothing while it is unknown of one.
  std::optional<Instant> Lowest() const;

 private:
  struct Mark {
    std::optional<Instant> reached;
    std::uint64_t held_at = UINT64_MAX;  // when all was held: the state of the partition then
    std::optional<Instant> goal_until;   // of the report that is waited for
    crdt::SeenVector goal;
  };
  void Advance(crdt::PartitionKey key, Mark& mark) const;

  const ReplicaProgress& replicas_;
  const Outbox& outbox_;
  std::map<crdt::PartitionKey, Mark> marks_;
};

}  // namespace meridian::wan
