#include "sim/homes/delivery_checker.h"

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "sim/homes/home_wire.h"

namespace meridian::sim {
namespace {

struct ElementFate {
  const HomeOp* push = nullptr;
  std::vector<const HomeOp*> ends{};  // These are the pops that delivered it, and final reads.
};

std::map<Bytes, ElementFate> FatesOfElements(const HomeHistory& history) {
  std::map<Bytes, ElementFate> fates;
  for (const HomeOp& op : history) {
    if (op.topic != HomeTopic::kQueues) continue;
    for (const Bytes& element : op.Pushed()) fates[element].push = &op;
    if (!op.IsPop() && !op.is_final) continue;
    for (const Bytes& element : op.Shown()) fates[element].ends.push_back(&op);
  }
  return fates;
}

bool MayHaveComeBack(const HomeOp& end, const HomeOutages& outages) {
  return end.IsPop() && outages.MayRedeliver(end);
}

void CheckElement(const Bytes& element, const ElementFate& fate, const HomeOutages& outages,
                  Violations& violations) {
  const RedisOutcome pushed = fate.push == nullptr ? RedisOutcome::kRefused : fate.push->outcome;
  if (fate.ends.empty()) {
    if (pushed != RedisOutcome::kDone) return;
    return violations.Add("lost: " + element + " reached no client and is in no queue, after " +
                          ToString(*fate.push));
  }
  const auto is_excused = [&](const HomeOp* end) { return MayHaveComeBack(*end, outages); };
  const auto counted = std::ssize(fate.ends) - std::ranges::count_if(fate.ends, is_excused);
  if (pushed != RedisOutcome::kRefused && counted <= 1) return;
  std::string text = "doubled: " + element +
                     (pushed == RedisOutcome::kRefused ? " was never pushed" : " was pushed once") +
                     ", and came with";
  for (const HomeOp* const end : fate.ends) text += "\n    " + ToString(*end);
  violations.Add(text);
}

void CheckCounter(const HomeHistory& history, Violations& violations) {
  std::set<Bytes> numbers;
  std::size_t unknown = 0;
  for (const HomeOp& op : history) {
    if (op.topic != HomeTopic::kCounter) continue;
    unknown += op.outcome == RedisOutcome::kUnknown ? 1 : 0;
    if (op.outcome != RedisOutcome::kDone) continue;
    if (!op.is_final) {
      if (!numbers.insert(op.replies[0]).second)
        violations.Add("miscounted: the home has given a number twice, to " + ToString(op));
      continue;
    }
    const std::vector<Bytes> texts = TextsOfReply(op.replies.at(0));
    const std::size_t value = texts.empty() ? 0 : std::stoull(texts[0]);
    if (value >= numbers.size() && value <= numbers.size() + unknown) continue;
    violations.Add("miscounted: the home's counter is " + std::to_string(value) + " after " +
                   std::to_string(numbers.size()) + " increments, and " + std::to_string(unknown) +
                   " with unknown outcomes");
  }
}

}  // namespace

void CheckDeliveries(const HomeHistory& history, const HomeOutages& outages, HomeCoverage& coverage,
                     Violations& violations) {
  for (const HomeOp& op : history) {
    if (op.is_final && op.outcome != RedisOutcome::kDone) {
      return violations.Add("unread: the home at rest did not answer " + ToString(op));
    }
    if (op.commands[0][0] == "XREADGROUP" && !op.replies.empty()) {
      coverage.stream_entries += TextsOfReply(op.replies[0]).size();
    }
    if (op.outcome != RedisOutcome::kUnknown || !op.WritesInHome()) continue;
    ++coverage.unknown;
    if (op.error.empty() || outages.MayGiveUp(op)) continue;
    violations.Add("given up: after " + std::to_string(Milliseconds(op.ended - op.invoked)) +
                   " ms, " + ToString(op.node) + " answered " + ToString(op));
  }
  CheckCounter(history, violations);
  for (const auto& [element, fate] : FatesOfElements(history)) {
    CheckElement(element, fate, outages, violations);
    const auto pops = static_cast<std::size_t>(std::ranges::count_if(fate.ends, &HomeOp::IsPop));
    coverage.delivered += pops;
    coverage.redelivered += pops > 1 ? pops - 1 : 0;
  }
}

std::set<std::size_t> PopsThatCameBack(const HomeHistory& history, const HomeOutages& outages) {
  std::set<std::size_t> pops;
  for (const auto& [element, fate] : FatesOfElements(history)) {
    for (const HomeOp* const end : fate.ends) {
      if (fate.ends.size() > 1 && MayHaveComeBack(*end, outages)) pops.insert(end->id);
    }
  }
  return pops;
}

}  // namespace meridian::sim
