// A region that was down loads what it has missed before it serves merged data, and its homes go
// on.

#include <gmock/gmock.h>

#include "support/standby_schedule.h"

namespace meridian::sim {
namespace {

class ReturningTest : public testing::Test {
 protected:
  ReturningTest() { h_.s.RunFor(std::chrono::seconds(2)); }

  std::string Say(const RedisWords& words, ProcessId node = kBack) {
    const auto reply = std::make_shared<Bytes>();
    std::make_shared<RedisConnection>(h_.s.cluster(), node, RedisConnectionOptions{})
        ->Send({words}, [reply](std::size_t, const Bytes& told) { *reply = told; });
    h_.RunUntil([&] { return !reply->empty(); });
    return reply->empty() ? "no reply" : PlainReply(*reply);
  }
  bool IsLoading(ProcessId node = kBack) { return Say({"PING"}, node).starts_with("LOADING "); }
  void AwaitLoaded() {
    for (std::uint32_t node = 1; node <= 3; ++node)
      h_.AwaitThat([&] { return !IsLoading(Scenario::Node(1, node)); });
  }
  // While this is on, region 1 hears what the others hold, but gets none of it.
  void KeepRowsAway(bool is_on) {
    h_.s.cluster().network().SetRewrite([is_on](const Message& message) {
      const bool is_kept = is_on && message.to.region == RegionId{1} &&
                           message.from.region != RegionId{1} && UnpackIf<wan::Batch>(message.body);
      return is_kept ? wan::Pack(wan::RescueNotice{}) : message.body;
    });
  }
  void TakeLockElsewhere(std::uint16_t region = 2) {
    ASSERT_EQ(Say({"SET", "lock", "theirs"}, h_.In(region)), "OK");
    h_.s.RunFor(std::chrono::seconds(1));
  }
  void ReturnWithoutTheLock() {
    h_.Kill(1);
    TakeLockElsewhere();
    KeepRowsAway(true);
    h_.Revive(1);
  }

  static constexpr ProcessId kBack{{1}, Role::kNode, 1};
  StandbySchedule h_{topology::Survives::kUnset};
};

TEST_F(ReturningTest, EveryInterfaceIsRefusedForAsLongAsTheOthersHoldMore) {
  ReturnWithoutTheLock();
  h_.s.RunFor(std::chrono::seconds(40));
  for (const RedisWords& words :
       std::vector<RedisWords>{{"PING"}, {"GET", "lock"}, {"SETNX", "lock", "1"}, {"SCAN", "0"}}) {
    EXPECT_THAT(Say(words), testing::MatchesRegex("LOADING .* lacks [0-9]+ mutations .*"));
  }
  for (const api::ClientAnswer& answer :
       {h_.s.Get(kBack, "lock", {"last"}), h_.s.Get(kBack, "lock", {"last", {}, api::Level::kOne}),
        h_.s.Put(kBack, "milk", "2 litres"), h_.s.Ask(kBack, api::ListKeys{.space = "last"}),
        h_.s.Ask(kBack, api::GetReadiness{})}) {
    EXPECT_THAT(answer.message, testing::HasSubstr("this region is loading"));
  }
  KeepRowsAway(false);
  AwaitLoaded();
  EXPECT_EQ(Say({"GET", "lock"}), "theirs");
}

TEST_F(ReturningTest, AHomeServesMeanwhileAndForceEndsTheWait) {
  ReturnWithoutTheLock();
  h_.s.RunFor(std::chrono::seconds(3));
  EXPECT_EQ(h_.Say(kBack, {"INCR", "n"}), "1");
  EXPECT_EQ(h_.Say(h_.In(2), {"INCR", "n"}), "2");
  EXPECT_THAT(h_.Say(kBack, {"INFO", "persistence"}), testing::HasSubstr("\nloading:0"));
  EXPECT_TRUE(IsLoading());
  for (std::uint32_t node = 1; node <= 3; ++node)
    h_.s.Ask(Scenario::Node(1, node), api::AdmitClients{});
  h_.s.RunFor(std::chrono::milliseconds(100));
  EXPECT_EQ(Say({"GET", "lock"}), "nil");
}

TEST_F(ReturningTest, TheLastNodeOfARegionDoesNotVouchForIt) {
  const ProcessId survivor = Scenario::Node(1, 3);
  h_.s.Crash(kBack);
  h_.s.Crash(Scenario::Node(1, 2));
  KeepRowsAway(true);
  TakeLockElsewhere();
  h_.s.Restart(kBack);
  h_.s.RunFor(std::chrono::seconds(20));
  EXPECT_THAT(Say({"GET", "lock"}, survivor), testing::StartsWith("LOADING "));
  EXPECT_EQ(h_.s.Get(survivor, "lock", {"last"}).status, api::Status::kUnavailable);
  KeepRowsAway(false);
  h_.AwaitThat([&] { return !IsLoading(); });
  h_.s.RunFor(std::chrono::milliseconds(100));
  EXPECT_EQ(Say({"GET", "lock"}, survivor), "theirs");
}

TEST_F(ReturningTest, OneNodeThatRestartsAsksNoOtherRegionAndACutStopsNothing) {
  h_.Isolate(1);
  h_.s.RunFor(std::chrono::seconds(20));
  EXPECT_FALSE(IsLoading());
  h_.Keep<local::LoadingQuestion>();
  h_.s.Crash(kBack);
  h_.s.Restart(kBack);
  AwaitLoaded();
  EXPECT_FALSE(h_.kept.empty());
  for (const Message& message : h_.kept) {
    EXPECT_FALSE(message.to.role == Role::kGateway &&
                 UnpackIf<local::LoadingQuestion>(message.body).value().is_loading);
  }
}

TEST_F(ReturningTest, ALateQuestionOfAnEarlierStartLeavesNoPeerTakenForLoading) {
  const ProcessId peer = Scenario::Node(1, 2);
  const auto restart = [this] {
    h_.s.Crash(kBack);
    h_.s.Restart(kBack);
    AwaitLoaded();
  };
  h_.Keep<local::LoadingQuestion>();
  restart();
  const auto says_loading = [&](const Message& message) {
    return message.to == peer && UnpackIf<local::LoadingQuestion>(message.body).value().is_loading;
  };
  const auto found = std::ranges::find_if(h_.kept, says_loading);
  ASSERT_NE(found, h_.kept.end());
  Message late = std::move(*found);
  restart();
  h_.s.Crash(Scenario::Node(1, 3));
  h_.s.RunFor(std::chrono::seconds(10));
  h_.s.cluster().at(peer).Deliver(std::move(late));
  h_.s.RunFor(std::chrono::milliseconds(50));
  EXPECT_EQ(h_.s.Get(peer, "lock", {"last"}).status, api::Status::kNotFound);
}

TEST_F(ReturningTest, TheWritesOfASilentRegionComeFromAnother) {
  h_.Kill(1);
  TakeLockElsewhere(3);
  h_.Kill(3);
  h_.Revive(1);
  AwaitLoaded();
  EXPECT_EQ(Say({"GET", "lock"}), "theirs");
}

TEST_F(ReturningTest, ItDoesNotWaitForEverForNodesOrGatewaysThatAreDown) {
  h_.Kill(1);
  TakeLockElsewhere(3);
  for (std::uint32_t node = 1; node <= 3; ++node) h_.s.Crash(Scenario::Node(3, node));
  h_.Revive(1);
  AwaitLoaded();
  h_.Kill(1);
  for (std::uint32_t node = 1; node <= 3; ++node) h_.s.Restart(Scenario::Node(1, node));
  EXPECT_TRUE(IsLoading());
  AwaitLoaded();
}

TEST_F(ReturningTest, ItDoesNotWaitForWhatAPausedLinkHoldsBack) {
  topology::Topology next = h_.s.topology();
  ++next.epoch.value;
  next.links.push_back({.one = {1}, .other = {2}, .paused = true});
  ASSERT_EQ(h_.s.Apply(kBack, next).status, api::Status::kOk);
  h_.s.RunFor(std::chrono::seconds(5));
  h_.Kill(1);
  TakeLockElsewhere();
  h_.Revive(1);
  AwaitLoaded();
  EXPECT_EQ(Say({"GET", "lock"}), "nil");
}

TEST_F(ReturningTest, AColdStartOfAllEndsByItselfWithAllWrites) {
  h_.Isolate(2);
  TakeLockElsewhere();
  for (std::uint16_t region = 1; region <= 3; ++region) h_.Kill(region);
  h_.s.Heal();
  const Instant started = h_.s.now();
  for (std::uint16_t region = 1; region <= 3; ++region) h_.Revive(region);
  AwaitLoaded();
  EXPECT_EQ(Say({"GET", "lock"}), "theirs");
  EXPECT_LT(h_.s.now() - started, std::chrono::seconds(10));
}

}  // namespace
}  // namespace meridian::sim
