// The verdict of /ready/region: whether load balancers should send clients to this region.
//
//     removed, joining, leaving, drained, away               no
//     more than 5 % of the partitions lack a quorum          no
//     more than 5 % refuse values, and another region serves no
//     was down, and has not caught up with another region    no
//     lags by more than asked, and another region does not   no
//     anything else, also in isolation                       yes, with what is amiss
//
// It must not take all regions out at once, so an isolated region says yes: it may be the survivor.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "api/answer.h"
#include "topology/ring.h"

namespace meridian::api {

struct ReadinessEvidence {
  std::size_t partitions = 0;
  std::size_t without_quorum = 0;
  bool has_caught_up = false;            // with another region, since this one was last down
  std::optional<std::uint64_t> missing;  // mutations until then, if a gateway has told
  bool is_isolated = false;
  std::optional<std::uint64_t> lag_ms;                  // behind the regions that it hears
  std::optional<std::uint64_t> least_lag_elsewhere_ms;  // among those that invite clients
  std::size_t without_room = 0;                         // These partitions refuse new values.
};

bool HasEnoughQuorums(std::size_t partitions, std::size_t without_quorum);

// kUnavailable with the reason, or else kOk.
ClientAnswer JudgeReadiness(const topology::Ring& ring, const ReadinessEvidence& evidence,
                            std::optional<std::uint64_t> max_lag_ms = std::nullopt);

}  // namespace meridian::api
