#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

class EarlierReleaseTest : public RedisFixture {
 protected:
  // The sequencer answers the one step with this reply for each of its commands.
  Bytes SayAndGet(const Bytes& lines, const Bytes& reply, std::size_t commands = 1) {
    conversation->Receive(node.now(), lines + "\r\n");
    const Conversation::Request step = conversation->TakeRequests().at(0);
    api::ClientAnswer answer;
    answer.values.push_back(api::EncodeResult({.replies = std::vector<Bytes>(commands, reply)}));
    conversation->OnAnswer(node.now(), step.call, step.place, api::EncodeAnswer(answer));
    return conversation->TakeReplies();
  }
};

TEST_F(EarlierReleaseTest, ItsRefusalOfANewCommandNamesTheUpgrade) {
  const Bytes refusal =
      "-ERR GEOADD is not offered: there are no geospatial indexes; nothing was written\r\n";
  const Bytes explained =
      "-ERR GEOADD needs release 0.4, and a node of this key is not upgraded yet; nothing was "
      "written\r\n";
  EXPECT_EQ(SayAndGet("GEOADD g 1 1 m", refusal), explained);
  EXPECT_EQ(SayAndGet("EVAL \"redis.call('GEOADD', KEYS[1], 1, 1, 'm')\" 1 g", refusal), explained);
  EXPECT_THAT(SayAndGet("MULTI\r\nDEL g\r\nGEOADD g 1 1 m\r\nEXEC", refusal, 2),
              testing::EndsWith("*2\r\n" + explained + explained));
}

TEST_F(EarlierReleaseTest, SoDoesItsRefusalOfACommandThatItDoesNotKnow) {
  const Bytes refusal =
      "-ERR unknown command 'HTTL', with args beginning with: 'h' ; nothing was written\r\n";
  EXPECT_THAT(SayAndGet("HTTL h FIELDS 1 f", refusal),
              testing::StartsWith("-ERR HTTL needs release 0.4"));
}

TEST_F(EarlierReleaseTest, WhatNoReleaseOffersKeepsItsReason) {
  EXPECT_THAT(Say("EVAL \"redis.call('LPUSH', KEYS[1], 1)\" 1 a"),
              testing::HasSubstr("LPUSH is not offered"));
}

}  // namespace
}  // namespace meridian::redis
