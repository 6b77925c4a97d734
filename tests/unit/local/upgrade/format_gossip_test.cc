#include "local/upgrade/format_gossip.h"

#include <gmock/gmock.h>

#include "support/local_node.h"

namespace meridian::local {
namespace {

class FormatGossipTest : public testing::Test, protected Log {
 protected:
  void Write(Severity, std::string line) override { lines_.push_back(std::move(line)); }
  static Message From(std::uint32_t node, Protocol speaks) {
    return {NodeOf(node), NodeOf(1), {}, 1, speaks};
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

TEST_F(FormatGossipTest, ThePreviousReleaseProvesTheFormatAndIsSentNothingNew) {
  EXPECT_TRUE(gossip_.Admit(At(0), From(2, kNewestProtocol)));
  EXPECT_EQ(gossip_.known(), kNoFormat);
  EXPECT_TRUE(gossip_.Admit(At(0), From(3, 2)));
  EXPECT_EQ(gossip_.known(), kOldestFormat);
  gossip_.Tick(At(0));
  const auto answer = gossip_.Send({.round = 7, .from = NodeOf(1), .to = NodeOf(3)});
  EXPECT_EQ(answer.value_or(FormatCall{}).newest, kOldestFormat);
  EXPECT_THAT(Receivers(), testing::ElementsAre(NodeOf(2)));
}

TEST_F(FormatGossipTest, AFinalizedProcessRefusesThePreviousReleaseAndSaysSoOnce) {
  gossip_.OnNotice(NodeOf(2), {kNewestFormat, false});
  EXPECT_TRUE(gossip_.Admit(At(0), From(2, kNewestProtocol)));
  EXPECT_FALSE(gossip_.Admit(At(0), From(3, 2)));
  EXPECT_FALSE(gossip_.Admit(At(2000), From(3, 2)));
  EXPECT_THAT(lines_, testing::ElementsAre(testing::HasSubstr("r1-3 runs a release older")));
  EXPECT_EQ(gossip_.NextDeadline(), kNever);
}

TEST_F(FormatGossipTest, TheFormatNeverFalls) {
  gossip_.Learn(kNewestFormat);
  gossip_.OnNotice(NodeOf(2), {kOldestFormat, true});
  EXPECT_EQ(gossip_.known(), kNewestFormat);
  EXPECT_THAT(Receivers(), testing::ElementsAre(NodeOf(2)));
}

TEST_F(FormatGossipTest, ACeilingOnTheProtocolEndsWithTheUpgrade) {
  FormatGossip pinned(node_.ring, node_.turn, *this, 1);
  EXPECT_EQ(pinned.speaks(), 1);
  EXPECT_EQ(pinned.known(), kOldestFormat);
  pinned.OnNotice(NodeOf(2), {kNewestFormat, false});
  EXPECT_EQ(pinned.speaks(), kFormatProtocol);
}

}  // namespace
}  // namespace meridian::local
