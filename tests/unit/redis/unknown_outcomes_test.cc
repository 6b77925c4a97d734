// A failed command says "perhaps done" whenever it may have changed something.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <vector>

#include "api/request_rules.h"
#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

class UnknownOutcomesTest : public RedisFixture {
 protected:
  static Bytes Refusal(bool maybe) {
    api::ClientAnswer answer = api::Refused(api::Status::kUnavailable, "why; try again");
    answer.maybe = maybe;
    return api::EncodeAnswer(answer);
  }

  // The request with this number gets `answer`, and the node serves the others.
  Bytes SayWith(const Bytes& lines, std::size_t number, const Bytes& answer) {
    conversation->Receive(node.now(), lines + "\r\n");
    requests_seen_ = 0;
    for (auto requests = conversation->TakeRequests(); !requests.empty();
         requests = conversation->TakeRequests()) {
      for (const Conversation::Request& request : requests) {
        if (requests_seen_++ == number) {
          conversation->OnAnswer(node.now(), request.call, request.place, answer);
        } else {
          Answer({request});
        }
      }
    }
    return conversation->TakeReplies();
  }
  std::size_t requests_seen() const { return requests_seen_; }

  static constexpr const char* kPerhaps = "-ERR perhaps done: why; the write may surface later\r\n";
  static constexpr const char* kNotDone = "-ERR why; try again\r\n";

 private:
  std::size_t requests_seen_ = 0;
};

TEST_F(UnknownOutcomesTest, TransactionsAndScriptsPassOnWhatTheNodeKnows) {
  for (const char* const lines : {"MULTI\r\nINCR a\r\nEXEC", "EVAL \"return 1\" 1 a"}) {
    EXPECT_THAT(SayWith(lines, 0, Refusal(true)), testing::EndsWith(kPerhaps));
    EXPECT_THAT(SayWith(lines, 0, Refusal(false)), testing::EndsWith(kNotDone));
    EXPECT_THAT(SayWith(lines, 0, "damaged"), testing::HasSubstr("-ERR perhaps done: "));
  }
}

TEST_F(UnknownOutcomesTest, WatchingWritesNothing) {
  EXPECT_EQ(SayWith("WATCH a", 0, Refusal(true)), "-CLUSTERDOWN why; try again\r\n");
}

TEST_F(UnknownOutcomesTest, OnlyTheFailedStepOfATransactionOverSeveralSlotsIsUnknown) {
  is_linearizable = merge.spans_slots = true;  // Its steps follow each other.
  const Bytes lines = "MULTI\r\nINCR a\r\nINCR b\r\nINCR c\r\nEXEC";
  EXPECT_THAT(SayWith(lines, 1, Refusal(true)),
              testing::HasSubstr(Bytes("*3\r\n:1\r\n") + kPerhaps + "-ERR not run"));
  EXPECT_THAT(SayWith(lines, 1, Refusal(false)),
              testing::EndsWith(Bytes("*3\r\n:2\r\n") + kNotDone + kNotDone));
}

// Each request of each command is refused in turn.
TEST_F(UnknownOutcomesTest, ACommandThatFailsWithoutSayingSoHasChangedNothing) {
  merge.spans_slots = true;
  const Bytes look = "MGET a b n\r\nSMEMBERS s\r\nSMEMBERS t\r\nHGETALL h\r\nPERSIST s";
  for (const char* const lines :
       {"SET a 2", "SET s x", "MSET a 2 b 3", "DEL a s h", "INCR n", "SADD s y z", "SREM s x w",
        "HSET h g 1 i 2", "HINCRBY h c 1", "HDEL h f", "RENAME a b", "SMOVE s t x", "EXPIRE s 99",
        "SUNIONSTORE t s", "MULTI\r\nMSET a 2 b 3\r\nEXEC"}) {
    for (std::size_t number = 0; number == 0 || number < requests_seen(); ++number) {
      Say("DEL a b n s t h\r\nSET a 1\r\nSADD s x\r\nHSET h f v");
      const Bytes before = Say(look);
      const Bytes reply = SayWith(lines, number, Refusal(false));
      const bool is_refused = reply.find(kNotDone) != Bytes::npos;
      EXPECT_TRUE(!is_refused || Say(look) == before) << lines << ", request " << number;
    }
  }
}

}  // namespace
}  // namespace meridian::redis
