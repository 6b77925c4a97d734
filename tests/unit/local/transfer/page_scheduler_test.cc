#include "local/transfer/page_scheduler.h"

#include <gtest/gtest.h>

#include "local/transfer/partition_receiver.h"
#include "local/transfer/partition_refill.h"
#include "support/below_floor.h"

namespace meridian::local {
namespace {

class PageSchedulerTest : public BelowFloorFixture {
 protected:
  void Offer() { refill_.OnTrimmed(At(0), NodeOf(2), {0, {{key, collected}}, NodeOf(2)}); }
  void Fill() {
    receiver_.Add(At(0), key, {{2}}, 1);
    receiver_.Tick(At(0));
  }
  std::vector<Sent<FillRequest>> Asked() { return SentOf<FillRequest>(stale.Sync()); }
  bool Answer(const FillRequest& request) {
    FillRows answer = AnswerTo(request);
    return pages_.OnRows(At(0), NodeOf(2), NodeOf(2), answer);
  }

  bool is_stalled_ = false;
  PageScheduler pages_{stale.turn, stale.replica, {.is_stalled = [this] { return is_stalled_; }}};
  PartitionReceiver receiver_{stale.replica, pages_, {}};
  PartitionRefill refill_{stale.turn, stale.replica, pages_};
};

TEST_F(PageSchedulerTest, AFillTakesThePlaceOfARefillOfItsPartition) {
  Offer();
  const FillRequest of_refill = Asked().at(0).message;
  Fill();
  const FillRequest of_fill = Asked().at(0).message;
  EXPECT_GT(of_fill.stream.number, of_refill.stream.number);
  EXPECT_FALSE(refill_.ComesFromPeer(At(0), key));
  EXPECT_FALSE(Answer(of_refill));
  EXPECT_TRUE(Answer(of_fill));
}

TEST_F(PageSchedulerTest, NoRefillBeginsBesideAFill) {
  Fill();
  Asked();
  Offer();
  EXPECT_TRUE(Asked().empty());
  EXPECT_TRUE(receiver_.IsReceiving(key));
  EXPECT_EQ(pages_.passes().size(), 1U);
}

TEST_F(PageSchedulerTest, PagesWaitWhileTheDiskIsStalled) {
  Offer();
  is_stalled_ = true;
  ASSERT_TRUE(Answer(Asked().at(0).message));
  EXPECT_TRUE(pages_.passes().front().stream.HasNext());
  EXPECT_EQ(pages_.NextDeadline(), kNever);
  is_stalled_ = false;
  EXPECT_EQ(pages_.NextDeadline(), Instant{});
  pages_.Tick(At(0));
  EXPECT_EQ(pages_.NextDeadline(), kNever);
}

}  // namespace
}  // namespace meridian::local
