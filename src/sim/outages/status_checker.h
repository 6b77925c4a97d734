// Checks that the system goes on where the manual promises it, and says what is wrong elsewhere.
//
//     a client has failed for 15 s    the plan must allow that, and status must name the cause
//     one outage has lasted           readiness must follow the thresholds of the manual
//     a region is cut off one way     it alone must call itself isolated
//     a clock was ahead               its gateway must have said so, and its puts must stop winning
//     30 s after the healing          all are served, or status names a command
//     all are served again            no node may report a problem

#pragma once

#include <optional>
#include <string>

#include "sim/outages/outage_plan.h"

namespace meridian::sim {

class StatusChecker {
 public:
  static constexpr Duration kToldWithin = std::chrono::seconds(15);
  static constexpr Duration kServedAgainWithin = std::chrono::seconds(30);

  // All of these must outlive this object.
  StatusChecker(SimCluster& cluster, const OutagePlan& plan, const SteadyClients& clients,
                Violations& violations)
      : cluster_(cluster), plan_(plan), clients_(clients), violations_(violations) {}

  // Each of these lets the cluster run for a moment, to get its answers.
  void CheckFailures();
  void CheckReadiness();
  // Call this once all is well again.
  void CheckClockIsRight();
  // Says what is still amiss after a healing at that time.
  std::optional<std::string> Complaint(Instant healed_at);

 private:
  api::ClientAnswer Ask(ProcessId node, const api::Command& command,
                        Duration patience = std::chrono::milliseconds(1));
  void CheckIsolation(const Outage& outage);
  bool IsSaidToBeAhead(ProcessId node);
  // Returns what `meridian status` would complain about.
  std::string Status();
  void CheckReadinessOf(const Outage& outage, RegionId region);

  SimCluster& cluster_;
  const OutagePlan& plan_;
  const SteadyClients& clients_;
  Violations& violations_;
  bool was_untold_ = false;
};

}  // namespace meridian::sim
