// How far this region has come in joining the system, in returning to it, or in leaving it.
//
//     joining    each other region is asked what it holds; once all of that is held here by a
//                quorum too, and a comparison of rows has proven it (wan/lifecycle/join_proof.h),
//                the nodes are told (AllHeld), and open the region for reads
//     returning  the same after a start of this process, or after the region was down. A silent
//                region is given up after a while, but at least one must have answered
//     away       the others collect without this region. They are asked what they hold, again and
//                again, until every node here has all of a recent answer: then it has caught up
//     leaving    each other region is asked again and again; once each holds what was here when
//                the leaving began, and all that was minted here, nothing is lost by the removal
//     rescuing   the same for a region that was removed and has returned, when an operator says so
//
// Who joins must find what was acknowledged at each_quorum before others counted this region. So an
// answer counts when it was given five seconds after the first one of this epoch: by then no write
// of an earlier epoch is under way there. It is then kept, and so is a goal that does not move
// while clients go on writing. Gateways keep nothing: a new one asks again.

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "base/turn.h"
#include "crdt/seen_vector.h"
#include "local/messages/view_messages.h"
#include "wan/messages/messages.h"
#include "wan/shipping/replica_progress.h"

namespace meridian::wan {

enum class RegionPhase : std::uint8_t {
  kReady,
  kReturning,
  kJoining,
  kLeaving,
  kRescuing,
  kRemoved,
  kAway
};

// "ready", "returning", ...
const char* NameOf(RegionPhase phase);

struct RegionLifeFigures {
  RegionPhase phase = RegionPhase::kReturning;
  std::vector<RegionId> awaited;  // regions that have not told what they hold; this one too
  std::uint64_t mutations = 0;    // that are to be held here, or there
  std::uint64_t missing = 0;      // and are not yet
  std::optional<Duration> left;   // unknown at the beginning, and while nothing comes

  bool IsDone() const { return awaited.empty() && missing == 0; }
};

class RegionLife {
 public:
  // Asks one of the region's gateways; false when none of them has been heard of lately.
  using Ask = std::function<bool(RegionId, const WanMessage&)>;
  // Whether rows have been compared; asked again each second while nothing is missing.
  using Prove = std::function<bool()>;

  // All of these must outlive this object.
  RegionLife(const topology::Ring& ring, const ReplicaProgress& replicas, Turn& turn)
      : ring_(ring), replicas_(replicas), turn_(turn) {}

  // What this region holds of the partitions that it shares with `asker`, or did.
  HoldingsAnswer Holdings(RegionId asker) const;
  void OnHoldings(Moment now, RegionId from, const HoldingsAnswer& answer, Duration under_way = {});
  // An operator wants it: what only this region has is brought in, though it was removed.
  void Rescue() { rescues_ = true; }
  // An operator wants clients to come, although no other region has answered.
  void Admit() { has_returned_ = true; }
  // The region lacks its quorums, so it misses writes and must catch up afterwards.
  void OnDown();
  // What the nodes are to be told, as of the last beat.
  const local::RegionReturn& returned() const { return returned_; }
  bool rescues() const { return rescues_; }
  // Once a second.
  void Beat(
      Moment now, const Ask& ask, const Prove& prove = [] { return true; });
  // How long that region takes to answer; nothing when it has not answered, or joins as well: then
  // it can give nothing.
  std::optional<Duration> RoundTripToSource(RegionId region) const;
  void FollowView();

  // Of a region that is away, as of the last beat.
  bool HasCaughtUp() const { return has_caught_up_; }
  const RegionLifeFigures& figures() const { return figures_; }

 private:
  struct Told {
    Instant first;  // when it first answered at this epoch
    bool counts = false;
    bool is_joining = false;
    Duration round_trip{};
    std::vector<crdt::PartitionSeen> held;
    Instant last{};
    Duration under_way{};  // `held` took this long to arrive in fragments.
  };
  RegionPhase PhaseNow() const;
  std::vector<RegionId> Others() const;
  void AskOthers(Moment now, const Ask& ask);
  void AwaitAnyOther();
  void FixGoals(Moment now);
  void Measure(Moment now);
  void CompareHere();
  void CompareThere(RegionId region, const std::vector<crdt::PartitionSeen>& held);
  void EstimateLeft(Moment now);
  bool EndRound(Moment now);
  void TellNodes(const Prove& prove);

  const topology::Ring& ring_;
  const ReplicaProgress& replicas_;
  Turn& turn_;
  bool rescues_ = false;
  bool has_returned_ = false;
  bool has_caught_up_ = false;
  std::optional<Instant> started_;  // asking
  std::map<RegionId, Told> told_;
  std::map<RegionId, Instant> asked_at_;                    // when last
  std::optional<std::pair<Instant, std::uint64_t>> began_;  // when all had answered; missing then
  std::optional<Instant> gives_since_;                      // it leaves, or is rescued
  std::map<crdt::PartitionKey, crdt::SeenVector> goals_;    // what it had then
  local::RegionReturn returned_;
  RegionLifeFigures figures_;
};

}  // namespace meridian::wan
