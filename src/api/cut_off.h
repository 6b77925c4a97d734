// Whether this region is cut off while two others serve each other.
//
// A region that hears no other cannot tell from its gateways whether it is cut off or the survivor.
// So its nodes ask the others what their load balancers ask, /ready/region, over HTTP.
//
//     two other regions are ready, and hear others     cut off
//     they are silent, not ready, or isolated too      not known to be; it may be the survivor
//
// A region that is cut off only outwards can ask nobody. But it hears the others' reports, and its
// own answer names those that serve without hearing it.
//
// Only answers count that were asked for while this node was isolated, and a witness is one that is
// not. So the node that was isolated last finds no witness, and regions never all fail at once.
//
// This has no clock and no socket. io/http/outside_watch.h and the scenario tests drive it.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "topology/topology.h"

namespace meridian::api {

// What an answer to /ready/region says.
enum class RegionStanding : std::uint8_t {
  kNotReady,
  kIsolated,
  kHearsOthers,
  kAlone,  // It shares nothing with any other region.
};

// `body` is that of a 200 answer, of this release or the previous one.
RegionStanding StandingIn(std::string_view body);

inline constexpr std::size_t kWitnessesNeeded = 2;

struct Witness {
  std::string region;
  std::vector<std::string> nodes;
  bool can_take_clients = false;  // It holds all that the asking region shares.
};

// The regions that may be asked. There are none unless they could prove something.
std::vector<Witness> WitnessesFor(const topology::Topology& topology, RegionId region);

class CutOffWatch {
 public:
  static constexpr Duration kBeat = std::chrono::seconds(1);

  struct Question {
    std::string region;
    std::string node;
    Instant asked_at;
  };

  // Call this at each beat, with this node's own answer and its `unheard_by`. Returns whom to ask
  // now.
  std::vector<Question> Beat(Instant now, RegionStanding own, std::vector<Witness> witnesses,
                             const std::vector<std::string>& unheard_by = {});
  // A question that gets no answer needs no call.
  void OnAnswer(const Question& question, RegionStanding standing);

  // The regions that are known to serve without this one. It is empty unless this one is cut off.
  std::vector<std::string> ServingRegions(Instant now) const;
  // Empty unless it is cut off.
  std::string WhyCutOff(Instant now) const;

 private:
  struct Testimony {
    std::size_t turn = 0;             // This chooses the node that is asked.
    std::optional<Instant> asked_at;  // of the latest question that was answered
    bool serves = false;
  };

  std::vector<Witness> witnesses_;
  std::optional<Instant> isolated_since_;
  std::optional<Instant> asked_at_;
  std::map<std::string, Testimony> testimonies_;
};

}  // namespace meridian::api
