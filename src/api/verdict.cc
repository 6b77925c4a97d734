#include "api/verdict.h"

#include <algorithm>
#include <utility>

#include "topology/links.h"

namespace meridian::api {
namespace {

// A client that was on its way to a drained region has arrived by then.
constexpr Duration kQuietBeforeStop = std::chrono::milliseconds(1500);
// A drain waits so long for a silent process, which may be restarting.
constexpr Duration kSilenceIsFinalAfter = std::chrono::seconds(5);
constexpr int kComparisonTries = 3;

enum class Outlook : std::uint8_t { kFinal, kMayImprove };

void Object(Verdict& verdict, Safety safety, Outlook outlook, std::string reason) {
  verdict.safety = std::max(verdict.safety, safety);
  verdict.may_improve = verdict.may_improve || outlook == Outlook::kMayImprove;
  if (std::ranges::count(verdict.reasons, reason) == 0)
    verdict.reasons.push_back(std::move(reason));
}

void ObjectIfPaused(const topology::Topology& topology, const topology::Link& link,
                    Verdict& verdict) {
  if (!link.paused) return;
  Object(verdict, Safety::kUnknown, Outlook::kFinal,
         "The " + LinkName(topology, link) +
             " is paused, so their rows are neither sent nor compared.");
}

// Nodes take seconds to notice a dead peer, so a survey of nodes counts who answered.
bool AreTooManySilent(const topology::Topology& topology, RegionId region, std::size_t answered) {
  const std::size_t silent = topology.FindRegion(region)->nodes.size() - answered;
  return std::ranges::any_of(topology.placements, [&](const topology::Placement& placement) {
    const auto copies = placement.replicas.find(region);
    return copies != placement.replicas.end() && 2 * silent >= copies->second;
  });
}

}  // namespace

const char* NameOf(Safety safety) {
  if (safety == Safety::kSafe) return "safe";
  return safety == Safety::kUnsafe ? "unsafe" : "unknown";
}

Inquiry::Inquiry(Question question, topology::Topology topology, RegionId region, Duration patience)
    : question_(question), topology_(std::move(topology)), region_(region), patience_(patience) {}

const std::string& Inquiry::NameOf(RegionId region) const {
  return topology_.FindRegion(region)->name;
}

Inquiry::Step Inquiry::Next() const {
  const Verdict verdict = Judge();
  if (verdict.uncompared) return {Step::Kind::kCompare, *verdict.uncompared};
  const bool waits = verdict.may_improve && survey_.ended_at < patience_;
  return {needs_survey_ || waits ? Step::Kind::kSurvey : Step::Kind::kDone, {}};
}

void Inquiry::Add(Survey survey) {
  survey_ = std::move(survey);
  needs_survey_ = false;
  for (const auto& [region, told] : survey_.regions) {
    const Evidence* const evidence = survey_.FreshOf(region);
    if (evidence == nullptr) continue;
    for (const PartitionEvidence& one : evidence->partitions) {
      if (one.acknowledged) goals_[region].try_emplace(one.key, *one.acknowledged);
    }
  }
  if (question_ == Question::kFitToStop) NoteOwnWrites();
}

void Inquiry::Add(RegionId with, const Compared& compared) {
  Comparison& comparison = comparisons_[with];
  comparison.result = compared;
  ++comparison.tries;
  needs_survey_ = true;
}

// The region's own writes are added to its goal, because they must all be elsewhere in the end.
void Inquiry::NoteOwnWrites() {
  const Evidence* const evidence = survey_.FreshOf(region_);
  if (evidence == nullptr) return quiet_since_.reset();
  Dots own;
  bool is_known = true;
  for (const PartitionEvidence& one : evidence->partitions) {
    is_known = is_known && one.acknowledged.has_value();
    if (!one.acknowledged) continue;
    own[one.key] = one.acknowledged->Only([&](Actor actor) { return actor.region() == region_; });
    goals_[region_][one.key].Merge(own[one.key]);
  }
  if (!is_known) return quiet_since_.reset();
  if (!quiet_since_ || own != own_writes_) quiet_since_ = survey_.ended_at;
  own_writes_ = std::move(own);
}

const Evidence* Inquiry::Require(RegionId region, Verdict& verdict) const {
  const std::string& name = NameOf(region);
  const bool waits = question_ == Question::kFitToStop && survey_.ended_at < kSilenceIsFinalAfter;
  const Outlook of_silence = waits ? Outlook::kMayImprove : Outlook::kFinal;
  const Evidence* const evidence = survey_.Of(region);
  const auto surveyed = survey_.regions.find(region);
  const bool is_refused = surveyed != survey_.regions.end() && !surveyed->second.refusal.empty();
  if (evidence == nullptr && is_refused) {
    Object(verdict, Safety::kUnknown, Outlook::kFinal,
           "You are not allowed to ask " + name + ": " + surveyed->second.refusal + ".");
  } else if (evidence == nullptr) {
    Object(verdict, Safety::kUnknown, of_silence, name + " does not answer.");
  } else if (evidence->epoch > topology_.epoch) {
    Object(verdict, Safety::kUnknown, Outlook::kFinal, "The topology has changed; ask again.");
  } else if (!evidence->is_of_gateway && !PeersOf(topology_, region).empty()) {
    Object(verdict, Safety::kUnknown, of_silence, "No gateway of " + name + " answers.");
  } else {
    return evidence;
  }
  verdict.is_missing_partial = true;
  return nullptr;
}

Inquiry::Lack Inquiry::Lacking(const Dots& wanted, RegionId from, const Evidence& to) const {
  std::map<crdt::PartitionKey, const crdt::SeenVector*> held;
  for (const PartitionEvidence& one : to.partitions) held[one.key] = &one.held;
  std::uint64_t lacking = 0;
  bool is_known = true;
  for (const topology::Placement& placement : topology_.placements) {
    if (!placement.IsSharedWith(from) || !placement.IsSharedWith(to.region)) continue;
    for (std::uint32_t p = 0; p < topology_.partitions(); ++p) {
      const crdt::PartitionKey key{placement.id, {static_cast<std::uint16_t>(p)}};
      const auto goal = wanted.find(key);
      const auto there = held.find(key);
      is_known = is_known && goal != wanted.end() && there != held.end();
      if (goal == wanted.end() || there == held.end()) continue;
      lacking += goal->second.Without(*there->second).Count();
    }
  }
  return {lacking, is_known};
}

// Requires evidence of both regions.
void Inquiry::JudgeHolding(RegionId from, RegionId to, Verdict& verdict) const {
  const Evidence* const target = survey_.FreshOf(to);
  Lack lack;
  const auto goal = goals_.find(from);
  if (goal != goals_.end() && target != nullptr) lack = Lacking(goal->second, from, *target);
  verdict.is_missing_partial = verdict.is_missing_partial || !lack.is_whole;
  const topology::Link link = topology_.LinkBetween(from, to);
  if (question_ == Question::kFitForClients || lack.mutations != 0)
    ObjectIfPaused(topology_, link, verdict);
  if (!lack.is_whole && lack.mutations == 0) {
    Object(verdict, Safety::kUnknown, Outlook::kMayImprove,
           "It is not known whether " + NameOf(to) + " holds all that " + NameOf(from) +
               " has: nodes do not answer, or hints are pending.");
  } else if (lack.mutations != 0) {
    verdict.missing = std::max(verdict.missing, lack.mutations);
    Object(verdict, Safety::kUnsafe, link.paused ? Outlook::kFinal : Outlook::kMayImprove,
           NameOf(to) + (lack.is_whole ? " lacks " : " lacks at least ") +
               std::to_string(lack.mutations) + " mutations that " + NameOf(from) + " has.");
  }
}

void Inquiry::JudgeComparison(RegionId with, Verdict& verdict) const {
  const auto found = comparisons_.find(with);
  const Comparison comparison = found == comparisons_.end() ? Comparison{} : found->second;
  const Compared& result = comparison.result;
  if (result.rows_differing != 0) {
    Object(verdict, Safety::kUnsafe, Outlook::kFinal,
           std::to_string(result.rows_differing) + " rows differ from " + NameOf(with) +
               "; see `meridian repair diff`.");
  } else if (!result.refusal.empty()) {
    Object(verdict, Safety::kUnknown, Outlook::kFinal,
           "You are not allowed to compare its rows: " + result.refusal + ".");
  } else if (!result.is_complete &&
             !(survey_.Hears(region_, with) && survey_.Hears(with, region_))) {
    Object(verdict, Safety::kUnknown, Outlook::kMayImprove,
           "Its rows cannot be compared with those of " + NameOf(with) + ": their link is down.");
  } else if (!result.is_complete) {
    Object(verdict, Safety::kUnknown, Outlook::kFinal,
           "Its rows could not be compared with those of " + NameOf(with) + ".");
    if (comparison.tries < kComparisonTries && !verdict.uncompared) verdict.uncompared = with;
  } else if (!result.covers_ttl) {
    Object(verdict, Safety::kSafe, Outlook::kFinal,
           "Values with a TTL were not compared, because they are still being counted.");
  }
}

// Wrong clocks count against a region only where another's are better, so one is always left.
void Inquiry::JudgeClocks(Verdict& verdict) const {
  const ClockComparison clocks = survey_.Clocks();
  for (std::string& finding : clocks.Findings(topology_)) {
    Object(verdict, Safety::kSafe, Outlook::kFinal, std::move(finding));
  }
  const auto is_better = [&](const auto& other) { return clocks.IsWorse(region_, other.id); };
  if (std::ranges::none_of(topology_.regions, is_better)) return;
  Object(verdict, Safety::kUnsafe, Outlook::kFinal,
         "Values with a TTL expire at the wrong time in " + NameOf(region_) + ".");
}

// Requires that nothing else speaks against the region, so only its disks can keep it from inviting
// clients. As in its health check, they count only while another region invites them.
void Inquiry::JudgeDisks(const Evidence& own, Verdict& verdict) const {
  const bool is_drained = topology_.FindRegion(region_)->state == topology::RegionState::kDrained;
  if (own.invites_clients || is_drained || own.epoch != topology_.epoch) return;
  const auto invites = [&](RegionId peer) { return survey_.Of(peer)->invites_clients; };
  if (std::ranges::none_of(PeersOf(topology_, region_), invites)) return;
  Object(verdict, Safety::kUnsafe, Outlook::kMayImprove,
         "The disks of " + NameOf(region_) +
             " are low on space, hung or not filled yet; see `meridian status`.");
}

void Inquiry::JudgeForClients(Verdict& verdict) const {
  const std::string& name = NameOf(region_);
  const Evidence* const own = Require(region_, verdict);
  if (own == nullptr) return;
  const bool is_away = topology_.IsAway(region_);
  if (own->state != "ready" || is_away) {
    const bool passes = own->state == "returning" || own->state == "joining";
    Object(verdict, Safety::kUnsafe, passes ? Outlook::kMayImprove : Outlook::kFinal,
           name + " is " + (is_away ? "away" : own->state) + ".");
  } else if (!topology::Topology::Serves(*topology_.FindRegion(region_))) {
    Object(verdict, Safety::kUnsafe, Outlook::kFinal, name + " is leaving.");
  }
  if (!own->has_quorums) {
    Object(verdict, Safety::kUnsafe, Outlook::kMayImprove,
           "Some partitions of " + name + " lack a quorum of their replicas.");
  } else if (!own->is_of_gateway &&
             AreTooManySilent(topology_, region_, survey_.regions.at(region_).told.size())) {
    Object(verdict, Safety::kUnknown, Outlook::kMayImprove,
           "So many nodes of " + name + " do not answer that partitions may lack a quorum.");
  }
  const std::vector<RegionId> peers = PeersOf(topology_, region_);
  for (const RegionId peer : peers) {
    if (Require(peer, verdict) != nullptr) JudgeHolding(peer, region_, verdict);
  }
  JudgeClocks(verdict);
  if (verdict.safety != Safety::kSafe) return;
  for (const RegionId peer : peers) JudgeComparison(peer, verdict);
  // A backup stops before the comparison, so it may still be taken from low disks.
  if (verdict.safety == Safety::kSafe) JudgeDisks(*own, verdict);
}

void Inquiry::JudgeForStop(Verdict& verdict) const {
  const std::string& name = NameOf(region_);
  for (const std::string& space : SoleCopiesIn(topology_, region_)) {
    const topology::Placement* const home = topology_.HomeOf(*topology_.FindNamespace(space));
    std::string reason = home != nullptr ? "Home " + home->name : "Namespace " + space;
    reason += " has no copy outside " + name + ".";
    Object(verdict, Safety::kUnsafe, Outlook::kFinal, std::move(reason));
  }
  const Evidence* const own = Require(region_, verdict);
  const std::vector<RegionId> peers = PeersOf(topology_, region_);
  if (own == nullptr || peers.empty()) return;
  for (const RegionId peer : peers) {
    if (Require(peer, verdict) != nullptr) JudgeHolding(region_, peer, verdict);
  }
  if (own->epoch < topology_.epoch) {
    Object(verdict, Safety::kUnknown, Outlook::kMayImprove,
           name + " has not heard of epoch " + std::to_string(topology_.epoch.value) + " yet.");
  }
  const Duration age = std::chrono::milliseconds(static_cast<std::int64_t>(own->age_ms));
  if (!quiet_since_ || survey_.asked_at - age < *quiet_since_ + kQuietBeforeStop) {
    Object(verdict, Safety::kUnknown, Outlook::kMayImprove,
           "Clients may still be writing to " + name + ".");
  }
}

void Inquiry::JudgeForDrain(Verdict& verdict) const {
  const ClockComparison clocks = survey_.Clocks();
  std::vector<std::string> of_clocks;
  Verdict silence;
  for (const topology::Region& other : topology_.regions) {
    if (other.id == region_ || other.state != topology::RegionState::kServing || other.away)
      continue;
    const Evidence* const evidence = Require(other.id, silence);
    if (evidence != nullptr && evidence->invites_clients) {
      if (!clocks.IsWorse(other.id, region_)) return;
      of_clocks = clocks.Findings(topology_);
      continue;
    }
    // A gateway that has just started needs a moment to compare its region with the others.
    if (evidence != nullptr) silence.may_improve = true;
  }
  verdict = std::move(silence);
  Object(verdict, verdict.reasons.empty() ? Safety::kUnsafe : Safety::kUnknown, Outlook::kFinal,
         "No region but " + NameOf(region_) + " is known to accept clients" +
             (of_clocks.empty() ? "." : " and to have the right time."));
  verdict.reasons.insert(verdict.reasons.end(), of_clocks.begin(), of_clocks.end());
}

Verdict Inquiry::Judge() const {
  Verdict verdict;
  if (topology_.IsRemoved(region_)) {
    Object(verdict, Safety::kUnsafe, Outlook::kFinal, NameOf(region_) + " was removed.");
    verdict.is_missing_partial = true;
    return verdict;
  }
  switch (question_) {
    case Question::kFitForClients: JudgeForClients(verdict); break;
    case Question::kFitToStop: JudgeForStop(verdict); break;
    case Question::kFitToDrain: JudgeForDrain(verdict); break;
  }
  return verdict;
}

}  // namespace meridian::api
