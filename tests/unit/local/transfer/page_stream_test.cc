#include "local/transfer/page_stream.h"

#include <gtest/gtest.h>

#include "support/below_floor.h"

namespace meridian::local {
namespace {

class PageStreamTest : public BelowFloorFixture {
 protected:
  FillRequest Grant() { return stream_.Grant({}, window_); }
  std::vector<FillRows> Serve(const std::vector<FillRequest>& requests) {
    for (const FillRequest& request : requests) sender.OnAsk(NodeOf(1), request, true);
    while (sender.NextDeadline() != kNever) sender.Tick(At(0));
    std::vector<FillRows> answers;
    for (auto& sent : SentOf<FillRows>(source.End())) answers.push_back(std::move(sent.message));
    return answers;
  }
  void Deliver(FillRows answer) {
    stream_.Receive(answer);
    while (stream_.IsReady()) stream_.TakeNext({}, window_);
    stale.Sync();
  }
  void ExpectToFinish() {
    for (int i = 0; i < 20 && !stream_.has_ended(); ++i) Deliver(Serve({Grant()}).at(0));
    EXPECT_EQ(stale.Seen(keys[0]), source.Seen(keys[0]));
    EXPECT_EQ(stale.replica.trees().RootOf(key), source.replica.trees().RootOf(key));
  }

  std::uint64_t last_id_ = 0;
  FillWindow window_;
  PageStream stream_{stale.replica, key, last_id_};
};

TEST_F(PageStreamTest, RequestsAndPagesMayOvertakeEachOtherAndComeTwice) {
  const std::vector<FillRequest> asked{Grant(), Grant(), Grant()};
  const std::vector<FillRows> pages = Serve({asked[2], asked[0], asked[1], asked[0]});
  ASSERT_EQ(pages.size(), 3U);
  Deliver(pages[2]);
  Deliver(pages[1]);
  EXPECT_EQ(stream_.pages(), 0U);
  Deliver(pages[0]);
  Deliver(pages[0]);
  EXPECT_EQ(stream_.pages(), 3U);
  ExpectToFinish();
  EXPECT_EQ(sender.rows_sent(), 30U);
}

TEST_F(PageStreamTest, ALostCursorCostsNoRowTwice) {
  Deliver(Serve({Grant()}).at(0));
  sender.FollowView(At(0));
  EXPECT_TRUE(Serve({Grant()}).empty());
  Deliver(Serve({stream_.Repeat({})}).at(0));
  ExpectToFinish();
  EXPECT_EQ(sender.rows_sent(), 30U);
}

TEST_F(PageStreamTest, APageThatWouldLeaveAGapIsNotTaken) {
  Deliver(Serve({Grant(), Grant()}).at(1));
  source.replica.Apply({keys[1], Written({}, {kA, 31}, Bytes(2000, 'v')), {}});
  Deliver(Serve({stream_.Repeat({})}).at(0));
  EXPECT_EQ(stream_.pass().after(), crdt::StorageKey(keys[1]));
  ExpectToFinish();
}

}  // namespace
}  // namespace meridian::local
