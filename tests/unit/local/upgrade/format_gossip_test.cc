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

TEST_F(FormatGossipTest, Release02HoldsTheProcessAndIsSentNothing) {
  EXPECT_TRUE(Admits(0, 2, kNewestProtocol));
  EXPECT_FALSE(Admits(0, 3, 2));
  EXPECT_FALSE(Admits(0, 2, kNewestProtocol));
  gossip_.Tick(At(0));
  gossip_.Send({.round = 7, .from = NodeOf(1), .to = NodeOf(3)});
  EXPECT_EQ(gossip_.TakeAnswers().at(0).known, kOldestFormat);
  EXPECT_THAT(Receivers(), testing::ElementsAre(NodeOf(2)));
  EXPECT_THAT(lines_, testing::ElementsAre(testing::HasSubstr("r1-3 runs format 2")));
}

TEST_F(FormatGossipTest, Release03IsAskedBeforeItIsHeard) {
  EXPECT_FALSE(Admits(0, 2, kFormatProtocol));
  EXPECT_THAT(Receivers(), testing::ElementsAre(NodeOf(2)));
  Notify(2, kFormatProtocol, kNoFormat);
  EXPECT_TRUE(Admits(0, 2, kFormatProtocol));
  Notify(2, kFormatProtocol, kOldestFormat);
  EXPECT_TRUE(gossip_.MeetsFormat2());
  Notify(2, kFormatProtocol, kOldestRunningFormat);
  EXPECT_TRUE(Admits(0, 2, kFormatProtocol));
}

TEST_F(FormatGossipTest, ItGivesUpOnlyIfFormat2GoesOnRunning) {
  for (const int ms : {0, 3000, 6000}) Admits(ms, 3, 2);
  EXPECT_FALSE(gossip_.HasGivenUp());
  EXPECT_TRUE(Admits(7000, 3, kNewestProtocol));
  Admits(7000, 2, 2);
  gossip_.Tick(At(12'000));
  EXPECT_FALSE(gossip_.MeetsFormat2()) << "it has stopped";
  for (const int ms : {12'000, 15'000, 18'000, 21'000}) Admits(ms, 2, 2);
  EXPECT_TRUE(gossip_.HasGivenUp());
}

TEST_F(FormatGossipTest, ADiskOfFormat2IsNotToldOf) {
  gossip_.Learn(kOldestFormat);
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
  Notify(2, kFormatProtocol, kOldestFormat);
  EXPECT_EQ(gossip_.known(), kOldestRunningFormat);
  EXPECT_THAT(Receivers(), testing::ElementsAre(NodeOf(2)));
}

TEST_F(FormatGossipTest, Release03TakesPartUntilFormat4) {
  gossip_.Learn(kOldestRunningFormat);
  EXPECT_TRUE(Admits(0, 2, kFormatProtocol));
  EXPECT_TRUE(Admits(0, 3, kNewestProtocol));
  gossip_.Tick(At(0));
  gossip_.Send({.round = 7, .from = NodeOf(1), .to = NodeOf(2), .known = kOldestRunningFormat});
  EXPECT_EQ(gossip_.TakeAnswers().at(0).newest, kOldestRunningFormat);
  EXPECT_THAT(Receivers(), testing::ElementsAre(NodeOf(3)));
  Notify(3, kNewestProtocol, kNewestFormat);
  EXPECT_FALSE(Admits(0, 2, kFormatProtocol));
}

TEST_F(FormatGossipTest, Release03IsAnsweredInItsOwnTerms) {
  const FormatCall question{.round = 7, .from = NodeOf(2), .to = NodeOf(1)};
  gossip_.Take(At(0), {NodeOf(2), NodeOf(1), Pack(question), 1, kFormatProtocol});
  const FormatCall answer = SentOf<FormatCall>(node_.End()).at(0).message;
  EXPECT_EQ(answer.newest, kOldestRunningFormat);
  EXPECT_EQ(answer.revision, 8U);
}

TEST_F(FormatGossipTest, Release04IsAnsweredInItsOwnTerms) {
  gossip_.Learn(3);
  const FormatCall question{
      .round = 7, .from = NodeOf(2), .to = NodeOf(1), .newest = 4, .known = 3};
  gossip_.Take(At(0), {NodeOf(2), NodeOf(1), Pack(question), 1, 4});
  const FormatCall answer = SentOf<FormatCall>(node_.End()).at(0).message;
  EXPECT_EQ(answer.newest, 4);
  EXPECT_EQ(answer.revision, 2U);
}

TEST_F(FormatGossipTest, Release04TakesPartUntilFormat5) {
  gossip_.Learn(4);
  EXPECT_TRUE(Admits(0, 2, 4));
  EXPECT_FALSE(Admits(0, 3, 3));
  gossip_.Send({.round = 7, .from = NodeOf(1), .to = NodeOf(2), .newest = 5, .known = 4});
  EXPECT_EQ(gossip_.TakeAnswers().at(0).newest, 4);
  Notify(3, 5, 5);
  EXPECT_FALSE(Admits(0, 2, 4));
}

TEST_F(FormatGossipTest, Format4LiftsACeiling) {
  FormatGossip held(node_.ring, node_.turn, *this, kFormatProtocol);
  held.Learn(kOldestRunningFormat);
  EXPECT_EQ(held.newest(), kOldestRunningFormat);
  held.Learn(kNewestFormat);
  EXPECT_EQ(held.speaks(), kNewestProtocol);
}

TEST_F(FormatGossipTest, NoCeilingGoesBelowTheProtocolOfFormat3) {
  EXPECT_EQ(FormatGossip(node_.ring, node_.turn, *this, 1).speaks(), kFormatProtocol);
}

}  // namespace
}  // namespace meridian::local
