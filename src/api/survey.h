// The evidence of all regions, asked for at one time, and what can be read from it directly.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "api/clocks.h"
#include "api/evidence.h"
#include "base/time.h"
#include "topology/topology.h"

namespace meridian::api {

struct RegionSurvey {
  std::vector<Evidence> told;          // by its gateways; by a node only if no gateway answers
  std::string refusal;                 // Why a process refused to tell; empty if none did.
  std::vector<ClockReading> clocks{};  // against that of who asked
};

// What would be lost with a region, of the placements that other regions hold too.
struct LossBound {
  Duration window{};  // What it acknowledged before that long ago is elsewhere.
  std::uint64_t mutations = 0;
  RegionId best;                  // the region that the bound relies on
  bool is_by_clock = false;       // It compares wall clocks of the region's gateways.
  bool is_count_partial = false;  // `mutations` is only a lower bound.
};

// What a survivor holds of a region that does not answer.
struct Remains {
  std::uint64_t until_ms = 0;  // by the clock of that region; 0: unknown
  // It is not known to hold so many after that. The region counted them when it was last heard,
  // and may have acknowledged any number since.
  std::uint64_t mutations = 0;
};

struct Survey {
  // Both are counted from the beginning of the inquiry.
  Duration asked_at{};
  Duration ended_at{};
  std::map<RegionId, RegionSurvey> regions;

  // The most recent evidence of the region. Null if it told none.
  const Evidence* Of(RegionId region) const;
  // The same, if it is a gateway's and all of it was gathered since the inquiry began.
  const Evidence* FreshOf(RegionId region) const;
  // How long ago `from` had acknowledged nothing that `to` lacks now, by the watermarks of all its
  // gateways. Nothing if a share is unaccounted for.
  std::optional<Duration> DeliveredAgo(RegionId from, RegionId to) const;
  std::uint64_t Undelivered(RegionId from, RegionId to) const;
  ClockComparison Clocks() const;
  bool Hears(RegionId region, RegionId other) const;
  Remains RemainsIn(RegionId survivor, RegionId lost) const;
  // Nothing if the region shares no placement, or if no bound is known for one of them.
  std::optional<LossBound> LossOf(const topology::Topology& topology, RegionId region) const;
};

// The other regions that share a placement with this one, ascending.
std::vector<RegionId> PeersOf(const topology::Topology& topology, RegionId region);
// The names of the namespaces that no other region holds.
std::vector<std::string> SoleCopiesIn(const topology::Topology& topology, RegionId region);

}  // namespace meridian::api
