// Finds out for loading nodes whether their region holds what the others hold (api/loading.h).
//
//     a node asks with a new nonce ─> every awaited region is asked what it has acknowledged
//                                  ─> a quorum of each partition here reports all of that
//                                  ─> the nodes that had asked before it all began are told so
//
// Nothing from before the question counts, because this process may have outlived the disks. The
// goal does not grow, so it is reached under load. It shrinks when a later answer lacks a part of
// it, which was then lost over there before it could be sent.
//
// A node with an intact disk is also told when nothing more can be had: the regions that hold the
// rest are silent or paused, or the partitions that lack it have no quorum here.
//
// Each node is told its highest incarnation in what the others hold, so that it begins above that.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <utility>

#include "base/turn.h"
#include "local/messages/loading_messages.h"
#include "wan/messages/messages.h"
#include "wan/shipping/replica_progress.h"

namespace meridian::wan {

class LoadingCheck {
 public:
  // The references must outlive this object. `boot_id` differs at every start.
  LoadingCheck(const topology::Ring& ring, const ReplicaProgress& replicas, Turn& turn,
               std::uint64_t boot_id)
      : ring_(ring), replicas_(replicas), turn_(turn), last_id_(boot_id) {}

  // Call this with every message from another region.
  void Heard(Moment now, ProcessId gateway) { heard_at_[gateway] = now.monotonic; }
  // Call this too if that message carries rows.
  void HeardRows(Moment now, RegionId from, std::size_t bytes);
  // The questions drive the check, so it ends when no node asks any more.
  void OnQuestion(Moment now, ProcessId from, Protocol speaks,
                  const local::LoadingQuestion& question);
  void OnAnswer(Moment now, RegionId from, const AcknowledgedAnswer& answer);

  // Whether some node of this region has lately said that it is loading.
  bool IsLoading(Moment now) const;
  // Returns true when a check finds mutations missing, and again while none of them arrives.
  bool TakeHasFoundMissing() { return std::exchange(has_found_missing_, false); }

 private:
  using Dots = std::map<crdt::PartitionKey, crdt::SeenVector>;
  struct Asker {
    std::uint64_t nonce = 0;
    Instant asked_at;
    bool is_cleared = false;
    bool is_returning = false;
    std::uint32_t incarnation = 0;  // No other region has told of a higher one of this node.
  };
  struct Goal {
    std::uint64_t id = 0;  // The request that is open has this one.
    Instant ask_at{};
    std::optional<Dots> dots{};
    // The answer may be queued behind a backlog, of which so much has come since it was asked for.
    std::size_t backlog_bytes = 0;
    Instant backlog_at{};
  };

  void Restart(Moment now);
  void Step(Moment now);
  void Ask(Moment now, RegionId region, const Goal& goal);
  void Take(Moment now, Goal& goal, const std::vector<crdt::PartitionSeen>& partitions);
  std::uint64_t CountMissing(const Dots& wanted) const;
  void StepOfReturn(Moment now, std::uint64_t missing_before);
  bool IsSilent(Moment now, RegionId region) const;
  bool IsMute(Moment now, const Goal& goal) const;
  // Returns the regions that may be heard, but send nothing.
  std::set<RegionId> StalledRegions(Moment now) const;
  bool HasQuorumFor(crdt::PartitionKey key, const crdt::SeenVector& dots) const;
  bool LacksWhatCanCome(Moment now) const;

  const topology::Ring& ring_;
  const ReplicaProgress& replicas_;
  Turn& turn_;
  std::uint64_t last_id_;
  std::map<ProcessId, Asker> askers_;
  std::map<ProcessId, Instant> heard_at_;  // These are the gateways of other regions.
  std::map<RegionId, Goal> goals_;
  Epoch epoch_;  // The goals are for the placements of this one.
  Instant began_{};
  Instant next_step_{};
  Instant first_asked_at_ = kNever;
  Instant progressed_at_{};
  local::LoadingAnswer state_;
  bool has_given_up_ = false;
  bool has_found_missing_ = false;
};

}  // namespace meridian::wan
