// The counts and texts that are expected here are those of Redis 7.0 for the same elements.

#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

class HyperLogLogTest : public RedisFixture {
 protected:
  // Adds the numbers from `from` on and below `to`.
  Bytes AddNumbers(const Bytes& key, int from, int to) {
    std::vector<Bytes> words = {"PFADD", key};
    for (int i = from; i < to; ++i) words.push_back(std::to_string(i));
    return Send(Texts(words));
  }
  Bytes TextOf(const Bytes& key) {
    const Bytes reply = Say("GET " + key);
    const std::size_t begin = reply.find('\n') + 1;
    return reply.substr(begin, reply.size() - begin - 2);
  }
};

TEST_F(HyperLogLogTest, CountsAsRedisDoes) {
  EXPECT_EQ(Say("PFCOUNT k\r\nPFADD k\r\nPFADD k\r\nPFCOUNT k"), ":0\r\n:1\r\n:0\r\n:0\r\n");
  EXPECT_EQ(AddNumbers("k", 0, 1000), Number(1));
  EXPECT_EQ(AddNumbers("k", 0, 1000), Number(0));
  EXPECT_EQ(Say("PFCOUNT k"), Number(1001));
  for (int from = 1000; from < 100'000; from += 9000) AddNumbers("k", from, from + 9000);
  EXPECT_EQ(Say("PFCOUNT k"), Number(99565));
}

TEST_F(HyperLogLogTest, ItIsAStringThatCanBeCopiedAndAddedTo) {
  Say("PFADD small a b c");
  EXPECT_EQ(TextOf("small").substr(16), Bytes("\x60\xf3\x80\x50\xb1\x84\x4b\xfb\x80\x42\x5a", 11));
  for (const int size : {100, 20'000}) {
    Say("DEL k");
    AddNumbers("k", 0, size);
    EXPECT_EQ(Say("TYPE k"), "+string\r\n");
    EXPECT_EQ(TextOf("k").size() == 12'304, size == 20'000);
    Send(Texts({"SET", "copy", TextOf("k"), "EX", "100"}));
    EXPECT_EQ(Say("PFADD copy 1\r\nPFCOUNT copy"), Number(0) + Say("PFCOUNT k"));
    for (const char* const key : {"k", "copy"}) AddNumbers(key, -500, 0);
    EXPECT_EQ(TextOf("copy"), TextOf("k"));
    EXPECT_EQ(Say("TTL copy"), Number(100));
  }
  EXPECT_EQ(Say("RENAME k {k}2\r\nEXISTS k\r\nPFCOUNT {k}2"),
            kOk + Number(0) + Say("PFCOUNT copy"));
}

TEST_F(HyperLogLogTest, MergesWithinASlotAndAcrossSlots) {
  merge.spans_slots = true;
  AddNumbers("{a}1", 0, 600);
  AddNumbers("{a}2", 400, 900);
  for (const Bytes key : {"{a}all", "elsewhere"}) {
    AddNumbers(key, 800, 1000);
    EXPECT_EQ(Say("PFCOUNT {a}1 {a}2 missing{a} " + key), Number(1001));
    EXPECT_EQ(Say("PFMERGE " + key + " {a}1 {a}2"), kOk);
    EXPECT_EQ(Say("PFCOUNT " + key), Number(1001));
  }
  EXPECT_EQ(Say("PFMERGE empty nothing\r\nEXISTS empty"), kOk + Number(1));
}

TEST_F(HyperLogLogTest, RepeatedMergesAcrossSlotsLeaveNoSiblings) {
  merge.spans_slots = true;
  for (int i = 0; i < 150; ++i) {
    AddNumbers("source", 200 * i, 200 * (i + 1));
    ASSERT_EQ(Say("PFMERGE total source"), kOk) << i;
  }
  EXPECT_EQ(TextOf("total"), TextOf("source"));
}

TEST_F(HyperLogLogTest, RefusesWhatIsNoSketch) {
  merge.spans_slots = true;
  Say("SADD set m\r\nSET text words\r\nINCR count\r\nPFADD k a");
  EXPECT_EQ(Say("PFADD set a\r\nPFCOUNT k set\r\nSADD k m"), kWrong + kWrong + kWrong);
  for (const char* const line : {"PFADD text a", "PFCOUNT count", "PFMERGE k text"}) {
    EXPECT_EQ(Say(line), "-WRONGTYPE Key is not a valid HyperLogLog string value.\r\n");
  }
  EXPECT_THAT(Say("INCR k"), testing::StartsWith("-ERR value is not an integer"));
  Say("APPEND k hello");
  EXPECT_THAT(Say("PFCOUNT k"), testing::StartsWith("-INVALIDOBJ"));
}

}  // namespace
}  // namespace meridian::redis
