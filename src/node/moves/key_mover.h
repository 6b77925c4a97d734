// Drives a move of keys (topology/key_moves.h). The first live node of the deciding region does.
//
//     copying   purge the targets, copy all keys, and then rehearse the hold until that is quick
//     holding   all nodes confirm, all regions drain, copy what has changed, drain again, commit
//     erasing   all nodes confirm, all regions drain, purge the sources, drain again, end
//
// A drain ends when every holder has seen all writes that any node had seen when it began. The
// mover keeps nothing on disk: another one begins anew, in a term of its own. The rules and their
// reasons are in docs/adr/0087-prefixes.md.

#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "local/membership/liveness.h"
#include "local/membership/view_change.h"
#include "local/part.h"
#include "node/moves/move_client.h"
#include "node/moves/move_poll.h"

namespace meridian::node {

class KeyMover final : public local::Part {
 public:
  // All references must outlive the mover.
  struct Host {
    const topology::Ring& ring;
    const Turn& turn;
    Log& log;
    const RingNodeOptions& options;
    local::ViewChange& views;
    const local::Liveness& liveness;
    std::function<bool()> serves;
    MoveClient::Serve serve;
    MovePoll::Send send;
  };

  explicit KeyMover(Host host);

  void OnReport(Moment now, const local::KeyMoveReport& report);
  void TakeAnswers(std::vector<Answer>& answers) { client_.TakeAnswers(answers); }
  void FollowView(Moment now) override;
  void Tick(Moment now) override;
  Instant NextDeadline() const override;
  void Describe(Moment now, api::Report& report) const override;

 private:
  using Stage = topology::KeyMove::Stage;
  enum class Step : std::uint8_t {
    kConfirm,      // Every node is in the term, and has nothing left of an earlier one.
    kAwaitPops,    // No pop of a moving key can be put back any more.
    kMarkSources,  // These two set the goal of a drain.
    kMarkTargets,
    kDrain,  // It also collects the keys that have changed.
    kPurge,  // It erases the copies that namespaces do not serve.
    kCopyAll,
    kCopyChanged,
    kRehearse,
    kJudge,
    kCommit,
    kEnd,
  };
  enum class Copied : std::uint8_t { kNothing, kSome, kAll };
  // How far a walk over several namespaces has come.
  struct Walk {
    NamespaceId space{};
    std::uint64_t cursor = 0;
    bool is_past = false;  // It has ended with that namespace.
  };

  bool IsMover() const;
  bool ShouldClaim(Moment now) const;
  void PlanSteps();
  void BeginAnew(Moment now);
  void Wish(Moment now, Stage stage);
  void GiveHoldUp(Moment now);

  void Advance(Moment now);
  void BeginStep(Moment now);
  void EndStep(Moment now);
  void EndRound(Moment now);
  void EndJob(Moment now, MoveClient::Outcome outcome);
  void EndPage(Moment now, MoveClient::Outcome page);
  void FailJob(Moment now, const MoveClient::Outcome& outcome);
  void BeginPage(Moment now);
  void EndWalk(Moment now);
  void CopyChanged(Moment now);
  void Judge(Moment now);
  void Prepend(std::initializer_list<Step> steps);

  // These two return the namespaces, and the merged placements, that keys leave or enter.
  std::set<NamespaceId> Spaces(bool of_sources) const;
  std::vector<PlacementId> MergedPlacements(bool of_sources) const;
  std::string Progress(Moment now) const;

  const Host host_;
  const topology::Ring& ring_;
  const std::uint64_t name_;  // The topology names this start by it.
  MovePoll poll_;
  MoveClient client_;

  std::uint64_t term_ = 0;
  Stage stage_ = Stage::kCopying;
  Instant term_began_{};
  std::optional<topology::Topology> wish_;  // It is proposed until the topology changes.
  Instant wake_at_ = kNever;

  std::deque<Step> steps_;
  bool is_step_running_ = false;
  Instant step_began_{};
  Instant polled_at_{};
  std::vector<PlacementId> drained_;
  Walk walk_;
  Walk pops_;
  std::optional<std::uint64_t> next_cursor_;  // The walk goes on here once its page is erased.

  Copied copied_ = Copied::kNothing;
  bool is_tracking_ = false;
  std::map<ProcessId, std::uint64_t> trackings_;
  std::set<local::ChangedKey> changed_;
  std::vector<local::ChangedKey> copying_;  // The job has these, which stay there until it ends.
  // These changed during the first copy. They wait for its end, so that a busy key is copied once.
  std::set<local::ChangedKey> deferred_;

  Instant rehearsal_began_{};
  Instant holds_from_{};
  unsigned setbacks_ = 0;
  std::string failure_;
  Instant progressed_at_{};
  std::uint64_t keys_ = 0;
  std::uint64_t bytes_ = 0;
  std::uint64_t holds_given_up_ = 0;
};

}  // namespace meridian::node
