// What was deleted leaves nothing behind, and does not come back.
//
// The schedules that break otherwise: (1) a region is away while a key is deleted, and all clocks
// say that a month has passed; who drops tombstones by age has the value back when the region
// returns. (2) A disk is replaced by an older copy, which shows what was deleted and collected
// since; nobody has anything left that overwrites it. (3) A stand-in was down with a hint of a
// value that was deleted meanwhile. (4) A client deletes its own write, which was collected: the
// write cannot be found anywhere, and the delete would be refused for ever.

#include <gmock/gmock.h>

#include "base/fail_stop.h"
#include "sim/scenario.h"

namespace meridian::sim {
namespace {

using api::Status;
using std::chrono::hours;
using std::chrono::seconds;
using testing::ElementsAre;

class CollectionTest : public testing::Test {
 protected:
  explicit CollectionTest(Plant plant = Plant::kNothing) : s(Scenario::SmallShape(), 5, plant) {}

  // Nodes of all regions whose disk has a row of the key.
  int CopiesOf(const Bytes& key) {
    int copies = 0;
    for (const ProcessId node : s.cluster().nodes()) copies += s.Stored(node, key) ? 1 : 0;
    return copies;
  }
  int LiveVersionsOf(const Bytes& key, const std::string& space) {
    const topology::Namespace& in = *s.topology().FindNamespace(space);
    const auto bytes = OrStop(s.cluster().at(kNode).disk().Get(
        Column::kData, crdt::StorageKey({in.placement, in.id, key, {}})));
    const crdt::Row row = OrStop(crdt::DecodeRow(bytes.value_or(Bytes())));
    return static_cast<int>(std::ranges::count_if(
        row.versions, [](const crdt::Version& version) { return version.value.has_value(); }));
  }
  void WaitUntilCollected(const Bytes& key) {
    for (int tries = 0; tries < 60 && CopiesOf(key) != 0; ++tries) s.RunFor(seconds(1));
    EXPECT_EQ(CopiesOf(key), 0);
  }
  // Node 3 of region 1 has its disk as it was before the key was deleted.
  void RestoreWhatWasCollectedSince(const Bytes& key) {
    const ProcessId restored = Scenario::Node(1, 3);
    ASSERT_EQ(s.Put(kNode, key, "value").status, Status::kOk);
    EXPECT_EQ(s.RunUntilQuiet(), "");
    s.BackUp(restored);
    ASSERT_EQ(s.Delete(kNode, key).status, Status::kOk);
    WaitUntilCollected(key);
    s.Crash(restored);
    s.RestoreDisk(restored);
    ASSERT_TRUE(s.Stored(restored, key));
    s.Restart(restored);
  }
  void EveryNodeShowsNothing(const Bytes& key) {
    for (const ProcessId node : s.cluster().nodes()) {
      EXPECT_EQ(s.Get(node, key).status, Status::kNotFound) << ToString(node);
    }
    EXPECT_EQ(s.Violated(), "");
  }

  const ProcessId kNode = Scenario::Node(1, 1);
  Scenario s;
};

TEST_F(CollectionTest, ADeletedKeyLeavesNothingOnAnyDisk) {
  ASSERT_EQ(s.Put(kNode, "key", "value").status, Status::kOk);
  ASSERT_EQ(s.Put(kNode, "kept", "value").status, Status::kOk);
  ASSERT_EQ(s.Delete(kNode, "key").status, Status::kOk);
  WaitUntilCollected("key");
  EveryNodeShowsNothing("key");
  EXPECT_THAT(s.Get(kNode, "kept").values, ElementsAre("value"));
  ASSERT_EQ(s.Put(kNode, "key", "again").status, Status::kOk);
  EXPECT_EQ(s.RunUntilQuiet(), "");
  EXPECT_THAT(s.Get(Scenario::Node(3, 2), "key").values, ElementsAre("again"));
}

TEST_F(CollectionTest, AMonthWithoutARegionBringsNothingBack) {
  ASSERT_EQ(s.Put(kNode, "key", "value").status, Status::kOk);
  EXPECT_EQ(s.RunUntilQuiet(), "");
  s.CutRegions(1, 3);
  s.CutRegions(2, 3);
  ASSERT_EQ(s.Delete(kNode, "key").status, Status::kOk);
  for (const ProcessId node : s.cluster().nodes()) s.StepClock(node, hours(24 * 30));
  s.RunFor(seconds(60));
  EXPECT_GT(CopiesOf("key"), 0) << "one region has not got the delete";
  s.Heal();
  WaitUntilCollected("key");
  EveryNodeShowsNothing("key");
}

TEST_F(CollectionTest, AnOlderDiskDoesNotBringBackWhatWasCollectedSince) {
  RestoreWhatWasCollectedSince("key");
  EXPECT_EQ(s.RunUntilQuiet(), "");
  EveryNodeShowsNothing("key");
  WaitUntilCollected("key");
}

// The same without the rule: a page adds its rows, and says nothing of what it does not show.
class AddedPagesTest : public CollectionTest {
 protected:
  AddedPagesTest() : CollectionTest(Plant::kAddPages) {}
};

TEST_F(AddedPagesTest, BringItBack) {
  RestoreWhatWasCollectedSince("key");
  s.RunFor(seconds(60));
  EXPECT_THAT(s.Get(Scenario::Node(1, 3), "key", {.level = api::Level::kOne}).values,
              ElementsAre("value"));
}

TEST_F(CollectionTest, AStandInThatIsAwayHoldsTheDelete) {
  const ProcessId primary = Scenario::Node(1, 2);
  ASSERT_EQ(s.Put(kNode, "key", "value").status, Status::kOk);
  EXPECT_EQ(s.RunUntilQuiet(), "");
  s.Crash(primary);
  ASSERT_EQ(s.Delete(kNode, "key").status, Status::kOk);
  s.RunFor(seconds(60));
  EXPECT_GT(CopiesOf("key"), 0) << "its disk has the value";
  s.Restart(primary);
  WaitUntilCollected("key");
  EveryNodeShowsNothing("key");
}

TEST_F(CollectionTest, AnOwnWriteThatWasCollectedCanBeDeletedAgain) {
  ASSERT_EQ(s.Put(kNode, "key", "another's").status, Status::kOk);
  const auto own = s.Put(kNode, "key", "mine");  // beside the other one, which it has not read
  ASSERT_EQ(s.Delete(kNode, "key").status, Status::kOk);
  WaitUntilCollected("key");
  EXPECT_EQ(s.Delete(kNode, "key", {.context = own.context}).status, Status::kOk);
  EXPECT_EQ(s.RunUntilQuiet(), "");
  EveryNodeShowsNothing("key");
}

// Both regions write at once: the later one is shown, and the other one is kept for a day.
TEST_F(CollectionTest, AValueThatHasLostGoesAfterADay) {
  const Asking last{.space = "last"};
  s.CutRegions(1, 2);
  ASSERT_EQ(s.Put(kNode, "key", "lost", last).status, Status::kOk);
  s.RunFor(seconds(1));
  ASSERT_EQ(s.Put(Scenario::Node(2, 1), "key", "won", last).status, Status::kOk);
  s.Heal();
  EXPECT_EQ(s.RunUntilQuiet(), "");
  EXPECT_EQ(LiveVersionsOf("key", "last"), 2);
  for (const ProcessId node : s.cluster().nodes()) s.StepClock(node, hours(25));
  s.RunFor(seconds(30));
  EXPECT_EQ(LiveVersionsOf("key", "last"), 1);
  EXPECT_THAT(s.Get(kNode, "key", last).values, ElementsAre("won"));
  EXPECT_EQ(s.Violated(), "");
}

// Whoever is asked at the node whose clock is ahead is told that it has ended; the others are not.
TEST_F(CollectionTest, AClockThatIsHoursAheadTakesNoSessionAway) {
  const ProcessId ahead = Scenario::Node(1, 3);
  const api::OnKey session{"default", "session", {}};
  ASSERT_EQ(s.Ask(kNode, api::Put{session, "cart", {}, 600'000}).status, Status::kOk);
  s.StepClock(ahead, hours(3));
  s.RunFor(seconds(120));
  EXPECT_THAT(s.Get(kNode, "session").values, ElementsAre("cart"));
  s.StepClock(ahead, -hours(3));
  EXPECT_THAT(s.Get(ahead, "session").values, ElementsAre("cart"));
  s.RunFor(seconds(600));
  EXPECT_EQ(s.Get(kNode, "session").status, Status::kNotFound);
  WaitUntilCollected("session");
}

}  // namespace
}  // namespace meridian::sim
