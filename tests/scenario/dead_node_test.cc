// One node stays dead past the disk budget: it is left out of collection, and its region is not.

#include "support/changing_ring.h"

namespace meridian::sim {
namespace {

using api::Status;
using std::chrono::seconds;
using testing::ElementsAre;

// The parameter is the dead node. One of them is the first primary of each partition.
class DeadNodeTest : public ChangingRing, public testing::WithParamInterface<std::uint32_t> {
 protected:
  DeadNodeTest() : ChangingRing({3, 1, 1, 3, 4}) {
    topology::Topology next = s.topology();
    next.epoch = {2};
    next.limits.held_bytes = 2000;
    Change(next);
    EXPECT_EQ(s.Put(Scenario::Node(1, 1), "deleted", "old").status, Status::kOk);
    EXPECT_EQ(s.RunUntilQuiet(), "");
  }

  bool IsLeftOut() { return s.cluster().ring({2}).IsLeftOut({dead_.number}); }
  void UseUpTheBudget() {
    for (int i = 0; i < 100; ++i) Put(1, 0, "v" + std::to_string(i));
    s.RunFor(seconds(40));
  }

  const ProcessId dead_ = Scenario::Node(2, GetParam());
  const ProcessId peer_ = Scenario::Node(2, GetParam() % 3 + 1);
};

TEST_P(DeadNodeTest, CollectionGoesOnWithoutItAndNothingDeletedReturnsWithIt) {
  for (const ProcessId other :
       {peer_, Scenario::Node(2, peer_.number % 3 + 1), Scenario::Gateway(2)}) {
    s.Cut(dead_, other);
  }
  ASSERT_EQ(s.Put(dead_, "only", "there", {.level = api::Level::kOne}).status, Status::kOk);
  s.Crash(dead_);
  s.Heal();
  ASSERT_EQ(s.Delete(Scenario::Node(1, 1), "deleted").status, Status::kOk);
  s.RunFor(seconds(30));
  EXPECT_FALSE(IsLeftOut()) << "The budget is not used.";
  UseUpTheBudget();
  ASSERT_TRUE(IsLeftOut());
  EXPECT_EQ(s.cluster().ring({1}).topology().epoch, Epoch{2}) << "No region was called away.";
  EXPECT_EQ(s.Ask(peer_, api::GetRegionReadiness{}).status, Status::kOk);
  EXPECT_FALSE(s.Stored(peer_, "deleted")) << "Its tombstone was collected.";
  EXPECT_FALSE(s.Stored(Scenario::Node(1, 1), "deleted"));
  ASSERT_TRUE(s.Stored(dead_, "deleted"));

  s.Restart(dead_);
  for (int i = 0; i < 200; ++i) {
    EXPECT_THAT(s.Get(i % 2 == 0 ? dead_ : peer_, "deleted").values, ElementsAre()) << i;
    s.RunFor(std::chrono::milliseconds(i < 100 ? 2 : 50));
  }
  EXPECT_EQ(s.RunUntilQuiet(), "");
  EXPECT_FALSE(IsLeftOut());
  EXPECT_FALSE(s.Stored(dead_, "deleted"));
  EXPECT_THAT(s.Get(Scenario::Node(3, 1), "only").values, ElementsAre("there"));
  EXPECT_EQ(s.UnlikeTwin(), "");
  EXPECT_EQ(s.Violated(), "");
}

INSTANTIATE_TEST_SUITE_P(EachNode, DeadNodeTest, testing::Values(1U, 2U, 3U));

class RemovedNodeTest : public ChangingRing {
 protected:
  RemovedNodeTest() : ChangingRing({4, 1, 1, 3, 4}) {}
};

TEST_F(RemovedNodeTest, ANodeThatWasRemovedAndStoppedDoesNotHoldUpCollection) {
  Change(With({1, 2, 3}, 2));
  ASSERT_EQ(RunUntilComplete(), "");
  s.Crash(Scenario::Node(1, 4));
  ASSERT_EQ(s.Put(Scenario::Node(1, 1), "key", "v").status, Status::kOk);
  ASSERT_EQ(s.Delete(Scenario::Node(1, 1), "key").status, Status::kOk);
  s.RunFor(seconds(60));
  EXPECT_FALSE(s.Stored(Scenario::Node(1, 1), "key"));
  EXPECT_FALSE(s.Stored(Scenario::Node(2, 1), "key"));
}

}  // namespace
}  // namespace meridian::sim
