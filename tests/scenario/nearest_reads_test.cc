// Written schedules for reads at the nearest copy of merged data, and at the standbys of a home.

#include <gmock/gmock.h>

#include "support/redis_talk.h"
#include "support/standby_schedule.h"
#include "wan/messages/messages.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

bool IsOfACommand(const Message& message) {
  return ThreeReplicas::Is<local::Forward, local::ForwardGroup, local::BarrierCall, local::VoteCall,
                           local::ReadRow, local::ReadRange>(message);
}

// The fourth node is no replica.
class NearestReadsTest : public ThreeReplicas {
 protected:
  NearestReadsTest() : ThreeReplicas(4) {
    EXPECT_EQ(far_.Say("SET x old, HSET h f 1, SADD s m, ZADD z 1 m"), "OK 1 1 1");
    EXPECT_EQ(near_.Say("MERIDIAN.READS nearest"), "OK");
    s_.RunFor(seconds(1));
  }

  // Until the next call of anything that loses messages, they are counted.
  void CountMessages() {
    messages_ = 0;
    LoseIf([this](const Message& message) {
      messages_ += IsOfACommand(message) ? 1 : 0;
      return false;
    });
  }
  // The replica c_ neither votes on the write, nor gets its rows.
  void LeaveOut() {
    LoseIf([this](const Message& message) {
      return message.to == c_ &&
             Is<local::VoteCall, local::Decided, local::Replicate, local::CatchUpRows>(message);
    });
  }

  RedisTalk far_{s_, a_};
  RedisTalk near_{s_, c_};
  int messages_ = 0;
};

TEST_F(NearestReadsTest, AReplicaAnswersWithoutAMessage) {
  ASSERT_EQ(near_.Say("SET x own"), "OK");
  CountMessages();
  EXPECT_EQ(near_.Say("GET x"), "own");
  EXPECT_EQ(near_.Say("MGET x y, HGETALL h, SCARD s, ZRANGE z 0 -1, EXISTS x h, TTL s"),
            "own nil f 1 1 m 2 -1");
  EXPECT_EQ(messages_, 0);
}

TEST_F(NearestReadsTest, AConnectionReadsInOrderUnlessItChoosesOtherwise) {
  LeaveOut();
  ASSERT_EQ(far_.Say("SET x new"), "OK");
  EXPECT_EQ(RedisTalk(s_, c_).Say("MERIDIAN.READS, GET x"), "default new");
  EXPECT_EQ(near_.Say("MERIDIAN.READS, GET x"), "nearest old");
  EXPECT_EQ(near_.Say("MERIDIAN.READS Ordered, MERIDIAN.READS, GET x"), "OK ordered new");
  EXPECT_EQ(near_.Say("MERIDIAN.READS nearest, RESET, GET x"), "OK RESET new");
  EXPECT_THAT(near_.Say("MERIDIAN.READS one"), testing::StartsWith("ERR MERIDIAN.READS takes"));
}

TEST_F(NearestReadsTest, TransactionsScriptsAndLinearizableNamespacesKeepTheOrder) {
  LeaveOut();
  ASSERT_EQ(far_.Say("SET x new"), "OK");
  RedisTalk linearizable(s_, c_, {.is_linearizable = true});
  EXPECT_EQ(linearizable.Say("MERIDIAN.READS nearest, GET x"), "OK new");
  EXPECT_EQ(near_.Say("WATCH x, MULTI, GET x, EXEC"), "OK OK QUEUED new");
  EXPECT_EQ(near_.Say("MULTI, MGET x y, EXEC"), "OK QUEUED new nil");
  EXPECT_THAT(near_.Send({{"EVAL_RO", "return redis.call('get', KEYS[1])", "1", "x"}}),
              testing::ElementsAre("new"));
}

// Otherwise a transaction could pass its check with a value that was stale when it was read.
TEST_F(NearestReadsTest, WhatIsReadAfterAWatchIsReadInOrder) {
  LeaveOut();
  ASSERT_EQ(far_.Say("SET x new"), "OK");
  ASSERT_EQ(near_.Say("WATCH x"), "OK");
  EXPECT_EQ(near_.Say("GET x"), "new");
  ASSERT_EQ(near_.Say("UNWATCH"), "OK");
  EXPECT_EQ(near_.Say("GET x"), "old");
}

TEST_F(NearestReadsTest, ACopyThatLacksTheConnectionsWriteAnswersOnlyOnceItHasIt) {
  LeaveOut();
  ASSERT_EQ(near_.Say("SET x own"), "OK");
  EXPECT_EQ(near_.Say("GET x"), "own");
  EXPECT_EQ(RedisTalk(s_, c_).Say("MERIDIAN.READS nearest, GET x"), "OK own");
  LoseRows({});
  s_.RunFor(seconds(3));
  CountMessages();
  EXPECT_EQ(near_.Say("GET x"), "own");
  EXPECT_EQ(messages_, 0);
}

TEST_F(NearestReadsTest, AWriteThatFoundItsWorkDoneIsSeenToo) {
  LeaveOut();
  ASSERT_EQ(far_.Say("DEL x"), "1");
  ASSERT_EQ(near_.Say("DEL x"), "0");
  EXPECT_EQ(near_.Say("GET x"), "nil");
}

TEST_F(NearestReadsTest, ANodeWithoutACopyAsksOneReplica) {
  RedisTalk outside(s_, Primary(3));
  ASSERT_EQ(outside.Say("MERIDIAN.READS nearest, SET x own"), "OK OK");
  CountMessages();
  EXPECT_EQ(outside.Say("GET x"), "own");
  EXPECT_EQ(messages_, 1);
  EXPECT_EQ(outside.Say("MGET x y h"), "own nil nil");
  EXPECT_EQ(messages_, 2);
}

TEST_F(NearestReadsTest, AWriteOutsideTheOrderIsReadInOrderOnce) {
  RedisTalk outside(s_, Primary(3));
  ASSERT_EQ(outside.Say("MERIDIAN.READS nearest, GET x"), "OK old");
  // The sequencer answers last, so another replica takes the put.
  LoseIf([this](const Message& message) {
    return message.to == a_ && Is<local::Forward, local::Replicate, local::CatchUpRows>(message);
  });
  ASSERT_EQ(s_.Put(Primary(3), "x", "put", in_last_).status, api::Status::kOk);
  LoseRows({a_});
  EXPECT_EQ(outside.Say("GET x"), "put");
  CountMessages();
  EXPECT_EQ(outside.Say("GET x"), "put");
  EXPECT_EQ(messages_, 1);
}

TEST_F(NearestReadsTest, AReplicaThatIsBeingFilledAnswersNothingItself) {
  s_.RunFor(seconds(70));
  s_.Crash(c_);
  s_.LoseDisk(c_);
  Lose<local::FillRows, local::CatchUpRows>({c_});
  s_.Restart(c_);
  s_.RunFor(seconds(3));
  EXPECT_EQ(RedisTalk(s_, c_).Say("MERIDIAN.READS nearest, GET x"), "OK old");
}

TEST(NearestNamespaceTest, ItsReadLevelIsTheDefaultOfEachConnection) {
  ClusterOptions options = RedisRegions::OptionsOf(1, 3);
  options.topology.namespaces[1].read_level = topology::ReadLevel::kOne;
  Scenario s(options);
  const std::vector<ProcessId> nodes = s.PrimariesOf(1, "x", "last");
  RedisTalk talk(s, nodes[2]);
  ASSERT_EQ(talk.Say("SET x 1"), "OK");
  s.Crash(nodes[0]);
  s.Crash(nodes[1]);
  EXPECT_EQ(talk.Say("GET x"), "1");
  EXPECT_THAT(talk.Say("MERIDIAN.READS ordered, GET x"), testing::Not("OK 1"));
  EXPECT_EQ(talk.Say("MERIDIAN.READS default, GET x"), "OK 1");
}

class StandbyReadsTest : public testing::TestWithParam<topology::Survives> {
 protected:
  StandbyReadsTest() {
    EXPECT_EQ(near_.Say("MERIDIAN.READS nearest, SET k 1, RPUSH q a b"), "OK OK 2");
    h_.s.RunFor(seconds(4));
  }

  RedisTalk Connect(std::uint16_t region) {
    return {h_.s, StandbySchedule::In(region), {.spaces = {"jobs"}}};
  }

  StandbySchedule h_{GetParam()};
  RedisTalk near_ = Connect(2);
};

INSTANTIATE_TEST_SUITE_P(, StandbyReadsTest,
                         testing::Values(topology::Survives::kRegion, topology::Survives::kNode),
                         [](const auto& one) {
                           return one.param == topology::Survives::kNode ? "Node" : "Region";
                         });

TEST_P(StandbyReadsTest, NoReadCrossesTheWanWhetherTheHomeIsIdleOrBusy) {
  h_.Keep<local::HomeRequest>();
  for (int i = 0; i < 100; ++i) {
    if (i == 50) h_.CountFrom(StandbySchedule::In(1));
    EXPECT_EQ(near_.Say("GET k, LRANGE q 0 -1"), "1 a b");
    h_.s.RunFor(milliseconds(i < 50 ? 230 : 23));
  }
  EXPECT_EQ(h_.kept.size(), 0U);
  EXPECT_NE(near_.Say("GET n"), "nil");
  h_.StopCounting();
}

TEST_P(StandbyReadsTest, ListingsAndStreamsThatDoNotBlockAreReadThereToo) {
  ASSERT_EQ(near_.Say("XADD s 1-1 f v"), "1-1");
  h_.Keep<local::HomeRequest>();
  EXPECT_EQ(near_.Say("KEYS q*, DBSIZE, XREAD STREAMS s 0"), "q 3 s 1-1 f v");
  EXPECT_EQ(near_.Say("XREAD STREAMS s 1-1"), "nil");
  EXPECT_EQ(h_.kept.size(), 0U);
}

TEST_P(StandbyReadsTest, TransactionsWatchesAndBlockingReadsGoToTheHome) {
  for (const char* const text :
       {"MULTI, GET k, EXEC", "WATCH k, UNWATCH", "XREAD BLOCK 1 STREAMS s 0"}) {
    h_.Keep<local::HomeRequest>();
    near_.Say(text);
    EXPECT_NE(h_.kept.size(), 0U) << text;
  }
}

TEST_P(StandbyReadsTest, AStandbyThatLacksTheConnectionsWriteForwardsOnlyItsReads) {
  RedisTalk other = Connect(2);
  ASSERT_EQ(other.Say("MERIDIAN.READS nearest"), "OK");
  h_.s.cluster().network().SetRewrite([](const Message& message) {
    const bool is_lost =
        message.to.region == RegionId{2} && ThreeReplicas::Is<wan::RegionHomeLog>(message);
    return is_lost ? wan::Pack(wan::RegionHomeLog{}) : message.body;
  });
  ASSERT_EQ(near_.Say("SET k 2"), "OK");
  EXPECT_EQ(near_.Say("GET k"), "2");
  EXPECT_EQ(other.Say("GET k"), "1");
  h_.s.RunFor(seconds(5));
  EXPECT_EQ(other.Say("GET k"), "2") << "It is too far behind by now.";
}

TEST_P(StandbyReadsTest, AReadRightAfterAWriteWaitsForItsEntry) {
  for (int i = 2; i < 20; ++i) {
    ASSERT_EQ(near_.Say("INCR k"), std::to_string(i));
    h_.Keep<local::HomeRequest>();
    EXPECT_EQ(near_.Say("GET k"), std::to_string(i));
    EXPECT_EQ(h_.kept.size(), 0U);
  }
}

TEST(HomeReadsNearestTest, ItShowsNoEntryThatIsNotCommitted) {
  StandbySchedule h;
  RedisTalk writer(h.s, StandbySchedule::In(1), {.spaces = {"jobs"}});
  RedisTalk reader(h.s, StandbySchedule::In(1), {.spaces = {"jobs"}});
  ASSERT_EQ(reader.Say("MERIDIAN.READS nearest, SET k 1"), "OK OK");
  h.Isolate(1);
  writer.Begin({{"SET", "k", "2"}});
  h.s.RunFor(milliseconds(100));
  reader.Begin({{"GET", "k"}});
  h.s.RunFor(seconds(2));
  EXPECT_TRUE(reader.IsWaiting());
  h.s.Heal();
  EXPECT_THAT(writer.Await(), testing::ElementsAre("OK"));
  EXPECT_THAT(reader.Await(), testing::ElementsAre("2"));
}

}  // namespace
}  // namespace meridian::sim
