// The part of a step that chooses a home: by election, or by force.

#include <algorithm>

#include "homelog/step.h"

namespace meridian::homelog {
namespace {

// By then the heir has failed, and the home stands itself.
constexpr Duration kHeirIsGiven = std::chrono::seconds(3);

bool HoldsSomething(const Standing& standing) {
  return standing.has_rows || standing.condition == Condition::kDoubtful ||
         standing.condition == Condition::kComplete;
}

// A sound copy is preferred to a doubtful one, whose rows may be torn.
bool IsBetter(const Standing& theirs, const State& own, bool has_rows) {
  if (!HoldsSomething(theirs)) return false;
  if (own.condition == Condition::kBlank) return !has_rows || !theirs.has_rows;
  return std::pair(theirs.condition, theirs.last) > std::pair(own.condition, own.last.at);
}

Generation NewestGeneration(const Memory& memory, const State& own) {
  return memory.HigherTerm(own).value_or(own.promised).generation;
}

// The majority of an earlier generation must not overturn a forced promotion.
bool MayStand(const Memory& memory, const State& own) {
  return own.condition == Condition::kComplete && own.last.voters.Has(own.id) &&
         own.last.at.term.generation >= NewestGeneration(memory, own);
}

// An absent region may have been forced any number of times, so the clock decides which force is
// the later one.
std::uint64_t GenerationAfter(std::uint64_t known, std::uint64_t now_ms) {
  return std::max<std::uint64_t>({known, 1, now_ms / 1000}) + 1;
}

}  // namespace

// Under `survives: node` an election loses writes, so only the last home stands unasked.
Instant PollsAt(const Memory& memory, const State& own, Instant now) {
  if (!MayStand(memory, own)) return kNever;
  Instant at = kNever;
  if (own.is_home) {
    if (memory.Leads(own) && memory.handed_over_at != kNever)
      at = memory.handed_over_at + kHeirIsGiven;
  } else if (own.last.heir == own.id.region) {
    at = kLongAgo;
  } else if (memory.settings.survives_region || own.last.at.term.home == own.id ||
             now < memory.stands_until) {
    at = memory.heard_home_at + kElectionWait;
  }
  return std::max(at, memory.campaign.polls_at);
}

// The home's lease may rest on this region's last report, also on one of an earlier sequencer.
bool Step::IsFree() const {
  if (own_.last.heir != RegionId{}) return true;
  return !own_.is_home && !result_.is_new_reign && now_ - memory_.heard_home_at >= kElectionWait;
}

void Step::AnswerCandidate(const Message& message) {
  const Standing& candidate = message.from;
  const bool would_vote =
      own_.condition == Condition::kComplete && IsFree() && candidate.last >= own_.last.at;
  if (!would_vote) return;
  if (message.kind == Message::Kind::kPoll) {
    result_.replies.emplace_back(candidate.copy.region, Message::Kind::kWilling);
  } else if (message.kind == Message::Kind::kAsk && candidate.promised >= own_.promised) {
    Promise(candidate.promised);
    result_.has_voted = true;
    // A vote is for the term that its sender has promised, so only the last one of a step counts.
    std::erase_if(result_.replies,
                  [](const auto& one) { return one.second == Message::Kind::kVote; });
    result_.replies.emplace_back(candidate.copy.region, Message::Kind::kVote);
  }
}

// Only a poll that a majority welcomes raises the term, or a lagging region would depose each home.
void Step::Stand() {
  if (own_.condition != Condition::kComplete || result_.has_voted || !IsFree()) return;
  const Campaign& campaign = memory_.campaign;
  const auto has_majority = [&](const std::set<CopyId>& others) {
    return own_.last.voters.IsMajority(
        [&](CopyId id) { return id == own_.id || others.contains(id); });
  };
  if (!own_.is_home && own_.promised == campaign.term && campaign.term.home == own_.id &&
      has_majority(campaign.votes)) {
    return BecomeHome(campaign.term, std::nullopt, "is elected");
  }
  const Instant polls_at = PollsAt(memory_, own_, now_);
  if (polls_at == kNever) return;
  if (!campaign.is_polling || !has_majority(campaign.willing)) {
    result_.polls = now_ >= polls_at;
    return;
  }
  const Term highest = memory_.HigherTerm(own_).value_or(own_.promised);
  own_.promised = {highest.generation, highest.round + 1, own_.id};
  own_.is_home = false;
  result_.asks = true;
}

void Step::JudgeForce(OrderResult& result) const {
  const std::string self = settings_.NameOf(settings_.self);
  const auto refuse = [&](std::string why, bool passes = false) {
    if (!result.refusal.empty()) return;
    result.refusal = std::move(why);
    result.may_be_repeated = passes;
  };
  if (own_.condition == Condition::kClearing || own_.condition == Condition::kCopying)
    refuse("the copy of " + self + " is incomplete");
  if (result_.is_new_reign || now_ - memory_.reign_began < kHeardFor)
    refuse(self + " has yet to find out which regions it hears", true);
  for (const auto& [region, peer] : memory_.peers) {
    const bool is_outweighed = !peer.standing.has_rows && Outweighs(peer.standing.promised);
    if (memory_.Heard(now_, region) == nullptr || is_outweighed) continue;
    if (peer.standing.is_home) refuse(settings_.NameOf(region) + " is its home, and is running");
    if (IsBetter(peer.standing, own_, result_.has_rows))
      refuse(settings_.NameOf(region) + " has a better copy");
  }
  const Voters& voters = own_.last.voters;
  const auto would_vote = [&](CopyId id) { return id == own_.id || memory_.HearsCopy(now_, id); };
  const bool may_be_elected = MayStand(memory_, own_) && voters.IsMajority(would_vote);
  const bool waits_for_second =
      settings_.survives_region && voters.ids.size() == 1 && !voters.may_serve_alone;
  if (may_be_elected && !waits_for_second) {
    refuse(own_.is_home ? self + " is its home already" : "an election is possible");
  }
  if (!own_.is_home && !result_.has_rows && !IsFree())
    refuse("the last home may still have its lease", true);
}

std::uint64_t Step::NumberOfForcedGeneration() const {
  const Generation newest = NewestGeneration(memory_, own_);
  const bool is_nothing =
      own_.condition == Condition::kBlank && !result_.has_rows && newest == Generation{};
  return is_nothing ? kGenerationOfNothing : GenerationAfter(newest.number, now_ms_);
}

// Once a backup is restored into a log, that must no longer yield to the one that was backed up.
void Step::Outrank(OrderResult& result) {
  if (const std::optional<Refusal> refusal = memory_.RefusalOf(now_, own_)) {
    result.refusal = refusal->why;
    result.may_be_repeated = true;
  } else if (own_.promised.generation.number == kGenerationOfNothing) {
    GoOnAlone(GenerationAfter(result.order.from, now_ms_));
  }
}

// The log of a doubtful copy no longer says what its rows are, so all others have to copy them.
void Step::GoOnAlone(std::uint64_t generation) {
  if (own_.condition == Condition::kDoubtful) own_.history = {};
  result_.replies.clear();
  result_.polls = result_.asks = false;
  BecomeHome({{generation, own_.id}, 0, own_.id},
             Voters{{own_.id}, own_.last.at.index + 1, 0, true}, "goes on alone");
}

}  // namespace meridian::homelog
