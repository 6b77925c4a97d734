#include "homelog/step.h"

#include <algorithm>

#include "base/check.h"

namespace meridian::homelog {
namespace {

constexpr unsigned kRandomBitsOfAnId = 16;
constexpr std::size_t kRowsOfABlankCopy = 64;
constexpr std::size_t kTrimmedBytesMax = std::size_t{8} << 20;

// The checks of a step hold for any stored state and any messages. So they compare what it has
// found with what it leaves, and never judge a state by itself.

// A wiped first home would else erase its standbys.
void CheckNewLog(Instant now, const Memory& memory) {
  for (const auto& [region, peer] : memory.peers) {
    MERIDIAN_CHECK(peer.standing.condition == Condition::kBlank && !peer.standing.has_rows);
    MERIDIAN_CHECK(memory.settings.has_served_alone || memory.Heard(now, region) != nullptr);
  }
}

// The promised term is that of a candidate which holds all that this copy holds.
void CheckVote(const State& own, const std::vector<Message>& messages) {
  MERIDIAN_CHECK(std::ranges::any_of(messages, [&](const Message& message) {
    return message.kind == Message::Kind::kAsk && message.from.promised == own.promised &&
           message.from.last >= own.last.at;
  }));
}

// Only a voter stands, and only with a log of the generation in which it stands.
void CheckCandidacy(const State& own) {
  MERIDIAN_CHECK(own.promised.home == own.id && own.last.voters.Has(own.id) && !own.is_home);
  MERIDIAN_CHECK(own.last.at.term.generation >= own.promised.generation);
}

// Outside a handover, a region takes part in no election while a lease may rest on its word. An
// earlier sequencer may have given that word, unless this region was the home itself.
void CheckLeaseHasEnded(Instant now, const Memory& memory, const State& own) {
  MERIDIAN_CHECK(own.condition == Condition::kComplete);
  if (own.last.heir != RegionId{}) return;
  MERIDIAN_CHECK(now - memory.appended_at > kLease);
  MERIDIAN_CHECK(now - memory.reign_began > kLease || memory.led != Term{});
}

}  // namespace

StepResult Step::Run() && {
  MERIDIAN_CHECK(copy_.is_readable());
  const State found = own_;
  result_.ran_at = now_;
  result_.is_new_reign = own_.reign == 0 || own_.reign != memory_.state.reign;
  result_.is_beat = result_.is_new_reign || now_ >= memory_.beat_at;
  if (result_.is_new_reign) own_.reign = input_.chance;
  if (own_.id == CopyId{}) TakeNewId();
  const bool is_doubted = copy_.rows().Read(DoubtRow()).has_value();
  if (is_doubted) {
    copy_.rows().Write(DoubtRow(), std::nullopt);
    Doubt("too many of its replicas have lost their disks");
  }
  if (HasLostEntries()) Doubt("a standby holds entries that it has forgotten");
  const CopyId id = own_.id;
  if (own_.condition == Condition::kBlank) {
    const Rows::Listing first = copy_.rows().List({}, {}, kRowsOfABlankCopy);
    result_.has_rows = !first.rows.empty() || !first.until.empty();
    BeginLog();
    if (result_.written) CheckNewLog(now_, memory_);
  }
  // Its topology may be as old as its disks, so it does not outrank the log that it has had.
  if (own_.condition == Condition::kDoubtful && settings_.members.size() == 1)
    GoOnAlone(own_.promised.generation.number);
  const Term promised = own_.promised;
  if (const auto higher = own_.is_home ? memory_.HigherTerm(own_) : std::nullopt) Promise(*higher);
  Follow();
  for (const Message& message : input_.messages) AnswerCandidate(message);
  // Nothing that a peer says takes a promise back.
  MERIDIAN_CHECK(own_.promised >= promised);
  if (result_.has_voted) CheckVote(own_, input_.messages);
  Stand();
  if (result_.asks) CheckCandidacy(own_);
  if (result_.asks || result_.has_voted) CheckLeaseHasEnded(now_, memory_, own_);
  for (const Order& order : input_.orders) result_.orders.push_back(Obey(order));
  if (own_.is_home) Lead();
  if (result_.is_beat) copy_.ExpireDiscards(now_ms_);
  // A copy that may have forgotten something gives up its vote, and no other copy does.
  MERIDIAN_CHECK(!is_doubted || found.condition == Condition::kBlank || own_.id != found.id);
  MERIDIAN_CHECK(own_.id == id);
  // Within its term, a home only appends, and what is committed stays so.
  if (found.is_home && own_.is_home && own_.promised == found.promised) {
    MERIDIAN_CHECK(own_.last.at.index >= found.last.at.index);
    MERIDIAN_CHECK(own_.committed >= found.committed);
  }
  MERIDIAN_CHECK(own_.is_home || (result_.entries.empty() && result_.pages.empty()));
  copy_.Save();
  result_.state = own_;
  return std::move(result_);
}

// A wiped region does not know its earlier ids, so the clock and chance keep the new one apart.
void Step::TakeNewId() {
  const std::uint64_t base = std::max(own_.id.serial, now_ms_ << kRandomBitsOfAnId);
  own_.id = {settings_.self, base + 1 + input_.chance % (1U << kRandomBitsOfAnId)};
  own_.is_home = false;
}

// The rows stay until a home replaces them, because they may be the last that there are.
void Step::Doubt(const std::string& why) {
  if (own_.condition == Condition::kBlank) return;
  TakeNewId();
  if (own_.condition == Condition::kClearing || own_.condition == Condition::kCopying) {
    return BeginCopy(why);
  }
  own_.condition = Condition::kDoubtful;
  Note("no longer trusts its copy, because " + why);
}

void Step::Trim(std::uint64_t bound, std::uint64_t bound_in_need) {
  const auto is_due = [&] {
    const std::uint64_t most = memory_.IsOverBudget(own_) ? std::max(bound, bound_in_need) : bound;
    return own_.floor < std::min(most, own_.last.at.index);
  };
  for (Budget budget(kTrimmedBytesMax); is_due() && !budget.IsSpent();) copy_.TrimOne(budget);
  result_.has_more = result_.has_more || is_due();
}

OrderResult Step::Obey(const Order& order) {
  OrderResult result{order};
  switch (order.kind) {
    case Order::Kind::kReport: break;
    case Order::Kind::kDiscards: ListDiscards(result); break;
    case Order::Kind::kMove: result.refusal = ObjectionToMove(order.region); break;
    case Order::Kind::kStand:
      if (own_.condition != Condition::kComplete || !own_.last.voters.Has(own_.id)) {
        result.refusal = settings_.NameOf(settings_.self) + " has no copy that can be elected";
      }
      break;
    case Order::Kind::kForce:
      JudgeForce(result);
      if (result.refusal.empty()) GoOnAlone(NumberOfForcedGeneration());
      break;
    case Order::Kind::kOutrank: Outrank(result); break;
  }
  return result;
}

void Step::ListDiscards(OrderResult& result) {
  std::uint64_t number = std::max(result.order.from, own_.first_discard);
  for (Budget budget; number < own_.next_discard && !budget.IsSpent(); ++number) {
    const Discard& discard =
        result.discards.emplace_back(copy_.ReadDiscard(number).value_or(Discard{}));
    budget.Spend(1, discard.commands.size());
  }
  if (number < own_.next_discard) result.next = number;
}

}  // namespace meridian::homelog
