// A node's part in raising the format of its system.
//
//     to 5   empty disks         survey: all nodes answer, and nobody runs a retired format
//            disks of 2, 3 or 4  the same; after a wait, most nodes of each region do
//     to 6   operator            survey: every process runs this release
//            a new system        the same, where the first survey found that nobody had a format
//
// A new system with processes of the previous release keeps that one's format.
//
// Then, or when another process says so (format_gossip.h), the disk is marked, and the region
// decides a view with the new format.
//
// The survey is the point of no return. Before it, a node leaves its disk's format as it is, so the
// earlier release can be started again. From there on the news spreads by itself, also to processes
// and regions that are down meanwhile. The topology's epoch does not change.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "local/membership/view_change.h"
#include "local/transfer/disk_owner.h"
#include "local/upgrade/format_gossip.h"
#include "local/upgrade/format_survey.h"

namespace meridian::local {

class Upgrade final : public Part {
 public:
  // The references must outlive this object. See FormatGossip for `ceiling`. `chance` differs at
  // every start.
  Upgrade(const topology::Ring& ring, Turn& turn, Log& log, ViewChange& views, Protocol ceiling,
          std::uint64_t chance)
      : ring_(ring),
        turn_(turn),
        log_(log),
        views_(views),
        gossip_(ring, turn, log, ceiling),
        last_round_(chance) {}

  // Call this once, before anything else. It claims an empty disk for `owner`.
  void Start(Moment now, const DiskOwner& owner);

  // Call this with every message. If it returns true, nothing else may be done with the message.
  bool Take(Moment now, const Message& message);
  // While a node is held, nothing of it runs but this part.
  bool IsHeld() const { return IsRetiredFormat(gossip_.known()) || gossip_.MeetsRetiredFormat(); }
  // Requires IsHeld().
  std::string WhyHeld() const;
  bool has_old_disk() const { return has_old_disk_; }

  // The answer goes through the turn: a refusal, or success once this region has the new format.
  void Finalize(Moment now, RequestTag tag);
  // Call this at the end of each turn, so that the disk is marked with the turn's other writes.
  void MarkDisk();

  void FollowView(Moment now) override;
  void Tick(Moment now) override;
  Instant NextDeadline() const override;
  void Describe(Moment, api::Report& report) const override { gossip_.Describe(report); }

  FormatGossip& gossip() { return gossip_; }
  const FormatGossip& gossip() const { return gossip_; }

 private:
  std::int64_t Rank() const;
  bool RisesUnasked() const;
  bool SurveysUnasked() const;
  bool HasWork() const;
  void BeginSurvey(Moment now);
  void JudgeSurvey(Moment now);
  void Raise(Moment now, Format format);
  bool AwaitsView() const;
  void ProposeView(Moment now);
  void AnswerAll(const api::ClientAnswer& answer);

  const topology::Ring& ring_;
  Turn& turn_;
  Log& log_;
  ViewChange& views_;
  FormatGossip gossip_;
  DiskOwner owner_;
  Format on_disk_ = kNoFormat;
  bool has_old_disk_ = false;
  bool is_new_system_ = false;
  Format common_format_ = gossip_.newest();  // No survey has found a process that lacks it.
  std::uint64_t last_round_;
  std::optional<FormatSurvey> survey_;
  Instant survey_ends_{};
  Instant next_survey_{};
  std::string obstacles_;              // The last survey found these.
  std::vector<RequestTag> operators_;  // They wait for the survey, and then for the view.
  Instant operators_wait_until_{};
  std::optional<Instant> propose_at_;
  Instant next_step_{};
  std::uint64_t steps_ = 0;
};

}  // namespace meridian::local
