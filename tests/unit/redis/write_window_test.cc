// A long pipeline of writes leaves only as fast as the node answers.

#include "redis/write_window.h"

#include <gtest/gtest.h>

#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

class WriteWindowTest : public RedisFixture {
 protected:
  static constexpr std::size_t kValueBytes = 8192;
  static constexpr std::size_t kWritesAtFirst = WriteWindow::kBytesAtFirst / kValueBytes;

  void Pipeline(std::size_t writes, std::size_t value_bytes = kValueBytes) {
    Bytes lines;
    for (std::size_t i = 0; i < writes; ++i)
      lines += Texts({"SET", "key" + std::to_string(i), Bytes(value_bytes, 'v')});
    conversation->Receive(node.now(), lines);
  }
  // Answers all that may leave after this time, and returns their number.
  std::size_t RoundTrip(int milliseconds) {
    const auto requests = conversation->TakeRequests();
    node.Pass(std::chrono::milliseconds(milliseconds));
    Answer(requests);
    return requests.size();
  }
};

TEST_F(WriteWindowTest, LateAnswersHalveItDownToItsLeastAndAllWritesAreDone) {
  Pipeline(200);
  EXPECT_EQ(RoundTrip(1), kWritesAtFirst);
  const std::size_t before = RoundTrip(500);
  EXPECT_LE(RoundTrip(500), before / 2 + 1);
  for (int i = 0; i < 4; ++i) RoundTrip(500);
  EXPECT_EQ(RoundTrip(500), WriteWindow::kBytesLeast / kValueBytes);
  Bytes all_done;
  for (int i = 0; i < 200; ++i) all_done += kOk;
  EXPECT_EQ(Send(""), all_done);
}

TEST_F(WriteWindowTest, ItGrowsOverALongWayThatHasNoQueue) {
  Pipeline(400);
  for (int i = 0; i < 5; ++i) RoundTrip(300);
  EXPECT_GT(RoundTrip(300), kWritesAtFirst * 3 / 2);
}

TEST_F(WriteWindowTest, ALongFirstRoundTripIsMeasuredAgainWithoutItsOwnQueue) {
  Pipeline(200);
  EXPECT_EQ(RoundTrip(300), kWritesAtFirst);
  EXPECT_EQ(RoundTrip(40), WriteWindow::kBytesLeast / kValueBytes);
  const std::size_t whole = RoundTrip(300);
  EXPECT_GE(whole, kWritesAtFirst);
  EXPECT_LE(RoundTrip(300), whole / 2 + 1);
}

TEST_F(WriteWindowTest, ItDoesNotGrowWhileItIsHardlyUsed) {
  for (int i = 0; i < 50; ++i) {
    Pipeline(1);
    ASSERT_EQ(RoundTrip(1), 1U);
  }
  Pipeline(100);
  EXPECT_EQ(RoundTrip(1), kWritesAtFirst);
}

TEST_F(WriteWindowTest, AnotherConnectionHoldsTheFirstWindowUntilItEnds) {
  Pipeline(100);
  {
    WriteWindow other(around.write_bytes);
    other.OnSent(WriteWindow::kBytesAtFirst);
    EXPECT_EQ(RoundTrip(1), 1U);
  }
  EXPECT_GE(RoundTrip(1), kWritesAtFirst);
}

TEST_F(WriteWindowTest, BesideABulkLoadAShortPipelineLeavesAtOnceAndALongOneGrows) {
  WriteWindow other(around.write_bytes);
  other.OnSent(10 * WriteWindow::kBytesAtFirst);
  Pipeline(16, 100);
  EXPECT_EQ(RoundTrip(1), 16U);
  Pipeline(400);
  for (int i = 0; i < 20; ++i) RoundTrip(1);
  EXPECT_GT(RoundTrip(1), 8U);
}

TEST_F(WriteWindowTest, AQueueThatWasThereFromTheStartHalvesIt) {
  Pipeline(100);
  RoundTrip(1000);
  EXPECT_EQ(RoundTrip(1000), kWritesAtFirst / 2);
}

TEST_F(WriteWindowTest, RefusalsHalveItToo) {
  Pipeline(100);
  const Bytes busy = api::EncodeAnswer(api::Refused(api::Status::kOverloaded, "busy"));
  for (const Conversation::Request& one : conversation->TakeRequests())
    conversation->OnAnswer(node.now(), one.call, one.place, busy);
  node.Pass(std::chrono::seconds(1));
  conversation->Tick(node.now());
  EXPECT_EQ(RoundTrip(1), kWritesAtFirst / 2);
}

TEST_F(WriteWindowTest, AWriteThatIsLargerThanItLeavesAlone) {
  Pipeline(20, 2 * WriteWindow::kBytesLeast);
  RoundTrip(1);
  for (int i = 0; i < 4; ++i) RoundTrip(500);
  EXPECT_EQ(RoundTrip(500), 1U);
}

}  // namespace
}  // namespace meridian::redis
