#include "redis/jobs/dispatch.h"

#include "api/perhaps_done.h"
#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;
using testing::StartsWith;

class DispatchTest : public RedisFixture {
 protected:
  DispatchTest() {
    around.on_fallback = [this](Fallback why) { fallbacks_.push_back(why); };
  }

  std::vector<Conversation::Request> Begin(const Bytes& lines) {
    conversation->Receive(node.now(), lines + "\r\n");
    return conversation->TakeRequests();
  }
  void Refuse(const Conversation::Request& request, bool maybe = false) {
    api::ClientAnswer answer{.status = api::Status::kTimeout, .message = "too few"};
    if (maybe) api::MarkPerhapsDone(answer);
    conversation->OnAnswer(node.now(), request.call, request.place, api::EncodeAnswer(answer));
  }
  // The first request finds no majority, and the node answers all later ones.
  Bytes SayWithoutMajority(const Bytes& lines, bool maybe = false) {
    Refuse(Begin(lines).at(0), maybe);
    return Send("");
  }
  void FillLargeSet() {
    for (int part = 0; part < 21; ++part) {
      Bytes line = "SADD large";
      for (int i = 0; i < 1000; ++i) line += ' ' + std::to_string(part * 1000 + i);
      ASSERT_EQ(Say(line), Number(1000));
    }
  }

  std::vector<Fallback> fallbacks_;
};

TEST_F(DispatchTest, NeighboursOfOneSlotShareAStep) {
  const auto requests = Begin("SET {u}a 1\r\nINCR {u}a\r\nSADD {u}a x\r\nGET {u}a\r\nGET other");
  EXPECT_THAT(requests, SizeIs(2));
  Answer(requests);
  EXPECT_EQ(Send(""), kOk + Number(2) + kWrong + Text("2") + kNone);
}

TEST_F(DispatchTest, ACommandThatIsRefusedDoesNotSpoilItsNeighbours) {
  EXPECT_THAT(Say("INCR a\r\nSET {a}" + Bytes(2000, 'k') + " v\r\nINCR a"),
              testing::AllOf(StartsWith(Number(1) + "-ERR"), testing::EndsWith(Number(2))));
}

TEST_F(DispatchTest, ASlotKeepsItsOrderAndPublishWaitsForAll) {
  EXPECT_THAT(Begin("SET {u}a 1\r\nSET other 1\r\nSET {u}b 1"), SizeIs(2));
  Connect();
  EXPECT_THAT(Begin("SET a 1\r\nPUBLISH news a"), SizeIs(1));
}

TEST_F(DispatchTest, ALinearizableNamespaceKeepsTheOrderAcrossSlots) {
  is_linearizable = true;
  EXPECT_THAT(Say("SUNION a b"), StartsWith("-CROSSSLOT"));
  EXPECT_THAT(Say("MULTI\r\nINCR a\r\nINCR b\r\nEXEC"), testing::HasSubstr("-CROSSSLOT"));
  EXPECT_THAT(Begin("SET a 1\r\nSET b 1"), SizeIs(1));
}

TEST_F(DispatchTest, TheSlotsOfATransactionRunSideBySideAndFailApart) {
  const auto requests = Begin("MULTI\r\nINCR a\r\nINCR b\r\nINCR a\r\nMGET a b\r\nEXEC");
  ASSERT_THAT(requests, SizeIs(2));
  Refuse(requests[1], true);
  Answer({requests[0]});
  EXPECT_THAT(Send(""), testing::ContainsRegex(
                            "\\*4\r\n:1\r\n-ERR perhaps done[^\r]*\r\n:2\r\n-ERR not run"));
}

TEST_F(DispatchTest, KeysOfSeveralSlotsAreSplit) {
  EXPECT_EQ(Say("MSET a 1 b 2 {a}c 3 a 4"), kOk);
  EXPECT_EQ(Say("MGET b none {a}c a"), "*4\r\n" + Text("2") + kNone + Text("3") + Text("4"));
  EXPECT_EQ(Say("EXISTS a b a none"), Number(3));
  EXPECT_EQ(Say("DEL a b a none"), Number(2));
  EXPECT_THAT(fallbacks_, IsEmpty());
}

TEST_F(DispatchTest, OnlyReadsGoOnWithoutAMajorityAndOnlyIfMergingIsLoose) {
  Say("SET a 1");
  EXPECT_EQ(SayWithoutMajority("GET a"), Text("1"));
  for (const char* const line :
       {"SET a 2", "SETEX a 9 2", "MSET a 2", "INCR a", "DEL a", "SET a 2 XX", "SADD b x"}) {
    EXPECT_EQ(SayWithoutMajority(line), "-ERR too few\r\n") << line;
  }
  merge.is_strict = true;
  EXPECT_EQ(SayWithoutMajority("GET a"), "-ERR too few\r\n");
  EXPECT_THAT(fallbacks_, ElementsAre(Fallback::kNoMajority));
}

TEST_F(DispatchTest, AWriteOnSeveralSlotsRunsOnlyUntilTheUpgradeIsFinalizedAndIsCounted) {
  std::vector<Bytes> counted;
  around.on_cross_slot_write = [&](ByteView name) { counted.emplace_back(name); };
  Say("SET a 1\r\nSADD s x\r\nZADD z 1 x\r\nPFADD p x\r\nGEOADD g 1 1 x");
  const std::vector<Bytes> lines{
      "COPY a b",          "RENAME a c",          "BITOP OR d c", "SUNIONSTORE e s",
      "ZUNIONSTORE f 1 z", "ZRANGESTORE h z 0 1", "PFMERGE i p",  "GEORADIUS g 1 1 9 km STORE j"};
  for (const Bytes& line : lines) EXPECT_THAT(Say(line), StartsWith("-CROSSSLOT")) << line;
  EXPECT_EQ(Say("DBSIZE\r\nSUNION s t"), Number(5) + Texts({"x"}));
  EXPECT_THAT(counted, IsEmpty());
  merge.spans_slots = true;
  for (const Bytes& line : lines) EXPECT_THAT(Say(line), testing::Not(StartsWith("-"))) << line;
  EXPECT_EQ(Say("DBSIZE"), Number(12));
  EXPECT_THAT(counted, ElementsAre("copy", "rename", "bitop", "sunionstore", "zunionstore",
                                   "zrangestore", "pfmerge", "georadius"));
}

TEST_F(DispatchTest, ARankingIsNotReadWholeForLackOfAMajority) {
  Say("ZADD z 1 a");
  EXPECT_EQ(SayWithoutMajority("ZSCORE z a"), Text("1"));
  EXPECT_EQ(SayWithoutMajority("ZREVRANGE z 0 9"), "-ERR too few\r\n");
}

TEST_F(DispatchTest, NothingFallsBackAfterAnUnknownOutcomeOrInALinearizableNamespace) {
  EXPECT_THAT(SayWithoutMajority("SET a 1", true), StartsWith("-ERR perhaps done"));
  is_linearizable = true;
  EXPECT_EQ(SayWithoutMajority("SET a 1"), "-ERR too few\r\n");
  EXPECT_EQ(SayWithoutMajority("GET a"), "-ERR too few\r\n");
  EXPECT_THAT(fallbacks_, IsEmpty());
}

TEST_F(DispatchTest, AReadIsNotRepeatedBehindAWriteThatFollowedIt) {
  const Bytes replies = SayWithoutMajority("GET a\r\nDEL a\r\nGET a", true);
  EXPECT_THAT(replies, StartsWith("-ERR too few; try again\r\n-ERR perhaps done"));
  EXPECT_THAT(replies, testing::EndsWith(kNone));
}

TEST_F(DispatchTest, WhatIsTooLargeForAStepRunsInParts) {
  FillLargeSet();
  EXPECT_EQ(Say("SISMEMBER large 7\r\nSREM large 7\r\nEXISTS large"),
            Number(1) + Number(1) + Number(1));
  EXPECT_THAT(fallbacks_, IsEmpty());
  EXPECT_EQ(Say("SCARD large\r\nSET b 1"), Number(20'999) + kOk);
  EXPECT_THAT(fallbacks_, IsEmpty());
  is_linearizable = true;
  EXPECT_THAT(Say("SMEMBERS large"),
              StartsWith("-ERR an atomic transaction reads and writes at most"));
  is_linearizable = false;
  EXPECT_THAT(Say("SMEMBERS large"), StartsWith("*20999\r\n"));
  EXPECT_THAT(fallbacks_, ElementsAre(Fallback::kTooLarge));
  EXPECT_EQ(Say("DEL large b"), Number(2));
  EXPECT_EQ(Say("EXISTS large b"), Number(0));
  EXPECT_THAT(fallbacks_, ElementsAre(Fallback::kTooLarge));
}

TEST_F(DispatchTest, ALargeKeyIsRenamedOnlyUntilTheUpgradeIsFinalized) {
  FillLargeSet();
  EXPECT_THAT(Say("RENAME large {large}new"), StartsWith("-ERR an atomic transaction"));
  EXPECT_EQ(Say("EXISTS large {large}new"), Number(1));
  merge.spans_slots = true;
  EXPECT_THAT(Say("RENAMENX large {large}new"), StartsWith("-ERR an atomic transaction"));
  EXPECT_EQ(Say("RENAME large {large}new"), kOk);
  EXPECT_EQ(Say("SCARD {large}new"), Number(21'000));
  EXPECT_EQ(Say("EXISTS large"), Number(0));
}

}  // namespace
}  // namespace meridian::redis
