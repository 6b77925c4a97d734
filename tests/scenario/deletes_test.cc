// A delete covers what was observed: with a context, what its client had read; without one, what a
// quorum of the region's primaries holds. It never beats a write that nobody had seen.
//
// The schedules that break otherwise: (1) a node comes back after an absence and is asked to delete
// a key without a context. It covers what it holds, which is out of date; it says that the key is
// deleted, and a moment later the value is there again. (2) A client deletes what it has just
// written, at a node that has not got it yet; the write arrives and lives. (3) Under `lww` "old"
// and "new" are concurrent, and all read "new"; who deletes "new" alone has all read "old".

#include <gmock/gmock.h>

#include "sim/scenario.h"

namespace meridian::sim {
namespace {

using api::Status;
using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;

class DeletesTest : public testing::Test {
 protected:
  // Written while node 3 was away, and it is back a moment ago.
  void WriteBehindTheBackOfNode3(const std::string& space) {
    s.RunFor(seconds(65));  // A restart does not wait for the clock after that.
    s.Crash(kReturned);
    ASSERT_EQ(s.Put(kOther, "key", "value", {.space = space}).status, Status::kOk);
    s.Restart(kReturned);
    s.RunFor(milliseconds(20));
    ASSERT_EQ(s.Get(kReturned, "key", {.space = space, .level = api::Level::kOne}).status,
              Status::kNotFound)
        << "it has caught up already";
  }
  void EveryRegionShowsNothing(const std::string& space = "default") {
    EXPECT_EQ(s.RunUntilQuiet(), "");
    for (std::uint16_t region = 1; region <= 3; ++region) {
      EXPECT_EQ(s.Get(Scenario::Node(region, 1), "key", {.space = space}).status,
                Status::kNotFound);
    }
    EXPECT_EQ(s.Violated(), "");
  }

  const ProcessId kOther = Scenario::Node(1, 1);
  const ProcessId kReturned = Scenario::Node(1, 3);
  Scenario s;
};

TEST_F(DeletesTest, WithoutAContextANodeThatWasAwayDeletesWhatAQuorumHolds) {
  for (const std::string space : {"default", "last"}) {
    WriteBehindTheBackOfNode3(space);
    ASSERT_EQ(s.Delete(kReturned, "key", {.space = space}).status, Status::kOk);
    EveryRegionShowsNothing(space);
  }
}

TEST_F(DeletesTest, WithoutAContextAndWithoutAQuorumNothingIsDeleted) {
  ASSERT_EQ(s.Put(kOther, "key", "value").status, Status::kOk);
  s.Crash(Scenario::Node(1, 2));
  s.Crash(kReturned);
  s.RunFor(seconds(10));  // until they are known to be down
  const auto refused = s.Delete(kOther, "key", {.level = api::Level::kOne});
  EXPECT_EQ(refused.status, Status::kUnavailable);
  EXPECT_FALSE(refused.maybe);
  EXPECT_THAT(refused.message, HasSubstr("nothing was deleted"));
  const auto read = s.Get(kOther, "key", {.level = api::Level::kOne});
  EXPECT_THAT(read.values, ElementsAre("value"));
  EXPECT_EQ(s.Delete(kOther, "key", {.context = read.context, .level = api::Level::kOne}).status,
            Status::kOk)
      << "who says what it has read needs no quorum";
}

TEST_F(DeletesTest, AnOwnWriteIsDeletedWhereItHasNotArrivedYet) {
  ASSERT_EQ(s.Put(kOther, "key", "another's").status, Status::kOk);
  s.RunFor(seconds(65));
  s.Crash(kReturned);
  const auto own = s.Put(kOther, "key", "mine");  // beside the other one, which it has not read
  ASSERT_EQ(own.status, Status::kOk);
  s.Restart(kReturned);
  s.RunFor(milliseconds(20));
  ASSERT_EQ(s.Delete(kReturned, "key", {.context = own.context}).status, Status::kOk);
  EXPECT_EQ(s.RunUntilQuiet(), "");
  EXPECT_THAT(s.Get(kOther, "key").values, ElementsAre("another's"));
}

TEST_F(DeletesTest, AnOwnWriteIsDeletedInARegionThatItHasNotReachedYet) {
  ASSERT_EQ(s.Put(kOther, "key", "another's").status, Status::kOk);
  EXPECT_EQ(s.RunUntilQuiet(), "");
  const auto own = s.Put(kOther, "key", "mine");
  ASSERT_EQ(s.Delete(Scenario::Node(2, 1), "key", {.context = own.context}).status, Status::kOk);
  EXPECT_EQ(s.RunUntilQuiet(), "");
  EXPECT_THAT(s.Get(kOther, "key").values, ElementsAre("another's"));
}

TEST_F(DeletesTest, AnOwnWriteThatCannotBeFoundIsNotDeletedAndTheAnswerSaysSo) {
  ASSERT_EQ(s.Put(kOther, "key", "another's").status, Status::kOk);
  EXPECT_EQ(s.RunUntilQuiet(), "");
  s.CutRegions(1, 2);
  s.CutRegions(2, 3);
  const auto own = s.Put(kOther, "key", "mine");
  const auto refused = s.Delete(Scenario::Node(2, 1), "key", {.context = own.context});
  EXPECT_EQ(refused.status, Status::kUnavailable);
  EXPECT_FALSE(refused.maybe);
  EXPECT_THAT(refused.message, HasSubstr("has not arrived here yet"));
}

TEST_F(DeletesTest, UnderLwwTheOneThatLostDoesNotComeBackWhenTheOneThatWonIsDeleted) {
  const Asking last{.space = "last"};
  s.CutRegions(1, 2);
  ASSERT_EQ(s.Put(Scenario::Node(2, 1), "key", "old", last).status, Status::kOk);
  s.RunFor(milliseconds(10));
  const auto put = s.Put(kOther, "key", "new", last);
  s.Heal();
  EXPECT_EQ(s.RunUntilQuiet(), "");
  ASSERT_THAT(s.Get(kOther, "key", last).values, ElementsAre("new"));
  ASSERT_EQ(s.Delete(kOther, "key", {.space = "last", .context = put.context}).status, Status::kOk);
  EveryRegionShowsNothing("last");
}

TEST_F(DeletesTest, UnderLwwADeleteDoesNotBeatAWriteThatNobodyThereHadSeen) {
  const Asking last{.space = "last"};
  ASSERT_EQ(s.Put(kOther, "key", "first", last).status, Status::kOk);
  EXPECT_EQ(s.RunUntilQuiet(), "");
  s.CutRegions(1, 2);
  s.CutRegions(2, 3);
  ASSERT_EQ(s.Put(Scenario::Node(2, 1), "key", "unseen", last).status, Status::kOk);
  s.StepClock(kOther, minutes(10));  // by its stamp the delete would be the last write
  ASSERT_EQ(s.Delete(kOther, "key", last).status, Status::kOk);
  s.Heal();
  EXPECT_EQ(s.RunUntilQuiet(), "");
  for (std::uint16_t region = 1; region <= 3; ++region) {
    EXPECT_THAT(s.Get(Scenario::Node(region, 1), "key", last).values, ElementsAre("unseen"));
  }
}

}  // namespace
}  // namespace meridian::sim
