#include "node/broadcasts.h"

#include <gmock/gmock.h>

#include "api/notices.h"
#include "support/local_node.h"

namespace meridian::node {
namespace {

using testing::ElementsAre;

topology::Topology WithRedis() {
  topology::Topology topology = local::SmallTopology();
  for (topology::Node& node : topology.regions[0].nodes) node.redis = {"127.0.0.1", 7131};
  return topology;
}

class BroadcastsTest : public testing::Test {
 protected:
  BroadcastsTest() { broadcasts_.Start(node_.replica.actor()); }

  // What the client of tag 1 was answered; nothing: not yet.
  std::optional<std::vector<Bytes>> Answered(const Output& output) {
    if (output.replies.empty()) return std::nullopt;
    EXPECT_EQ(output.replies[0].tag, RequestTag{1});
    return api::DecodeAnswer(output.replies[0].body)->values;
  }

  local::LocalNode node_{1, {}, WithRedis()};
  HeardWrites heard_;
  Broadcasts broadcasts_{node_.replica, node_.liveness, heard_};
};

TEST_F(BroadcastsTest, AllNodesAreToldAndWhatEachAnswersComesBack) {
  broadcasts_.Begin(local::At(0), {1}, {"news"});
  const Output output = node_.End();
  const auto sent = local::SentOf<local::Notify>(output);
  ASSERT_EQ(sent.size(), 2U);
  EXPECT_EQ(sent[0].message.body, "news");
  ASSERT_EQ(output.notices.size(), 1U);
  EXPECT_EQ(output.notices[0].body, "news");
  broadcasts_.OnAnswer({output.notices[0].id, "one"});
  broadcasts_.OnNotified(local::NodeOf(2), {sent[0].message.id, "two"});
  broadcasts_.OnNotified(local::NodeOf(2), {sent[0].message.id, "two again"});
  EXPECT_EQ(Answered(node_.End()), std::nullopt);
  broadcasts_.OnNotified(local::NodeOf(3), {sent[0].message.id, "three"});
  EXPECT_THAT(*Answered(node_.End()), ElementsAre("one", "two", "three"));
}

TEST_F(BroadcastsTest, ASilentNodeIsNotWaitedForLong) {
  broadcasts_.Begin(local::At(0), {1}, {"news"});
  const Output output = node_.End();
  broadcasts_.OnAnswer({output.notices.at(0).id, "one"});
  broadcasts_.Tick(local::At(999));
  EXPECT_EQ(Answered(node_.End()), std::nullopt);
  broadcasts_.Tick(local::At(1100));
  EXPECT_THAT(*Answered(node_.End()), ElementsAre("one"));
  broadcasts_.OnNotified(local::NodeOf(2),
                         {local::SentOf<local::Notify>(output)[0].message.id, "late"});
  EXPECT_EQ(Answered(node_.End()), std::nullopt);
}

TEST_F(BroadcastsTest, WhoIsDownIsNotAsked) {
  node_.liveness.Set({2}, local::PeerState::kDown);
  node_.liveness.Set({3}, local::PeerState::kSuspect);
  broadcasts_.Begin(local::At(0), {1}, {"news"});
  const Output output = node_.End();
  EXPECT_EQ(local::SentOf<local::Notify>(output).size(), 1U);
  broadcasts_.OnAnswer({output.notices.at(0).id, "one"});
  EXPECT_THAT(*Answered(node_.End()), ElementsAre("one")) << "nor is a suspect waited for";
}

TEST_F(BroadcastsTest, AnotherNodesMessageIsAnsweredToIt) {
  broadcasts_.OnNotify(local::At(0), local::NodeOf(3), {77, "news"});
  const Output told = node_.End();
  ASSERT_EQ(told.notices.size(), 1U);
  broadcasts_.OnAnswer({told.notices[0].id, "mine"});
  broadcasts_.OnAnswer({told.notices[0].id, "mine again"});
  const auto sent = local::SentOf<local::Notified>(node_.End());
  ASSERT_EQ(sent.size(), 1U);
  EXPECT_EQ(sent[0].to, local::NodeOf(3));
  EXPECT_EQ(sent[0].message.id, 77U);
  EXPECT_EQ(sent[0].message.body, "mine");
}

TEST_F(BroadcastsTest, TooManyAtOnceAreRefused) {
  for (std::size_t i = 0; i <= Broadcasts::kWaitingMax; ++i) {
    broadcasts_.Begin(local::At(0), {1}, {"news"});
  }
  const Output output = node_.End();
  ASSERT_EQ(output.replies.size(), 1U);
  EXPECT_EQ(api::StatusIn(output.replies[0].body), api::Status::kOverloaded);
}

TEST_F(BroadcastsTest, WithoutAnybodyToTellItIsDoneAtOnce) {
  local::LocalNode alone(1);  // of a region that serves no clients of Redis
  Broadcasts broadcasts(alone.replica, alone.liveness, heard_);
  broadcasts.Start(alone.replica.actor());
  broadcasts.Begin(local::At(0), {1}, {"news"});
  EXPECT_TRUE(Answered(alone.End())->empty());
}

std::vector<Bytes> NoticeBodiesIn(const Output& output) {
  std::vector<Bytes> bodies;
  bodies.reserve(output.notices.size());
  for (const Notice& notice : output.notices) bodies.push_back(notice.body);
  return bodies;
}

TEST_F(BroadcastsTest, AServerThatLagsTooFarIsToldOfTheLoss) {
  for (int i = 0; i < 70'000; ++i)
    broadcasts_.OnNotify(local::At(0), local::NodeOf(2), {0, "event"});
  const std::vector<Bytes> told = NoticeBodiesIn(node_.End());
  EXPECT_GT(told.size(), 65'536U);
  EXPECT_EQ(std::ranges::find(told, api::kLostNotice), told.end() - 1);
  broadcasts_.Tick(local::At(1100));
  broadcasts_.OnNotify(local::At(1100), local::NodeOf(2), {0, "later"});
  EXPECT_THAT(NoticeBodiesIn(node_.End()), ElementsAre(api::kLostNotice, "later"));
}

TEST_F(BroadcastsTest, APeerNoticesThatItHasMissedTheLastMessage) {
  local::LocalNode other(2, {}, WithRedis());
  Broadcasts peer(other.replica, other.liveness, heard_);
  topology::View view = topology::FirstView(WithRedis(), {}, kNewestFormat);
  ++view.number;
  node_.ring.Adopt(view);
  other.ring.Adopt(view);
  const auto heard_at = [&](std::int64_t ms) {
    broadcasts_.Tick(local::At(ms));
    const Output output = node_.End();
    for (const auto& sent : local::SentOf<local::Notify>(output)) {
      if (sent.to == local::NodeOf(2)) peer.OnNotify(local::At(ms), local::NodeOf(1), sent.message);
    }
    for (const auto& sent : local::SentOf<local::Publication>(output)) {
      if (sent.to == local::NodeOf(2)) peer.OnPublication(local::At(ms), sent.message);
    }
    return NoticeBodiesIn(other.End());
  };
  broadcasts_.Begin(local::At(0), {1}, {"news"});
  broadcasts_.Announce(local::At(0), local::kHome, "event");
  EXPECT_THAT(heard_at(1000), ElementsAre("news", testing::StartsWith("event")));
  node_.liveness.Set({2}, local::PeerState::kDown);
  broadcasts_.Announce(local::At(1000), local::kHome, "unheard");
  EXPECT_THAT(heard_at(2000), ElementsAre());
  node_.liveness.Set({2}, local::PeerState::kAlive);
  EXPECT_THAT(heard_at(3000), ElementsAre(api::kLostNotice));
  EXPECT_THAT(heard_at(4000), ElementsAre());
}

}  // namespace
}  // namespace meridian::node
