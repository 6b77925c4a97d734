// A node's part in raising the format version.
//
//     operator: finalize ──> survey: every process runs this release ──┐
//     empty disks        ──> survey: no node has ever known a format ───┤
//     another process says so (format_gossip.h) ───────────────────────┤
//                                                                      v
//                     the disk is marked, and the region decides a view with the new format
//
// The survey is the point of no return. From there on the news spreads by itself, also to processes
// and regions that are down meanwhile. The topology's epoch does not change.

#pragma once

#include <optional>
#include <vector>

#include "local/membership/view_change.h"
#include "local/replica/minter.h"
#include "local/transfer/disk_owner.h"
#include "local/upgrade/format_gossip.h"
#include "local/upgrade/format_survey.h"

namespace meridian::local {

class Upgrade final : public Part {
 public:
  // The references must outlive this object. See FormatGossip for `ceiling`.
  Upgrade(const topology::Ring& ring, Turn& turn, Log& log, ViewChange& views, Minter& minter,
          Protocol ceiling)
      : ring_(ring),
        turn_(turn),
        log_(log),
        views_(views),
        minter_(minter),
        gossip_(ring, turn, log, ceiling) {}

  // Call this once, before anything else. It claims an empty disk for `owner`.
  void Start(const DiskOwner& owner);

  // The answer goes through the turn: a refusal, or success once this region has the new format.
  void Finalize(Moment now, RequestTag tag);
  void OnCall(Moment now, ProcessId from, const FormatCall& call);
  // Call this at the end of each turn, so that the disk is marked with the turn's other writes.
  void MarkDisk();

  void FollowView(Moment now) override;
  void Tick(Moment now) override;
  Instant NextDeadline() const override;
  void Describe(Moment, api::Report& report) const override { gossip_.Describe(report); }

  FormatGossip& gossip() { return gossip_; }
  const FormatGossip& gossip() const { return gossip_; }

 private:
  bool LooksForNewSystem() const;
  bool HasWork() const;
  void BeginSurvey(Moment now);
  void JudgeSurvey(Moment now);
  void ProposeView(Moment now);
  void AnswerAll(const api::ClientAnswer& answer);

  const topology::Ring& ring_;
  Turn& turn_;
  Log& log_;
  ViewChange& views_;
  Minter& minter_;
  FormatGossip gossip_;
  DiskOwner owner_;
  Format on_disk_ = kNoFormat;
  std::optional<FormatSurvey> survey_;
  Instant survey_ends_{};
  std::vector<RequestTag> operators_;  // They wait for the survey, and then for the view.
  Instant operators_wait_until_{};
  std::optional<Instant> propose_at_;
  Instant next_step_{};
  std::uint64_t steps_ = 0;
};

}  // namespace meridian::local
