// Decides when the sequencer of a home sweeps each of its databases. A sweep is a request like any
// other, so it is in order with the commands.
//
//     keys whose deadline has come     it remembers the nearest deadlines that it has seen
//     all keys, round by round         only while some have a TTL, or were flushed
//     abandoned pages                  with each of those steps
//     all receipts, round by round     for pops that have been owed for too long
//
// Nothing of this is stored. A new sequencer begins with a round of each kind.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "api/home_program.h"
#include "topology/ring.h"
#include "types/home/effects.h"

namespace meridian::node {

class HomeSweeper {
 public:
  // This many deadlines are remembered for all databases together. The rounds find the others.
  static constexpr std::size_t kDeadlinesMax = 20'000;

  struct Step {
    NamespaceId space;
    api::Transact step;
  };
  using Leads = std::function<bool(Moment, crdt::PartitionKey)>;

  // `ring` must outlive this object.
  HomeSweeper(const topology::Ring& ring, Leads leads) : ring_(ring), leads_(std::move(leads)) {}

  // Takes the effects of any request that was decided here.
  void OnEffects(Moment now, const types::HomeEffects& effects);
  // Returns the steps that are due. OnEnded has to follow for each.
  std::vector<Step> TakeSteps(Moment now);
  void OnEnded(Moment now, NamespaceId space);
  void FollowView() { look_at_ = {}; }
  Instant NextDeadline() const;

 private:
  struct Round {
    std::uint64_t cursor = 0;
    Instant next_at{};
  };
  struct Database {
    Round keys{};
    Round receipts{};
    std::map<Bytes, Instant> deadlines{};
    std::set<std::pair<Instant, ByteView>> by_time{};  // Its names point into `deadlines`.
    bool is_busy = false;
    Round* running = nullptr;  // The step that is under way belongs to this round.
    Instant rests_until{};
  };

  void FollowLead(Moment now);
  void Remember(Moment now, const types::HomeEffects::Deadline& deadline);
  void Forget(Database& database, ByteView key);
  static Instant DueOf(const Database& database);
  api::Program NextProgram(Moment now, Database& database);

  const topology::Ring& ring_;
  const Leads leads_;
  std::map<NamespaceId, Database> databases_;  // This node leads their homes.
  std::size_t deadlines_ = 0;
  Instant look_at_{};
};

}  // namespace meridian::node
