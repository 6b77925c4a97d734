#include "node/homes/home_sweeper.h"

#include <algorithm>

namespace meridian::node {
namespace {

constexpr Duration kBetweenLooksAtLead = std::chrono::seconds(1);
constexpr Duration kBetweenSweepSteps = std::chrono::milliseconds(100);
constexpr Duration kBetweenUrgentSteps = std::chrono::milliseconds(5);
constexpr Duration kBetweenKeyRounds = std::chrono::seconds(30);
constexpr Duration kBetweenReceiptRounds = std::chrono::seconds(5);
constexpr Duration kAfterFailedStep = std::chrono::seconds(1);
// Keys that expire within this time of each other share a step.
constexpr Duration kDeadlineSlack = std::chrono::milliseconds(20);
constexpr std::uint64_t kDeadlineHorizonMs = 600'000;
constexpr std::size_t kDueKeysOfAStep = 200;

}  // namespace

void HomeSweeper::FollowLead(Moment now) {
  const topology::Topology& topology = ring_.topology();
  std::set<NamespaceId> led;
  look_at_ = kNever;
  for (const topology::Namespace& space : topology.namespaces) {
    const topology::Placement* const home = topology.HomeOf(space);
    if (home == nullptr || !home->replicas.contains(ring_.self().region)) continue;
    look_at_ = now.monotonic + kBetweenLooksAtLead;
    if (leads_(now, {home->id, topology.PartitionOfHome(home->id)})) led.insert(space.id);
  }
  for (const NamespaceId space : led) databases_.try_emplace(space);
  std::erase_if(databases_, [&](const auto& one) { return !led.contains(one.first); });
  deadlines_ = 0;
  for (const auto& [space, database] : databases_) deadlines_ += database.deadlines.size();
}

void HomeSweeper::Forget(Database& database, ByteView key) {
  const auto known = database.deadlines.find(Bytes(key));
  if (known == database.deadlines.end()) return;
  database.by_time.erase({known->second, known->first});
  database.deadlines.erase(known);
  --deadlines_;
}

void HomeSweeper::Remember(Moment now, const types::HomeEffects::Deadline& deadline) {
  const auto at = databases_.find(deadline.space);
  if (at == databases_.end()) return;
  Database& database = at->second;
  Forget(database, deadline.key);
  const std::uint64_t now_ms = EpochMilliseconds(now.wall);
  const std::uint64_t left_ms = deadline.at_ms - std::min(deadline.at_ms, now_ms);
  if (left_ms > kDeadlineHorizonMs) return;
  const Instant due = now.monotonic + std::chrono::milliseconds(left_ms + 1);
  database.by_time.emplace(due, database.deadlines.emplace(deadline.key, due).first->first);
  if (++deadlines_ > kDeadlinesMax) Forget(database, database.by_time.rbegin()->second);
}

void HomeSweeper::OnEffects(Moment now, const types::HomeEffects& effects) {
  for (const types::HomeEffects::Deadline& deadline : effects.deadlines) Remember(now, deadline);
  const auto own = databases_.find(effects.space);
  if (effects.progress && own != databases_.end() && own->second.running != nullptr) {
    Round& round = *std::exchange(own->second.running, nullptr);
    const Duration rest = &round == &own->second.keys ? kBetweenKeyRounds : kBetweenReceiptRounds;
    round.cursor = effects.progress->cursor;
    round.next_at = now.monotonic + (effects.progress->is_urgent ? kBetweenUrgentSteps
                                     : round.cursor != 0         ? kBetweenSweepSteps
                                                                 : rest);
  }
  for (const NamespaceId space : effects.littered) {
    const auto at = databases_.find(space);
    if (at == databases_.end()) continue;
    at->second.keys.next_at = std::min(at->second.keys.next_at, now.monotonic + kBetweenSweepSteps);
  }
}

Instant HomeSweeper::DueOf(const Database& database) {
  if (database.is_busy) return kNever;
  Instant due = std::min(database.keys.next_at, database.receipts.next_at);
  if (!database.by_time.empty())
    due = std::min(due, database.by_time.begin()->first + kDeadlineSlack);
  return std::max(due, database.rests_until);
}

api::Program HomeSweeper::NextProgram(Moment now, Database& database) {
  if (database.receipts.next_at <= now.monotonic) {
    database.running = &database.receipts;
    return {.task = api::HomeTask::kReturnPops, .cursor = database.receipts.cursor};
  }
  api::Program program{.task = api::HomeTask::kSweep};
  while (!database.by_time.empty() && database.by_time.begin()->first <= now.monotonic &&
         program.names.size() < kDueKeysOfAStep) {
    Forget(database, program.names.emplace_back(database.by_time.begin()->second));
  }
  if (database.keys.next_at <= now.monotonic) {
    database.running = &database.keys;
    program.cursor = database.keys.cursor;
  }
  return program;
}

std::vector<HomeSweeper::Step> HomeSweeper::TakeSteps(Moment now) {
  if (now.monotonic >= look_at_) FollowLead(now);
  std::vector<Step> steps;
  for (auto& [id, database] : databases_) {
    if (DueOf(database) > now.monotonic) continue;
    database.is_busy = true;
    api::Transact step = api::HomeStepOf(ring_.topology().FindNamespace(id)->name,
                                         NextProgram(now, database), true, "(sweep)");
    step.ticket = {.sender = ring_.self(), .number = 1};
    steps.push_back({id, std::move(step)});
  }
  return steps;
}

// A round's step that has reported no progress has failed, or was run by another node.
void HomeSweeper::OnEnded(Moment now, NamespaceId space) {
  const auto at = databases_.find(space);
  if (at == databases_.end()) return;
  at->second.is_busy = false;
  const bool has_failed = std::exchange(at->second.running, nullptr) != nullptr;
  at->second.rests_until = now.monotonic + (has_failed ? kAfterFailedStep : kBetweenUrgentSteps);
}

Instant HomeSweeper::NextDeadline() const {
  Instant next = look_at_;
  for (const auto& [id, database] : databases_) next = std::min(next, DueOf(database));
  return next;
}

}  // namespace meridian::node
