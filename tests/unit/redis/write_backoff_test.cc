// Writes that an overloaded node refuses are sent again, and their client only waits.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>

#include "api/request_rules.h"
#include "api/write_stall.h"
#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

using std::chrono::seconds;

class WriteBackoffTest : public RedisFixture {
 protected:
  static api::ClientAnswer Busy() { return api::Refused(api::Status::kOverloaded, "busy"); }

  // Refuses all requests that may leave now, and returns their number.
  std::size_t RefuseAll(const api::ClientAnswer& refusal) {
    const auto requests = conversation->TakeRequests();
    for (const Conversation::Request& one : requests) {
      conversation->OnAnswer(node.now(), one.call, one.place, api::EncodeAnswer(refusal));
    }
    return requests.size();
  }
  Bytes SayRefused(const Bytes& lines, const api::ClientAnswer& refusal) {
    conversation->Receive(node.now(), lines + "\r\n");
    RefuseAll(refusal);
    return conversation->TakeReplies();
  }
  void AwaitEndOfPause() {
    node.Pass(conversation->NextDeadline() - node.now().monotonic);
    conversation->Tick(node.now());
  }
};

TEST_F(WriteBackoffTest, APipelineGoesOnInOrderAfterThePause) {
  EXPECT_EQ(SayRefused("INCR a\r\nINCR b\r\nMULTI\r\nINCR a\r\nEXEC\r\nGET a", Busy()), "");
  conversation->Tick(node.now());
  EXPECT_EQ(RefuseAll(Busy()), 0U);
  AwaitEndOfPause();
  EXPECT_EQ(Send(""), ":1\r\n:1\r\n+OK\r\n+QUEUED\r\n*1\r\n:2\r\n$1\r\n2\r\n");
  EXPECT_EQ(conversation->NextDeadline(), kNever);
}

TEST_F(WriteBackoffTest, AReadThatRunsInPartsWaitsToo) {
  ASSERT_EQ(Say("SET {t}a value"), "+OK\r\n");
  ASSERT_EQ(SayRefused("MGET {t}a {t}b", api::Refused(api::Status::kTooLarge, "too large")), "");
  ASSERT_EQ(SayRefused("", Busy()), "");
  AwaitEndOfPause();
  EXPECT_EQ(Send(""), "*2\r\n$5\r\nvalue\r\n$-1\r\n");
}

TEST_F(WriteBackoffTest, PatienceEndsAndReturnsWithAWriteThatIsTaken) {
  const Instant began = node.now().monotonic;
  ASSERT_EQ(SayRefused("SET a 1", Busy()), "");
  std::size_t tries = 1;
  while (conversation->NextDeadline() != kNever) {
    AwaitEndOfPause();
    tries += RefuseAll(Busy());
  }
  EXPECT_EQ(conversation->TakeReplies(), "-ERR busy\r\n");
  EXPECT_GE(node.now().monotonic - began, seconds(30));
  EXPECT_LT(node.now().monotonic - began, seconds(31));
  EXPECT_LT(tries, 330U);
  EXPECT_EQ(SayRefused("SET a 2", Busy()), "-ERR busy\r\n");
  EXPECT_EQ(Say("GET a\r\nSET a 3"), "$-1\r\n+OK\r\n");
  EXPECT_EQ(SayRefused("SET a 4", Busy()), "");
}

TEST_F(WriteBackoffTest, AnOldRefusalDoesNotCount) {
  ASSERT_EQ(SayRefused("SET a 1", Busy()), "");
  node.Pass(seconds(30));
  conversation->Tick(node.now());
  ASSERT_EQ(SayRefused("", Busy()), "-ERR busy\r\n");
  node.Pass(seconds(60));
  EXPECT_EQ(SayRefused("SET a 2", Busy()), "");
}

TEST_F(WriteBackoffTest, AWriteThatMayHaveBeenDoneIsNeverSentAgain) {
  api::ClientAnswer unknown = Busy();
  unknown.maybe = true;
  EXPECT_THAT(SayRefused("INCR a", unknown), testing::StartsWith("-ERR perhaps done"));
}

TEST_F(WriteBackoffTest, ReadsAndWritesToAHungDiskAreRefusedAtOnce) {
  EXPECT_EQ(SayRefused("GET a", Busy()), "-CLUSTERDOWN busy\r\n");
  EXPECT_THAT(SayRefused("SET a 1", api::StallRefusal("n", seconds(5))),
              testing::StartsWith("-ERR the disk of n is behind"));
  EXPECT_EQ(SayRefused("SET a 1", api::StallRefusal("n", seconds(4))), "");
}

}  // namespace
}  // namespace meridian::redis
