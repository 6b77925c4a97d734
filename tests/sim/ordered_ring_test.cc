// Conditional writes alone, by hundreds of seeds: three nodes of one ring, clients that write one
// key under conditions, messages that are lost, late or there twice, processes that end and come
// back. The checker of the simulator judges.

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdio>

#include "sim/checkers/order_checker.h"
#include "support/ordered_ring.h"

namespace meridian::sim {
namespace {

using local::BatchDecision;
using local::BatchOutcome;
using local::BatchStatus;

constexpr std::uint64_t kRingSeeds = 200;
constexpr int kSteps = 700;
constexpr std::size_t kOpsMost = 40;

// What is planted: nodes that forget what they have promised and voted for when they end.
enum class Memory { kWhole, kForgetful };

class OrderedRun {
 public:
  OrderedRun(std::uint64_t seed, Memory memory) : random_(seed), memory_(memory) {
    loss_ = random_.OneIn(2) ? 0.15 * random_.NextUnit() : 0;
    ends_ = random_.OneIn(3) ? 0 : random_.Between(20, 200);
  }

  // What the checker says; empty: nothing.
  std::string Go() {
    for (int step = 0; step < kSteps; ++step) {
      if (random_.OneIn(12) && history_.size() < kOpsMost) Begin();
      if (ends_ != 0 && random_.OneIn(ends_)) EndOneProcess();
      if (!ring_.DeliverOne(random_, loss_) || random_.OneIn(15)) ring_.Pass(10);
      Gather();
    }
    for (std::uint32_t number = 1; number <= 3; ++number) {
      if (!ring_[number].is_up) ring_.Restart(number);
    }
    ring_.Settle();
    Gather();
    Violations violations;
    OrderChecker checker(history_);
    checker.Check({1}, violations);
    undecided_ = checker.undecided();
    return violations.empty() ? "" : violations.list().front();
  }

  std::size_t done() const {
    return static_cast<std::size_t>(std::ranges::count(history_, OrderFate::kDone, &OrderOp::fate));
  }
  std::size_t undecided() const { return undecided_; }

 private:
  Instant Now() { return Instant(Duration(++ticks_)); }

  void Begin() {
    const auto number = static_cast<std::uint32_t>(random_.Between(1, 3));
    if (!ring_[number].is_up) return;
    OrderOp& op = history_.emplace_back();
    op.id = history_.size() - 1;
    op.region = {1};
    op.key = "milk";
    op.invoked = Now();
    if (!random_.OneIn(4)) op.value = "o" + std::to_string(op.id);
    const std::uint64_t kind = random_.Below(4);
    op.condition = kind == 0 || !op.value ? api::Condition::kAlways : api::Condition::kAbsent;
    if (kind > 1 && !seen_.empty()) {
      op.condition = api::Condition::kUnchanged;
      op.expected = seen_;
    }
    ring_.Run(number, local::OrderThat(op.id, [op](const crdt::Row& row) {
                const std::vector<Bytes> values = Shown(row);
                const bool is_met = op.condition == api::Condition::kAlways ||
                                    (op.condition == api::Condition::kAbsent && values.empty()) ||
                                    (op.condition == api::Condition::kUnchanged &&
                                     values == std::vector{op.expected});
                if (!is_met) return BatchDecision{false, {}};
                if (!op.value && values.empty()) return BatchDecision{true, {}};
                return BatchDecision{true, {{0, op.value}}};
              }));
  }

  static std::vector<Bytes> Shown(const crdt::Row& row) {
    std::vector<Bytes> values;
    for (const crdt::Version& version : row.versions) {
      if (version.value) values.push_back(*version.value);
    }
    return values;
  }

  // Its clients are never told.
  void EndOneProcess() {
    const auto number = static_cast<std::uint32_t>(random_.Between(1, 3));
    if (!ring_[number].is_up) return ring_.Restart(number);
    if (memory_ == Memory::kForgetful) ring_.ForgetVotes(number);
    ring_.Kill(number);
  }

  void Gather() {
    for (std::uint32_t number = 1; number <= 3; ++number) {
      for (const BatchOutcome& outcome : std::exchange(ring_[number].outcomes, {})) {
        OrderOp& op = history_.at(outcome.ticket.value);
        op.ended = Now();
        op.fate = outcome.status == BatchStatus::kDone     ? OrderFate::kDone
                  : outcome.status == BatchStatus::kNotMet ? OrderFate::kNotMet
                  : outcome.maybe                          ? OrderFate::kOpen
                                                           : OrderFate::kFailed;
        const bool is_judged = op.fate == OrderFate::kDone || op.fate == OrderFate::kNotMet;
        if (!is_judged) continue;
        op.before = Shown(outcome.before.at(0));
        seen_ = op.fate == OrderFate::kDone ? op.value.value_or("") : "";
        if (seen_.empty() && !op.before.empty()) seen_ = op.before.front();
      }
    }
  }

  Random random_;
  Memory memory_;
  double loss_ = 0;
  std::uint64_t ends_ = 0;
  local::OrderedRing ring_;
  OrderHistory history_;
  Bytes seen_;  // the value that some client saw last
  std::int64_t ticks_ = 0;
  std::size_t undecided_ = 0;
};

TEST(OrderedRingTest, ConditionalWritesAreInOneOrder) {
  std::size_t done = 0;
  std::size_t undecided = 0;
  for (std::uint64_t seed = 1; seed <= kRingSeeds; ++seed) {
    OrderedRun run(seed, Memory::kWhole);
    ASSERT_EQ(run.Go(), "") << "seed " << seed;
    done += run.done();
    undecided += run.undecided();
  }
  std::printf("%zu writes were done, %zu histories were too long to judge\n", done, undecided);
  EXPECT_GT(done, kRingSeeds * 5);
  EXPECT_LE(undecided, kRingSeeds / 100);
}

TEST(OrderedRingTest, APromiseThatDoesNotOutliveItsProcessIsFound) {
  for (std::uint64_t seed = 1; seed <= kRingSeeds; ++seed) {
    const std::string said = OrderedRun(seed, Memory::kForgetful).Go();
    if (said.empty()) continue;
    std::printf("found by seed %llu: %s\n", static_cast<unsigned long long>(seed), said.c_str());
    return;
  }
  FAIL() << "not found";
}

}  // namespace
}  // namespace meridian::sim
