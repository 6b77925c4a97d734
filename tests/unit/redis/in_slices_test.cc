#include "redis/jobs/in_slices.h"

#include "unit/redis/home_fixture.h"

namespace meridian::redis {
namespace {

// With a key of 16 KiB, a few thousand words are too many to run in parts.
class InSlicesTest : public HomeFixture {
 protected:
  static constexpr int kItems = 2100;

  InSlicesTest() : HomeFixture({.key_bytes = kLargestKeyBytes}) { Say("SELECT 2"); }

  std::vector<Bytes> WithItems(const Bytes& name, const std::vector<Bytes>& options = {}) const {
    std::vector<Bytes> words{name, key_};
    words.insert(words.end(), options.begin(), options.end());
    for (int i = 0; i < 2 * kItems; ++i) words.push_back(std::to_string(i / 2));
    return words;
  }

  const Bytes key_ = Bytes(kLargestKeyBytes, 'k');
};

TEST_F(InSlicesTest, CountsAreAddedUpAndArraysAreJoined) {
  EXPECT_EQ(SayWords(WithItems("HSET")), Number(kItems));
  const std::vector<Bytes> read = WithItems("HMGET");
  EXPECT_TRUE(SayWords(read) == Texts({read.begin() + 2, read.end()}));
  EXPECT_LT(requests, 50U);
  EXPECT_THAT(SayWords(WithItems("SADD")), testing::StartsWith("-WRONGTYPE"));
}

TEST_F(InSlicesTest, EachSliceHasTheOptionsAndAMistakeAtTheEndWritesNothing) {
  std::vector<Bytes> wrong = WithItems("ZADD");
  wrong.insert(wrong.end(), {"no number", "member"});
  EXPECT_THAT(SayWords(wrong), testing::HasSubstr("not a valid float"));
  EXPECT_EQ(SayWords(WithItems("ZADD", {"NX", "CH"})), Number(kItems));
}

class LargeWritesTest : public RedisFixture {
 protected:
  // Scores are the numbers from 0 on, and so are the names, with five digits.
  void FillRanking(int members) {
    for (int first = 0; first < members; first += 1000) {
      Bytes line = "ZADD z";
      for (int i = first; i < first + 1000; ++i)
        line += ' ' + std::to_string(i) + ' ' + std::to_string(100'000 + i).substr(1);
      Say(line);
    }
  }
};

TEST_F(LargeWritesTest, ARangeIsRemovedInSlicesWhereverItsEndsCountFrom) {
  merge = {.is_strict = true, .refuses_winners = true};
  for (const char* const range :
       {"BYRANK z 2 4997", "BYRANK z -4998 -3", "BYRANK z 2 -3", "BYRANK z -4998 4997",
        "BYSCORE z (1 4997", "BYLEX z [00002 (04998"}) {
    FillRanking(5000);
    EXPECT_EQ(SayWithoutSteps(Bytes("ZREMRANGE") + range), Number(4996)) << range;
    EXPECT_EQ(Say("ZRANGE z 0 -1"), Texts({"00000", "00001", "04998", "04999"})) << range;
  }
  FillRanking(4000);
  EXPECT_EQ(SayWithoutSteps("ZREMRANGEBYRANK z 0 3999"), Number(4000));
  EXPECT_EQ(Say("ZCARD z"), Number(2));
}

TEST_F(LargeWritesTest, AMemberThatLeavesTheRangeBetweenTwoSlicesStays) {
  FillRanking(5000);
  int slices = 0;
  const auto move_member = [&](std::size_t) {
    if (++slices != 2) return;
    const api::Transact step = TransactOf("first", {.commands = {{"zadd", "z", "9999", "04000"}}});
    node.AnswerAll({{{0}, {}, api::ExchangeOf(step, 0)}});
  };
  EXPECT_EQ(SayWithoutSteps("ZREMRANGEBYSCORE z 0 5000", move_member), Number(4999));
  EXPECT_EQ(Say("ZRANGE z 0 -1"), Texts({"04000"}));
}

template <class Node>
void AddVeryManyIds(Node& node, const Bytes& key, const Bytes& element) {
  for (int i = 0; i < 20'100; i += 100) {
    std::vector<Request> increments;
    for (int id = i; id < i + 100; ++id) {
      const api::Increment once{{"first", key, {}, element}, 1, "0." + std::to_string(id), 1, 1};
      increments.push_back({{increments.size()}, {}, api::ExchangeOf(once, 0)});
    }
    node.AnswerAll(increments);
  }
}

TEST_F(LargeWritesTest, AHashWithVeryManyIdsInAFieldIsDeleted) {
  Say("HSET h a 1 z 1");
  AddVeryManyIds(node, "h", api::ElementOfName(types::KindOf(Shape::kHash), "f"));
  EXPECT_EQ(Say("DEL h none"), Number(1));
  EXPECT_EQ(Say("EXISTS h"), Number(0));
}

TEST_F(LargeWritesTest, IncrementsAreDeletedOnlyByOrderedSteps) {
  Say("HSET h a 1 f 5");
  AddVeryManyIds(node, "h", api::ElementOfName(types::KindOf(Shape::kHash), "f"));
  conversation->Receive(node.now(), "HDEL h f none\r\n");
  for (auto requests = conversation->TakeRequests(); !requests.empty();
       requests = conversation->TakeRequests()) {
    for (const Conversation::Request& one : requests)
      EXPECT_NE(api::WriteIn<api::Transact>(std::get<api::KeyCommand>(one.exchange->command)),
                nullptr);
    Answer(requests);
  }
  EXPECT_EQ(conversation->TakeReplies(), Number(1));
  EXPECT_EQ(Say("HGETALL h"), Texts({"a", "1"}));
  EXPECT_THAT(Say(Bytes(kDeleteSlice) + " h a z 9"), testing::StartsWith("-ERR unknown command"));
}

TEST_F(LargeWritesTest, ACounterWithVeryManyIdsIsDeletedButNotOverwritten) {
  AddVeryManyIds(node, "n", api::CounterElement());
  Say("SET other 1");
  EXPECT_THAT(Say("SET n 7"), testing::StartsWith("-ERR an atomic transaction"));
  EXPECT_EQ(Say("GET n"), Text("20100"));
  EXPECT_EQ(Say("DEL n other none"), Number(2));
  EXPECT_EQ(Say("EXISTS n other"), Number(0));
}

class SplitWriteTest : public HomeFixture {
 protected:
  SplitWriteTest() : HomeFixture({.key_bytes = 100, .value_bytes = 2000}) { Say("SELECT 2"); }
};

TEST_F(SplitWriteTest, NoPairIsWrittenIfOneIsOverALimit) {
  EXPECT_THAT(SayWords({"MSET", "a", "1", Bytes(101, 'k'), "2", "c", "3"}),
              testing::StartsWith("-ERR the key has 101 bytes"));
  EXPECT_THAT(SayWords({"MSET", "a", "1", "b", Bytes(2001, 'v'), "c", "3"}),
              testing::StartsWith("-ERR the value has 2001 bytes"));
  EXPECT_EQ(Say("EXISTS a b c"), Number(0));
  EXPECT_EQ(SayWords({"MSET", "a", "1", Bytes(100, 'k'), Bytes(2000, 'v')}), "+OK\r\n");
}

}  // namespace
}  // namespace meridian::redis
