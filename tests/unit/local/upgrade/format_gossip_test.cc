#include "local/upgrade/format_gossip.h"

#include <gmock/gmock.h>

#include "support/local_node.h"

namespace meridian::local {
namespace {

class FormatGossipTest : public testing::Test, protected Log {
 protected:
  void Write(Severity, std::string line) override { lines_.push_back(std::move(line)); }
  // Returns whether a message that is not about the format reaches the rest of the process.
  bool Admits(std::int64_t ms, std::uint32_t node, Protocol speaks) {
    return !gossip_.Take(At(ms), {NodeOf(node), NodeOf(1), {}, 1, speaks});
  }
  void Notify(std::uint32_t node, Protocol speaks, Format format) {
    gossip_.Take(At(0), {NodeOf(node), NodeOf(1), Pack(FormatNotice{format, true}), 1, speaks});
  }
  std::vector<ProcessId> Receivers() {
    std::vector<ProcessId> receivers;
    for (const Outgoing& one : node_.End().messages) receivers.push_back(one.message.to);
    return receivers;
  }

  LocalNode node_{1};
  std::vector<std::string> lines_;
  FormatGossip gossip_{node_.ring, node_.turn, *this, kNewestProtocol};
};

TEST_F(FormatGossipTest, Release04HoldsTheProcessAndIsSentNothing) {
  EXPECT_TRUE(Admits(0, 2, kNewestProtocol));
  EXPECT_FALSE(Admits(0, 3, 4));
  EXPECT_FALSE(Admits(0, 2, kNewestProtocol));
  gossip_.Tick(At(0));
  gossip_.Send({.round = 7, .from = NodeOf(1), .to = NodeOf(3)});
  EXPECT_EQ(gossip_.TakeAnswers().at(0).known, 4);
  EXPECT_THAT(Receivers(), testing::ElementsAre(NodeOf(2)));
  EXPECT_THAT(lines_, testing::ElementsAre(testing::HasSubstr("r1-3 runs a format older than 5")));
}

TEST_F(FormatGossipTest, Release05IsAskedBeforeItIsHeard) {
  EXPECT_FALSE(Admits(0, 2, kOldestPeerProtocol));
  EXPECT_THAT(Receivers(), testing::ElementsAre(NodeOf(2)));
  Notify(2, kOldestPeerProtocol, kNoFormat);
  EXPECT_TRUE(Admits(0, 2, kOldestPeerProtocol));
  Notify(2, kOldestPeerProtocol, 4);
  EXPECT_TRUE(gossip_.MeetsRetiredFormat());
  Notify(2, kOldestPeerProtocol, kOldestRunningFormat);
  EXPECT_TRUE(Admits(0, 2, kOldestPeerProtocol));
}

TEST_F(FormatGossipTest, ItGivesUpOnlyIfARetiredFormatGoesOnRunning) {
  for (const int ms : {0, 3000, 6000}) Admits(ms, 3, 2);
  EXPECT_FALSE(gossip_.HasGivenUp());
  EXPECT_TRUE(Admits(7000, 3, kNewestProtocol));
  Admits(7000, 2, 2);
  gossip_.Tick(At(12'000));
  EXPECT_FALSE(gossip_.MeetsRetiredFormat()) << "it has stopped";
  for (const int ms : {12'000, 15'000, 18'000, 21'000}) Admits(ms, 2, 2);
  EXPECT_TRUE(gossip_.HasGivenUp());
}

TEST_F(FormatGossipTest, AnOldDiskIsNotToldOf) {
  gossip_.Learn(4);
  gossip_.Tick(At(0));
  const auto greetings = SentOf<FormatNotice>(node_.End());
  ASSERT_EQ(greetings.size(), 2U);
  EXPECT_EQ(greetings[0].message.format, kNoFormat);
}

TEST_F(FormatGossipTest, AFinalizedProcessRefusesRelease02AndSaysSoOnce) {
  Notify(2, kNewestProtocol, kNewestFormat);
  EXPECT_TRUE(Admits(0, 2, kNewestProtocol));
  EXPECT_FALSE(Admits(0, 3, 2));
  EXPECT_FALSE(Admits(20'000, 3, 2));
  EXPECT_THAT(lines_, testing::ElementsAre(testing::HasSubstr("r1-3 runs a release older")));
  EXPECT_FALSE(gossip_.HasGivenUp());
  EXPECT_EQ(gossip_.NextDeadline(), kNever);
}

TEST_F(FormatGossipTest, TheFormatNeverFalls) {
  gossip_.Learn(kOldestRunningFormat);
  Notify(2, kOldestPeerProtocol, kOldestFormat);
  EXPECT_EQ(gossip_.known(), kOldestRunningFormat);
  EXPECT_THAT(Receivers(), testing::ElementsAre(NodeOf(2)));
}

TEST_F(FormatGossipTest, Release05TakesPartUntilFormat6) {
  gossip_.Learn(kOldestRunningFormat);
  EXPECT_TRUE(Admits(0, 2, kOldestPeerProtocol));
  EXPECT_TRUE(Admits(0, 3, kNewestProtocol));
  gossip_.Tick(At(0));
  gossip_.Send({.round = 7, .from = NodeOf(1), .to = NodeOf(2), .known = kOldestRunningFormat});
  EXPECT_EQ(gossip_.TakeAnswers().at(0).newest, kOldestRunningFormat);
  EXPECT_THAT(Receivers(), testing::ElementsAre(NodeOf(3)));
  Notify(3, kNewestProtocol, kNewestFormat);
  EXPECT_FALSE(Admits(0, 2, kOldestPeerProtocol));
}

TEST_F(FormatGossipTest, Release05IsAnsweredInItsOwnTermsAndToldOfAnOldDisk) {
  gossip_.Learn(4);
  const FormatCall question{.round = 7, .from = NodeOf(2), .to = NodeOf(1), .newest = 5};
  gossip_.Take(At(0), {NodeOf(2), NodeOf(1), Pack(question), 1, 5});
  const FormatCall answer = SentOf<FormatCall>(node_.End()).at(0).message;
  EXPECT_EQ(answer.newest, 5);
  EXPECT_EQ(answer.revision, 1U);
  EXPECT_EQ(answer.known, FormatCall::kHasOldDisk);
}

TEST_F(FormatGossipTest, Format6LiftsACeiling) {
  FormatGossip held(node_.ring, node_.turn, *this, kOldestPeerProtocol);
  held.Learn(kOldestRunningFormat);
  EXPECT_EQ(held.newest(), kOldestRunningFormat);
  held.Learn(kNewestFormat);
  EXPECT_EQ(held.speaks(), kNewestProtocol);
}

TEST_F(FormatGossipTest, NoCeilingGoesBelowTheProtocolOfFormat5) {
  EXPECT_EQ(FormatGossip(node_.ring, node_.turn, *this, 1).speaks(), kOldestPeerProtocol);
}

}  // namespace
}  // namespace meridian::local
