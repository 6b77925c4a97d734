// Sends api::OrderHome to the regions of a home, over the nodes' client ports.
//
// Only the sequencer of a region obeys. All nodes are asked for a report, and all regions at once.
// Other orders go only to the node that has reported, because every node that receives one writes
// it to the audit log. A node that has once let the timeout pass is given only a moment from then
// on, until it answers again.

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "api/answer.h"
#include "api/command.h"
#include "cli/admin/home_survey.h"
#include "cli/sandbox/probe.h"
#include "io/loop/event_loop.h"
#include "io/zmq/client_link.h"

namespace meridian::cli {

class HomeLinks {
 public:
  // The topology outlives this.
  explicit HomeLinks(const topology::Topology& topology) : topology_(topology) {}

  // Asks once. The status is kTimeout for a region of which no node has answered, and `maybe` says
  // that a node has received the order without answering.
  std::map<RegionId, api::ClientAnswer> Ask(const std::vector<RegionId>& regions,
                                            const api::OrderHome& order);
  api::ClientAnswer AskOne(RegionId region, const api::OrderHome& order);
  // Repeats the order for some seconds where it is answered with kUnavailable.
  std::map<RegionId, api::ClientAnswer> Insist(std::vector<RegionId> regions,
                                               const api::OrderHome& order);

  HomeSurvey Survey(const topology::Placement& home);

 private:
  using Place = std::pair<RegionId, NodeId>;

  Result<io::ClientLink*> LinkTo(const topology::Region& region);
  void Take(Place from, std::uint64_t id, ByteView body);
  void AwaitAnswers();
  std::map<RegionId, api::ClientAnswer> Exchange(const std::vector<RegionId>& regions,
                                                 const api::OrderHome& order);

  const topology::Topology& topology_;
  io::EventLoop loop_;
  std::map<RegionId, std::unique_ptr<io::ClientLink>> links_;
  std::set<Place> silent_;
  std::map<RegionId, NodeId> sequencers_;  // These have obeyed the latest order to their region.
  std::uint64_t round_ = 0;
  std::set<Place> awaited_;
  std::map<RegionId, api::ClientAnswer> answers_;
};

// Returns the report that an answer begins with, or else the answer's message.
Result<api::HomeReport> HomeReportIn(const api::ClientAnswer& answer);

// A home without standbys has no log to report on it, so the status of its nodes has to do. The
// hindrance is empty unless one of them says why that home fails commands.
std::vector<Answer> AskNodesOf(const topology::Region& region);
std::string HindranceIn(const std::vector<Answer>& answers, const std::string& home);

// Surveys each home with standbys that clients of that region can use. Of their other homes it
// has only the hindrance.
HomeSurveys SurveyHomesFor(const topology::Topology& topology, RegionId region);

}  // namespace meridian::cli
