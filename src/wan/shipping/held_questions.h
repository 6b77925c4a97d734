// The questions of nodes whose writes wait for other regions, at each_quorum or global_quorum.
//
// A question is answered once enough regions hold its dots. Nodes repeat their questions, so one
// that has not been repeated for a while is forgotten.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <utility>

#include "base/turn.h"
#include "crdt/partition_key.h"
#include "crdt/seen_vector.h"

namespace meridian::wan {

struct HeldQuestion {
  crdt::PartitionKey key;
  crdt::SeenVector dots;
  bool needs_all = false;  // every region of the placement, and not just a majority
};

class HeldQuestions {
 public:
  using Test = std::function<bool(const HeldQuestion&)>;

  // The turn must outlive this object. `is_met` tells whether a question can be answered.
  HeldQuestions(Turn& turn, Test is_met) : turn_(turn), is_met_(std::move(is_met)) {}

  // Only the gateway that ships a partition hears its acknowledgements, so only it keeps questions.
  void Ask(Moment now, ProcessId node, std::uint64_t id, HeldQuestion question, bool keeps);
  // Something has arrived that may answer a question.
  void MarkChanged() { has_changed_ = true; }
  // At the end of a turn.
  void Answer(Moment now);

 private:
  struct Kept {
    HeldQuestion question;
    Instant until;
  };

  Turn& turn_;
  Test is_met_;
  std::map<std::pair<ProcessId, std::uint64_t>, Kept> kept_;
  bool has_changed_ = false;
};

}  // namespace meridian::wan
