// The evidence for raising the format: a fresh answer from every process of the system.
//
//     FormatSurvey survey(ring, round, goal);
//     for (ProcessId process : survey.awaited()) ...ask it...
//     survey.OnAnswer(answer);
//     survey.Obstacles()     empty when every process has said that it knows the format `goal`
//
// Regions that are away or removed are not asked; they must be upgraded before they return. A
// region without a gateway exchanges nothing with the others, and is finalized by itself.

#pragma once

#include <map>
#include <set>
#include <string>

#include "local/messages/upgrade_messages.h"
#include "topology/ring.h"

namespace meridian::local {

class FormatSurvey {
 public:
  // The ring must outlive this object.
  FormatSurvey(const topology::Ring& ring, std::uint64_t round, Format goal);

  Format goal() const { return goal_; }
  FormatCall QuestionFor(ProcessId process, Format known) const;
  void OnAnswer(const FormatCall& answer);

  // The processes that have not said yet that they know the goal.
  const std::set<ProcessId>& awaited() const { return awaited_; }
  // Why the format must not be raised, for an operator. Empty if it may be.
  std::string Obstacles() const;
  // Whether nobody who has answered runs a retired format or meets a peer that does, and so many
  // nodes of each region have answered. Gateways have no disks, so those that are silent are not
  // awaited.
  enum class Enough : std::uint8_t { kAllNodes, kMostNodes };
  bool FoundNoRetiredFormat(Enough enough) const;
  // Whether no region was left out, and nobody who has answered has ever known a format.
  bool FoundNewSystem() const;
  // The newest format that all who have answered know, but at most the goal.
  Format CommonFormat() const;

 private:
  const topology::Ring& ring_;
  std::uint64_t round_;
  Format goal_;
  Epoch epoch_;
  bool skips_a_region_ = false;
  std::set<ProcessId> awaited_;
  std::map<ProcessId, FormatCall> answers_;
};

}  // namespace meridian::local
