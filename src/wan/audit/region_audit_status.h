// The audit between regions as operators see it: in /status and /metrics of a gateway, and the
// comparison that one of them ordered.

#pragma once

#include <nlohmann/json_fwd.hpp>

#include "api/answer.h"
#include "api/command.h"
#include "api/metrics.h"
#include "wan/audit/region_audit.h"

namespace meridian::wan {

nlohmann::json AuditsJson(const topology::Topology& topology, const RegionAudit& audit, Moment now);
void AddAuditMetrics(const topology::Topology& topology, const RegionAudit& audit, Moment now,
                     api::MetricSet& set);

// Begins a comparison; one value: JSON with its number.
api::ClientAnswer BeginComparison(const topology::Ring& ring, RegionAudit& audit, Moment now,
                                  const api::BeginComparison& command);
// How far it is, and once it has ended a page of the rows that differed.
api::ClientAnswer ShowComparison(const topology::Topology& topology, const RegionAudit& audit,
                                 const api::GetComparison& command);

}  // namespace meridian::wan
