#include "node/requests/write_condition.h"

#include <gtest/gtest.h>

#include "crdt/sole_value.h"
#include "support/local_node.h"
#include "support/three_regions.h"

namespace meridian::node {
namespace {

using api::Condition;
using local::kA;
using local::kB;

const crdt::Row kNothing;
const crdt::Row kMilkRow = local::Written({}, {kA, 1}, "milk");
const crdt::Row kDeleted = crdt::Updated(kMilkRow, {{kA, 2}, {9}, std::nullopt, kMilkRow.context});

ConditionalWrite Write(Condition condition, std::optional<Bytes> value = "tea",
                       std::optional<crdt::ContextToken> read = {}) {
  api::WriteIf write{{"default", "milk"}};
  write.condition = condition;
  write.value = std::move(value);
  write.returns_before = true;
  return {{}, {}, std::move(write), std::move(read)};
}

crdt::ContextToken TokenOf(const crdt::Row& row) {
  return {row.context, row.MaxStamp(), std::nullopt};
}

TEST(WriteConditionTest, AbsentIsWhatHasNoLiveValue) {
  EXPECT_TRUE(Write(Condition::kAbsent).Decide(kNothing).is_met);
  EXPECT_TRUE(Write(Condition::kAbsent).Decide(kDeleted).is_met);
  EXPECT_FALSE(Write(Condition::kAbsent).Decide(kMilkRow).is_met);
  EXPECT_FALSE(Write(Condition::kPresent).Decide(kDeleted).is_met);
  EXPECT_TRUE(Write(Condition::kPresent).Decide(kMilkRow).is_met);
}

TEST(WriteConditionTest, UnchangedIsWhatTheContextKnowsAllOf) {
  const auto read = TokenOf(kMilkRow);
  EXPECT_TRUE(Write(Condition::kUnchanged, "tea", read).Decide(kMilkRow).is_met);
  EXPECT_FALSE(Write(Condition::kUnchanged, "tea", read).Decide(kDeleted).is_met);
  // Deleted since, and forgotten.
  EXPECT_FALSE(Write(Condition::kUnchanged, "tea", read).Decide(kNothing).is_met);
  const crdt::Row siblings = local::Written(kMilkRow, {kB, 1}, "eggs");
  EXPECT_FALSE(Write(Condition::kUnchanged, "tea", read).Decide(siblings).is_met);
  // After a write beside others a client knows its own alone.
  const crdt::ContextToken own{{}, {}, crdt::Dot{kB, 1}};
  EXPECT_FALSE(Write(Condition::kUnchanged, "tea", own).Decide(siblings).is_met);
  EXPECT_TRUE(
      Write(Condition::kUnchanged, "tea", own).Decide(local::Written({}, {kB, 1}, "eggs")).is_met);
}

TEST(WriteConditionTest, ASoleValueIsUnchangedWhateverEachCopyHasCollected) {
  const crdt::Row collected = local::Written({}, {kB, 1}, "eggs");
  const crdt::Row uncollected = crdt::Join(kDeleted, collected);
  crdt::Row half_collected = uncollected;
  std::erase_if(half_collected.versions, [](const auto& version) { return !version.value; });
  for (const crdt::Row& read : {collected, uncollected, half_collected}) {
    const auto write = Write(Condition::kUnchanged, "tea", TokenOfRow(read));
    for (const crdt::Row& judged : {collected, uncollected, half_collected})
      EXPECT_TRUE(write.Decide(judged).is_met);
    EXPECT_FALSE(write.Decide(local::Written(collected, {kA, 3}, "beside")).is_met);
    EXPECT_FALSE(write.Decide(kNothing).is_met);
  }
  const auto of_both = TokenOfRow(crdt::Join(kMilkRow, collected));
  EXPECT_FALSE(Write(Condition::kUnchanged, "tea", of_both).Decide(half_collected).is_met)
      << "One of the two values was deleted since.";
}

TEST(WriteConditionTest, ADeleteOfNothingWritesNothing) {
  const auto decision = Write(Condition::kAlways, std::nullopt).Decide(kDeleted);
  EXPECT_TRUE(decision.is_met);
  EXPECT_TRUE(decision.writes.empty());
  EXPECT_EQ(Write(Condition::kAlways, std::nullopt).Decide(kMilkRow).writes.size(), 1U);
}

TEST(WriteConditionTest, TellsWhatWasThere) {
  const test::PlainSigner signer;
  local::BatchOutcome outcome;
  outcome.status = local::BatchStatus::kNotMet;
  outcome.keys = {local::kMilk};
  outcome.before = {kMilkRow};
  outcome.after = {TokenOf(kMilkRow)};
  const api::ClientAnswer answer = Write(Condition::kAbsent).AnswerTo(outcome, signer);
  EXPECT_EQ(answer.status, api::Status::kPreconditionFailed);
  EXPECT_EQ(answer.values, std::vector<Bytes>{"milk"});
  EXPECT_FALSE(answer.context.empty());
  outcome.status = local::BatchStatus::kTimedOut;
  outcome.maybe = true;
  EXPECT_TRUE(Write(Condition::kAbsent).AnswerTo(outcome, signer).maybe);
}

}  // namespace
}  // namespace meridian::node
