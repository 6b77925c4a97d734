#include "redis/reply_room.h"

#include <gmock/gmock.h>

#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

class ReplyRoomTest : public RedisFixture {
 protected:
  static constexpr std::size_t kLarge = 90'000;

  // The connection is a new one afterwards, which expects small replies.
  void StorePages(int count) {
    for (int i = 0; i < count; ++i) {
      ASSERT_EQ(Send("*3\r\n" + Text("SET") + Text("page" + std::to_string(i)) + Text(page_)), kOk);
    }
    Connect();
    turns = 0;
  }
  static Bytes Repeated(const Bytes& before, int count, int pages, const Bytes& after) {
    Bytes all;
    for (int i = 0; i < count; ++i)
      all.append(before).append("page").append(std::to_string(i % pages)).append(after);
    return all;
  }
  // Returns the most that the conversation has held or reserved meanwhile.
  std::size_t AnswerWhatIsAsked(const MemoryShare& share) {
    std::size_t most = 0;
    for (;;) {
      conversation->Allow(share);
      const auto requests = conversation->TakeRequests();
      most = std::max(most, conversation->bytes());
      if (requests.empty()) return most;
      Answer(requests);
    }
  }

  const Bytes page_ = Bytes(kLarge, 'p');
};

TEST_F(ReplyRoomTest, ALargeReplyIsAskedForTwiceOnlyTheFirstTime) {
  StorePages(2);
  EXPECT_EQ(Say("GET page0"), Text(page_));
  EXPECT_EQ(turns, 2);
  EXPECT_EQ(Say("GET page1"), Text(page_));
  EXPECT_EQ(turns, 3);
}

TEST_F(ReplyRoomTest, AWriteWhoseReplyHadNoRoomIsDoneOnce) {
  StorePages(1);
  EXPECT_EQ(Say("EVAL \"redis.call('incr', KEYS[2]) return redis.call('getdel', KEYS[1])\" 2 "
                "page0 {page0}n"),
            Text(page_));
  EXPECT_EQ(turns, 2);
  EXPECT_EQ(Say("GET {page0}n\r\nEXISTS page0"), Text("1") + Number(0));
}

TEST_F(ReplyRoomTest, AClientThatReadsLateHoldsItsShareAndGetsAllInOrder) {
  for (const int pages : {1, 20}) {
    StorePages(pages);
    const MemoryShare share{.ahead_bytes = 512 << 10};
    conversation->Receive(node.now(), Repeated("GET ", 200, pages, "\r\n"));
    std::size_t replied = 0;
    while (!conversation->IsIdle()) {
      EXPECT_LT(AnswerWhatIsAsked(share), share.ahead_bytes + (1 << 20) + 2 * kLarge);
      const Bytes replies = conversation->TakeReplies();
      ASSERT_TRUE(replies.starts_with(Text(page_)));
      replied += replies.size();
      conversation->Receive(node.now(), {});
    }
    EXPECT_EQ(replied, 200 * Text(page_).size());
  }
}

TEST_F(ReplyRoomTest, WithoutFreeMemorySmallRepliesComeAndLargeOnesWait) {
  StorePages(1);
  conversation->Receive(node.now(), "EXISTS page0\r\n");
  AnswerWhatIsAsked({.free_bytes = 0});
  EXPECT_EQ(conversation->TakeReplies(), Number(1));
  conversation->Receive(node.now(), "GET page0\r\n");
  AnswerWhatIsAsked({.free_bytes = 0});
  EXPECT_TRUE(conversation->AwaitsMemory());
  EXPECT_EQ(conversation->TakeReplies(), "");
  AnswerWhatIsAsked({});
  EXPECT_EQ(conversation->TakeReplies(), Text(page_));
}

TEST_F(ReplyRoomTest, AReadThatRunsOutOfMemoryMidwayGivesItBackAndWaitsForAllOfIt) {
  StorePages(10);
  conversation->Receive(node.now(), "MGET" + Repeated(" ", 10, 10, "") + "\r\nPING\r\n");
  while (conversation->bytes() < 4 * kLarge) Answer(conversation->TakeRequests(1));
  for (const std::size_t free_bytes : {std::size_t{0}, 9 * kLarge}) {
    AnswerWhatIsAsked({.free_bytes = free_bytes});
    EXPECT_TRUE(conversation->AwaitsMemory());
    EXPECT_LT(conversation->bytes(), kLarge);
  }
  conversation->Allow({.free_bytes = 14 * kLarge});
  Answer(conversation->TakeRequests(1));
  EXPECT_GT(conversation->bytes(), 10 * kLarge);
  AnswerWhatIsAsked({.free_bytes = 0});
  EXPECT_TRUE(conversation->TakeReplies() == Texts(std::vector<Bytes>(10, page_)) + "+PONG\r\n");
  EXPECT_LT(conversation->bytes(), kLarge);
}

TEST_F(ReplyRoomTest, ACommandThatCannotFitIsRefusedAndTheConnectionGoesOn) {
  StorePages(40);
  const MemoryShare share{.command_bytes_max = 1 << 20};
  for (const int pages : {1, 40}) {
    conversation->Allow(share);
    conversation->Receive(node.now(), "MGET" + Repeated(" ", 40, pages, "") + "\r\nPING\r\n");
    EXPECT_LT(AnswerWhatIsAsked(share), share.ahead_bytes + 2 * share.command_bytes_max);
    EXPECT_EQ(conversation->TakeReplies(),
              "-ERR what is asked for has more than 1 MiB: ask for less at once (over a limit)\r\n"
              "+PONG\r\n");
  }
}

TEST_F(ReplyRoomTest, WordsThatWaitForTheirSlotStopTheReading) {
  const Bytes set = "*3\r\n" + Text("SET") + Text("page") + Text(page_);
  int taken = 0;
  for (; conversation->MayRead() && taken < 1000; ++taken) conversation->Receive(node.now(), set);
  EXPECT_LE(taken, MemoryShare().ahead_bytes / kLarge + 1);
}

}  // namespace
}  // namespace meridian::redis
