#include "wan/audit/ring_copies.h"

#include <gtest/gtest.h>

#include "support/two_regions.h"

namespace meridian::wan {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

class RingCopiesTest : public ::testing::Test {
 protected:
  RingCopiesTest() { both.Apply(Written(milk, {kA, 1})); }
  void Wait(Duration time) {
    both.now.monotonic += time;
    copies.Tick(both.now);
  }

  TwoRegions both;
  RingCopies& copies = both.us().copies;
  const crdt::RowKey milk = KeyIn(both.us().ring, 2);
  const crdt::PartitionKey partition{kEverywhere, {2}};
};

TEST_F(RingCopiesTest, SharesWhatBothRegionsHold) {
  EXPECT_EQ(copies.SharedWith(kEu, {}, 0, 1).size(), 4U) << "us-only is not shared";
  EXPECT_EQ(copies.SharedWith(kEu, kUsOnly, 0, 1).size(), 0U);
  EXPECT_EQ(copies.SharedWith(kEu, kEverywhere, 1, 2),
            (std::vector<crdt::PartitionKey>{{kEverywhere, {1}}, {kEverywhere, {3}}}));
}

TEST_F(RingCopiesTest, WhoAnswersForARootSpeaksForThePartition) {
  const NodeId first = copies.SpeakerOf(partition);
  both.cut = {Node(first.value)};
  std::vector<local::PartitionRoot> roots;
  copies.ReadRoots(both.now, {partition}, {}, [&](Moment, auto told) { roots = told.roots; });
  both.Carry();
  EXPECT_TRUE(roots.empty());
  Wait(2s);
  ASSERT_EQ(roots.size(), 1U);
  EXPECT_NE(roots[0].root.value, 0U);
  EXPECT_NE(copies.SpeakerOf(partition), first);
}

TEST_F(RingCopiesTest, WhoWasSilentIsLeftOutForAWhile) {
  both.cut = {Node(1)};
  int told = 0;
  const auto count = [&](Moment, const NodeAnswers& answers) {
    ++told;
    EXPECT_EQ(answers.size(), 2U);
  };
  const std::vector<local::LeafPage> pages{{{partition, TwoRegions::LeafOf(milk)}, {}}};
  copies.List(both.now, pages, {}, count);
  both.Carry();
  Wait(10s);
  copies.List(both.now, pages, {}, count);
  both.Carry();
  EXPECT_EQ(told, 2) << "nobody waits for it again";
}

TEST_F(RingCopiesTest, ARowIsMendedWhenAQuorumHasIt) {
  both.Alter(kUs, milk, std::nullopt);
  const crdt::RowUpdate row = Written(milk, {kA, 1});
  const Bytes key = crdt::StorageKey(milk);
  const local::Restored restored{{key, {0}, local::AuditCause::kMissingRow, false}, row};
  std::set<Bytes> right{"unset"};
  const auto take = [&](Moment, const std::set<Bytes>& keys) { right = keys; };
  both.cut = {Node(1), Node(2)};
  copies.Mend(both.now, {restored}, take);
  both.Carry();
  Wait(10s);
  EXPECT_TRUE(right.empty());
  both.cut = {Node(1)};
  copies.Mend(both.now, {restored}, take);
  both.Carry();
  Wait(10s);
  EXPECT_EQ(right, std::set<Bytes>{key});
}

TEST_F(RingCopiesTest, EverybodyIsCalledWhenTheRingIsAnotherOne) {
  bool called = false;
  copies.ReadRoots(both.now, {partition}, {}, [&](Moment, const auto&) { called = true; });
  copies.Forget(both.now);
  EXPECT_TRUE(called);
  EXPECT_EQ(copies.NextDeadline(), kNever);
}

}  // namespace
}  // namespace meridian::wan
