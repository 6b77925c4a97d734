// Evidence for verdicts, made by hand, about the topology of three_regions.h.

#pragma once

#include "api/verdict.h"
#include "support/three_regions.h"

namespace meridian::test {

// A healthy gateway whose region has `dots` in every partition that all regions share.
inline api::Evidence EvidenceOf(RegionId region, const crdt::SeenVector& dots = {}) {
  api::Evidence evidence{region, {1}, true, "ready", true, true, 1'800'000'009'000, 0, 1};
  for (std::uint16_t p = 0; p < 4; ++p)
    evidence.partitions.push_back({{kEverywhere, {p}}, dots, dots});
  for (const RegionId other : {kUs, kEu, kAp}) {
    if (other != region) evidence.links.push_back({other, true, 1'800'000'000'123, 3, 400, 12});
  }
  return evidence;
}

inline api::Survey SurveyOf(const std::vector<api::Evidence>& all, Duration at = 1s) {
  api::Survey survey{at, at};
  for (const api::Evidence& evidence : all)
    survey.regions[evidence.region].told.push_back(evidence);
  return survey;
}

}  // namespace meridian::test
