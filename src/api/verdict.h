// The verdicts of `region check`, `drain` and `undrain` (docs/adr/0030-verdicts.md).
//
//     Inquiry inquiry(Question::kFitForClients, topology, region, patience);
//     while (inquiry.Next() is not kDone) do what it says, and Add what came of it;
//     inquiry.Judge()    safe, unsafe or unknown, with the reasons
//
// What a region had when the inquiry began is a fixed goal, so an inquiry ends under load. Whether
// the goal is held is judged by the latest survey alone. Missing evidence is never safe.
//
// This has no clock and no socket. The command line and the simulator both drive it.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "api/survey.h"
#include "topology/topology.h"

namespace meridian::api {

enum class Question : std::uint8_t {
  // Does the region serve, and hold all that the others had acknowledged when the inquiry began?
  kFitForClients,
  // Have writes to the region ceased, and do the others hold all that it has?
  kFitToStop,
  // Would another region still invite clients if this one were drained?
  kFitToDrain,
};

enum class Safety : std::uint8_t { kSafe, kUnknown, kUnsafe };

// "safe", "unknown" or "unsafe".
const char* NameOf(Safety safety);

struct Verdict {
  Safety safety = Safety::kSafe;
  std::vector<std::string> reasons;    // Whole sentences; a safe verdict may have caveats.
  std::uint64_t missing = 0;           // the most mutations that one region lacks of another
  bool may_improve = false;            // Waiting could remove one of the reasons.
  std::optional<RegionId> uncompared;  // Only a comparison with this region stands in the way.
  bool is_missing_partial = false;     // Not all could be counted, so `missing` is a lower bound.
};

// How a Merkle comparison between two regions ended.
struct Compared {
  bool is_complete = false;
  bool covers_ttl = false;
  std::uint64_t rows_differing = 0;
  std::string refusal;  // Why it was not allowed; empty if it was.
};

class Inquiry {
 public:
  struct Step {
    enum class Kind : std::uint8_t { kSurvey, kCompare, kDone };
    Kind kind = Kind::kDone;
    RegionId with;  // of a comparison
  };

  // The topology must have the region. Surveys are repeated until `patience` is over, at most.
  Inquiry(Question question, topology::Topology topology, RegionId region, Duration patience);

  Step Next() const;
  void Add(Survey survey);
  void Add(RegionId with, const Compared& compared);
  Verdict Judge() const;

  const Survey& survey() const { return survey_; }
  const topology::Topology& topology() const { return topology_; }
  RegionId region() const { return region_; }

 private:
  using Dots = std::map<crdt::PartitionKey, crdt::SeenVector>;
  struct Comparison {
    Compared result;
    int tries = 0;
  };

  struct Lack {
    std::uint64_t mutations = 0;
    bool is_whole = false;  // No partition was left out.
  };

  void NoteOwnWrites();
  const std::string& NameOf(RegionId region) const;
  // Returns the region's evidence, or null after adding why there is none to go by.
  const Evidence* Require(RegionId region, Verdict& verdict) const;
  // How many of these dots the evidence does not show as held.
  Lack Lacking(const Dots& wanted, RegionId from, const Evidence& to) const;
  void JudgeHolding(RegionId from, RegionId to, Verdict& verdict) const;
  void JudgeComparison(RegionId with, Verdict& verdict) const;
  void JudgeClocks(Verdict& verdict) const;
  void JudgeDisks(const Evidence& own, Verdict& verdict) const;
  void JudgeForClients(Verdict& verdict) const;
  void JudgeForStop(Verdict& verdict) const;
  void JudgeForDrain(Verdict& verdict) const;

  Question question_;
  topology::Topology topology_;
  RegionId region_;
  Duration patience_;
  Survey survey_;
  bool needs_survey_ = true;
  std::map<RegionId, Dots> goals_;
  std::map<RegionId, Comparison> comparisons_;
  Dots own_writes_;                      // what the region itself has minted
  std::optional<Duration> quiet_since_;  // when that was first seen to be as it is
};

}  // namespace meridian::api
