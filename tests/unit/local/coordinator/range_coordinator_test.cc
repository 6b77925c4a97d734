#include "local/coordinator/range_coordinator.h"

#include <gtest/gtest.h>

#include "crdt/element.h"
#include "crdt/types/cell.h"
#include "support/local_node.h"

namespace meridian::local {
namespace {

// Node 1 of three reads the members of "milk"; the test answers for the other two.
class RangeCoordinatorTest : public testing::Test {
 protected:
  RangeCoordinatorTest() { ranges_.Start(); }

  static StoredRow MemberOf(const Bytes& name, std::uint64_t sequence) {
    return {name, Written({}, {kA, sequence}, "")};
  }
  void Hold(const Bytes& name, std::uint64_t sequence) {
    crdt::RowKey key = kMilk;
    key.element = crdt::MemberElement(name);
    node_.replica.Apply({key, Written({}, {kA, sequence}, ""), {}});
  }
  // The ids of the questions that left, by who was asked.
  std::vector<Sent<ReadRange>> Read(std::size_t r, std::uint32_t rows_max = 10,
                                    bool backward = false) {
    RangeOrder order;
    order.ticket = {5};
    order.partition = node_.PartitionOf(kMilk);
    order.from = start_ + "s";
    order.to = start_ + "t";
    order.backward = backward;
    order.rows_max = rows_max;
    order.r = r;
    order.timeout = std::chrono::seconds(2);
    order.with_seen = true;
    ranges_.Read(At(0), std::move(order));
    return SentOf<ReadRange>(node_.End());
  }
  RangeOutcome Outcome() {
    std::vector<RangeOutcome> outcomes = ranges_.TakeOutcomes();
    EXPECT_EQ(outcomes.size(), 1U);
    return outcomes.empty() ? RangeOutcome{} : std::move(outcomes[0]);
  }
  std::vector<Bytes> NamesOf(const RangeOutcome& outcome) const {
    std::vector<Bytes> names;
    for (const StoredRow& row : outcome.rows) names.push_back(row.key.substr(start_.size() + 1));
    return names;
  }

  // Reads a page of two rows with a peer that has the same ones, and has seen these dots.
  RangeOutcome ReadBeside(RangeOrder order, const crdt::SeenVector& seen_by_peer) {
    order.partition = node_.PartitionOf(kMilk);
    order.rows_max = 2;
    order.r = 2;
    order.timeout = std::chrono::seconds(2);
    RangeRead page = ranges_.ReadOwn(order).value().read;
    ranges_.Read(At(0), order);
    const Sent<ReadRange> asked = SentOf<ReadRange>(node_.End()).at(0);
    page.id = asked.message.id;
    if (asked.message.with_seen) page.seen = seen_by_peer;
    ranges_.OnRangeRead({asked.to.number}, std::move(page));
    return Outcome();
  }
  static crdt::SeenVector SeenUpTo(std::uint64_t sequence) {
    crdt::SeenVector seen;
    seen.Add(kA, crdt::IntervalSet({1, sequence}));
    return seen;
  }

  LocalNode node_{1};
  RangeCoordinator ranges_{node_.ring, node_.turn, node_.replica, node_.liveness};
  const Bytes start_ = crdt::StorageKey(kMilk);
};

TEST_F(RangeCoordinatorTest, JoinsWhatSoManyPrimariesHold) {
  Hold("apple", 1);
  const auto asked = Read(2);
  ASSERT_EQ(asked.size(), 1U) << "its own copy is one of them";
  EXPECT_TRUE(ranges_.TakeOutcomes().empty());
  crdt::SeenVector seen;
  seen.Add({kA, 2});
  ranges_.OnRangeRead({asked[0].to.number},
                      {asked[0].message.id, {MemberOf("sbread", 2)}, true, seen});
  const RangeOutcome outcome = Outcome();
  EXPECT_EQ(outcome.end.status, OutcomeStatus::kDone);
  EXPECT_EQ(outcome.end.ticket, Ticket{5});
  EXPECT_EQ(NamesOf(outcome), (std::vector<Bytes>{"apple", "bread"}));
  EXPECT_TRUE(outcome.next.empty());
  EXPECT_TRUE(outcome.seen.Contains({kA, 1}) && outcome.seen.Contains({kA, 2}));
}

TEST_F(RangeCoordinatorTest, APageEndsWhereOneOfThemHasNotToldOfMore) {
  for (std::uint64_t i = 1; i <= 3; ++i) Hold(Bytes(1, static_cast<char>('a' + i - 1)), i);
  auto asked = Read(2, 2);
  ranges_.OnRangeRead({asked[0].to.number},
                      {asked[0].message.id, {MemberOf("sb", 2), MemberOf("sd", 4)}, true, {}});
  const RangeOutcome forward = Outcome();
  EXPECT_EQ(NamesOf(forward), (std::vector<Bytes>{"a", "b"})) << "c may lie before d";
  EXPECT_EQ(forward.next, start_ + Bytes("sb\0", 3));

  asked = Read(2, 2, true);
  ranges_.OnRangeRead({asked[0].to.number},
                      {asked[0].message.id, {MemberOf("sd", 4), MemberOf("sa", 1)}, true, {}});
  const RangeOutcome backward = Outcome();
  EXPECT_EQ(NamesOf(backward), (std::vector<Bytes>{"d", "c", "b"}));
  EXPECT_EQ(backward.next, start_ + "sb");
}

TEST_F(RangeCoordinatorTest, TakesItsOwnSumOnlyOnceItHasWhatItsPeerHad) {
  node_.replica.summaries().Configure({.small_rows = 1}, nullptr);
  const auto count = [&](std::uint64_t sequence) {
    const Bytes cell = crdt::CounterElement() + "i0." + std::to_string(sequence);
    node_.replica.Apply(
        {kMilk.With(cell), Written({}, {kA, sequence}, crdt::EncodeCell({1, 10, 0, 0})), {}});
    node_.Sync();
  };
  for (std::uint64_t sequence = 1; sequence <= 7; ++sequence) count(sequence);
  RangeOrder order{.from = start_ + crdt::FirstOf(crdt::Kind::kCounter),
                   .to = start_ + crdt::EndOf(crdt::Kind::kCounter),
                   .counter = start_ + crdt::CounterElement()};
  EXPECT_EQ(ReadBeside(order, SeenUpTo(7)).sum.value().Value(), 70);

  const RangeOutcome behind = ReadBeside(order, SeenUpTo(8));
  EXPECT_FALSE(behind.sum);
  order.from = behind.next;
  order.acknowledged = behind.acknowledged;
  EXPECT_FALSE(ReadBeside(order, SeenUpTo(8)).sum);
  count(8);
  EXPECT_EQ(ReadBeside(order, SeenUpTo(9)).sum.value().Value(), 80) << "9 came after the request";
}

TEST_F(RangeCoordinatorTest, StepsOverDeletedMembersOnlyIfItHasWhatItsPeerHad) {
  node_.replica.summaries().Configure({.small_rows = 1, .bucket_rows = 1}, nullptr);
  std::uint64_t sequence = 0;
  for (char name = 'a'; name <= 'z'; ++name) {
    crdt::Row row = Written({}, {kA, ++sequence}, "");
    if (name != 'm') row.versions.front().value.reset();
    node_.replica.Apply({kMilk.With(crdt::MemberElement(Bytes(1, name))), row, {}});
  }
  node_.Sync();
  RangeOrder order{.from = start_ + "s", .to = start_ + "t", .skips_hidden = true};
  EXPECT_EQ(ReadBeside(order, SeenUpTo(26)).next, start_ + "sm");
  EXPECT_EQ(ReadBeside(order, SeenUpTo(27)).next, start_ + Bytes("sb\0", 3));
  order.backward = true;
  EXPECT_EQ(ReadBeside(order, SeenUpTo(26)).next, start_ + "sn");
  EXPECT_EQ(ReadBeside(order, SeenUpTo(27)).next, start_ + "sy");
}

TEST_F(RangeCoordinatorTest, WhoRefusesIsReplacedAndAnswersCountOnce) {
  const auto asked = Read(3);
  ASSERT_EQ(asked.size(), 2U);
  ranges_.OnRangeRead({2}, {asked[0].message.id, {}, true, {}});
  ranges_.OnRangeRead({2}, {asked[0].message.id, {}, true, {}});
  EXPECT_TRUE(ranges_.TakeOutcomes().empty());
  ranges_.OnRangeRead({3}, {asked[0].message.id, {}, true, {}});
  EXPECT_EQ(Outcome().end.status, OutcomeStatus::kDone);

  const auto two = Read(2);
  ASSERT_EQ(two.size(), 1U);
  ranges_.OnReadRefused(At(1), {two[0].to.number}, {two[0].message.id});
  const auto instead = SentOf<ReadRange>(node_.End());
  ASSERT_EQ(instead.size(), 1U);
  EXPECT_NE(instead[0].to, two[0].to);
}

TEST_F(RangeCoordinatorTest, TheSilentAreAskedAgainUntilTheTimeIsOver) {
  Read(3);
  ranges_.Tick(At(500));
  EXPECT_EQ(SentOf<ReadRange>(node_.End()).size(), 2U);
  for (const int at : {1000, 1500, 2000}) ranges_.Tick(At(at));
  const RangeOutcome outcome = Outcome();
  EXPECT_EQ(outcome.end.status, OutcomeStatus::kTimedOut);
  EXPECT_EQ(outcome.end.reached, 1U);
  EXPECT_EQ(ranges_.in_flight(), 0U);
}

TEST_F(RangeCoordinatorTest, WithoutEnoughPrimariesItFailsAtOnce) {
  node_.liveness.Set({2}, PeerState::kDown);
  node_.liveness.Set({3}, PeerState::kDown);
  EXPECT_TRUE(Read(2).empty());
  EXPECT_EQ(Outcome().end.status, OutcomeStatus::kTooFewUp);
}

TEST_F(RangeCoordinatorTest, ARefusalCountsTheReplicasThatAreUpAndHaveNotAnsweredYet) {
  node_.liveness.Set({3}, PeerState::kDown);
  Read(3);
  const RangeOutcome outcome = Outcome();
  EXPECT_EQ(outcome.end.status, OutcomeStatus::kTooFewUp);
  EXPECT_EQ(outcome.end.reached, 2U);
}

}  // namespace
}  // namespace meridian::local
