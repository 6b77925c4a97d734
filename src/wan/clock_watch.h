// What a gateway learns of other wall clocks from messages that are sent anyway.
//
//     a node's SeenReport      answers an order, so it bounds the node's clock from both sides
//     a region's Heartbeat     names a moment that its clock has passed, which bounds it from below
//
// So between regions it is the one that is behind which notices. Delay only weakens a bound.

#pragma once

#include <map>
#include <nlohmann/json_fwd.hpp>

#include "api/clocks.h"
#include "api/report.h"
#include "local/messages/feed_messages.h"
#include "wan/messages/messages.h"

namespace meridian::wan {

class ClockWatch {
 public:
  void OnReport(Moment now, ProcessId node, const local::SeenReport& report);
  void OnHeartbeat(Moment now, ProcessId gateway, const Heartbeat& beat);

  // These two are against this gateway's clock, and leave out those that have fallen silent.
  std::map<ProcessId, api::ClockOffset> Nodes(Moment now) const;
  // How far each region is ahead at least. It is zero where it is not known to be ahead.
  std::map<RegionId, Duration> RegionsAhead(Moment now) const;

  // The section `clock` of /status.
  nlohmann::json Json(Moment now, const topology::Topology& topology) const;
  void AddMetrics(Moment now, const topology::Topology& topology, api::Report& report) const;

 private:
  // Its moments are monotonic, so that it outlasts a step of this gateway's wall clock.
  struct Sample {
    std::uint64_t clock_ms = 0;
    Instant asked_at;
    Instant heard_at;

    api::ClockOffset Offset(Moment now) const;
    bool IsFresh(Moment now) const;
  };

  std::map<ProcessId, Sample> nodes_;
  std::map<ProcessId, Sample> gateways_;
};

}  // namespace meridian::wan
