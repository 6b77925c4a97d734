#include "homelog/step.h"

#include <algorithm>

namespace meridian::homelog {
namespace {

constexpr unsigned kRandomBitsOfAnId = 16;
constexpr std::size_t kRowsOfABlankCopy = 64;
constexpr std::size_t kTrimmedBytesMax = std::size_t{8} << 20;

}  // namespace

StepResult Step::Run() && {
  result_.ran_at = now_;
  result_.is_new_reign = own_.reign == 0 || own_.reign != memory_.state.reign;
  result_.is_beat = result_.is_new_reign || now_ >= memory_.beat_at;
  if (result_.is_new_reign) own_.reign = input_.chance;
  if (own_.id == CopyId{}) TakeNewId();
  if (copy_.rows().Read(DoubtRow())) {
    copy_.rows().Write(DoubtRow(), std::nullopt);
    Doubt("too many of its replicas have lost their disks");
  }
  if (HasLostEntries()) Doubt("a standby holds entries that it has forgotten");
  if (own_.condition == Condition::kBlank) {
    const Rows::Listing first = copy_.rows().List({}, {}, kRowsOfABlankCopy);
    result_.has_rows = !first.rows.empty() || !first.until.empty();
    BeginLog();
  }
  // Its topology may be as old as its disks, so it does not outrank the log that it has had.
  if (own_.condition == Condition::kDoubtful && settings_.members.size() == 1)
    GoOnAlone(own_.promised.generation.number);
  if (const auto higher = own_.is_home ? memory_.HigherTerm(own_) : std::nullopt) Promise(*higher);
  Follow();
  for (const Message& message : input_.messages) AnswerCandidate(message);
  Stand();
  for (const Order& order : input_.orders) result_.orders.push_back(Obey(order));
  if (own_.is_home) Lead();
  if (result_.is_beat) copy_.ExpireDiscards(now_ms_);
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
