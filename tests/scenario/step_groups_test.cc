// The steps that a connection has ready travel to each sequencer in one request.

#include <gmock/gmock.h>

#include "base/cluster_slot.h"
#include "support/redis_talk.h"
#include "support/three_replicas.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::Each;

constexpr int kScatteredKeys = 100;
constexpr unsigned kBitsOfGroupTests = 4;

// The last key has the slot of the first.
Bytes ScatteredKey(int number) {
  return number == kScatteredKeys - 1 ? "{key0}again" : "key" + std::to_string(number);
}

std::vector<RedisWords> OnScatteredKeys(const Bytes& name, const RedisWords& rest = {}) {
  std::vector<RedisWords> commands;
  for (int i = 0; i < kScatteredKeys; ++i) {
    RedisWords& words = commands.emplace_back(RedisWords{name, ScatteredKey(i)});
    words.insert(words.end(), rest.begin(), rest.end());
  }
  return commands;
}

RedisWords WithScatteredKeys(const Bytes& name, const RedisWords& after_each = {}) {
  RedisWords words = {name};
  for (int i = 0; i < kScatteredKeys; ++i) {
    words.push_back(ScatteredKey(i));
    words.insert(words.end(), after_each.begin(), after_each.end());
  }
  return words;
}

class StepGroupsTest : public ThreeReplicas {
 protected:
  StepGroupsTest() : ThreeReplicas(3, kBitsOfGroupTests) {
    EXPECT_THAT(talk_.Send(OnScatteredKeys("INCR")), Each("1"));
  }

  // Counts the connection's requests to its node, and that node's to its peers. A question for a
  // peer's clock carries no command.
  std::size_t RequestsOf(const std::vector<RedisWords>& commands) {
    std::size_t forwarded = 0;
    LoseIf([&forwarded](const Message& message) {
      const auto lone = UnpackIf<local::Forward>(message.body);
      const bool has_command = lone && lone->request != api::EncodeCommand(api::GetClock{});
      forwarded += has_command || Is<local::ForwardGroup>(message) ? 1U : 0U;
      return false;
    });
    const std::size_t before = talk_.requests();
    EXPECT_THAT(talk_.Send(commands), Each(testing::Not(testing::StartsWith("ERR"))));
    LoseRows({});
    return talk_.requests() - before + forwarded;
  }

  RedisTalk talk_{s_, c_};
};

TEST_F(StepGroupsTest, AHundredScatteredKeysTakeOneRequestForEachNode) {
  for (const Duration idle : {Duration{}, Duration(seconds(20))}) {
    s_.RunFor(idle);
    EXPECT_EQ(RequestsOf(OnScatteredKeys("SET", {Bytes(2500, 'v')})), 3U);
    EXPECT_EQ(RequestsOf(OnScatteredKeys("SET", {"value"})), 3U);
    EXPECT_EQ(RequestsOf(OnScatteredKeys("GET")), 3U);
    EXPECT_EQ(RequestsOf({WithScatteredKeys("MGET")}), 3U);
    EXPECT_EQ(RequestsOf({WithScatteredKeys("MSET", {"other"})}), 3U);
    EXPECT_EQ(RequestsOf({WithScatteredKeys("EXISTS")}), 3U);
    EXPECT_EQ(RequestsOf({WithScatteredKeys("DEL")}), 3U);
  }
}

TEST_F(StepGroupsTest, TheCommandsOfASlotKeepTheirOrderAmongOthers) {
  const std::size_t before = talk_.requests();
  EXPECT_EQ(talk_.Say("SET a 1, SET b 2, INCR a, GET b, APPEND b x, GET a, GET b"),
            "OK OK 2 2 2 2 2x");
  EXPECT_EQ(talk_.requests() - before, 1U);
}

TEST_F(StepGroupsTest, AGroupThatArrivesTwiceRunsOnce) {
  s_.RepeatEverything(milliseconds(30));
  EXPECT_THAT(talk_.Send(OnScatteredKeys("INCR")), Each("2"));
  s_.RunFor(milliseconds(100));
  EXPECT_THAT(talk_.Send(OnScatteredKeys("GET")), Each("2"));
}

TEST_F(StepGroupsTest, StepsThatADeadSequencerHasRunAreAnsweredFromTheirReceipts) {
  LoseIf([this](const Message& message) {
    return message.from == a_ && Is<local::ForwardedGroup>(message);
  });
  talk_.Begin(OnScatteredKeys("INCR"));
  s_.RunFor(milliseconds(60));
  ASSERT_TRUE(talk_.IsWaiting());
  s_.Crash(a_);
  s_.RunFor(seconds(1));
  EXPECT_FALSE(talk_.IsWaiting());
  EXPECT_THAT(talk_.Await(), Each("2"));
  EXPECT_THAT(talk_.Send(OnScatteredKeys("GET")), Each("2"));
}

TEST_F(StepGroupsTest, StepsForARestartedSequencerAreSentAgain) {
  s_.RunFor(seconds(70));  // A restart within a minute of the last one would wait.
  s_.Crash(a_);
  s_.Restart(a_);
  EXPECT_THAT(talk_.Send(OnScatteredKeys("INCR")), Each("2"));
}

TEST_F(StepGroupsTest, AStuckPartitionFailsOnlyItsOwnStepsAndDelaysNoOtherConnection) {
  const auto partition_of = [](const Bytes& key) {
    return SlotOf(key) >> (kSlotBits - kBitsOfGroupTests);
  };
  LoseIf([&](const Message& message) {
    const auto vote = UnpackIf<local::VoteCall>(message.body);
    return vote && vote->partition.partition.value == partition_of("x");
  });
  // The SETs give up seconds before the INCR, and so their answers must not wait for it.
  std::vector<RedisWords> commands = OnScatteredKeys("SET", {"new"});
  std::erase_if(commands,
                [&](const auto& set) { return partition_of(set[1]) == partition_of("x"); });
  const std::vector<RedisWords> others = commands;
  commands.push_back({"INCR", "x"});
  talk_.Begin(commands);
  const Instant began = s_.now();
  EXPECT_THAT(RedisTalk(s_, c_).Send(others), Each("OK"));
  EXPECT_LT(s_.now() - began, milliseconds(100));
  std::vector<std::string> replies = talk_.Await();
  ASSERT_EQ(replies.size(), commands.size());
  EXPECT_THAT(replies.back(), testing::StartsWith("ERR"));
  replies.pop_back();
  EXPECT_THAT(replies, Each("OK"));
}

}  // namespace
}  // namespace meridian::sim
