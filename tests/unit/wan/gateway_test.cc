#include "wan/gateway.h"

#include "support/gateway_fixture.h"

namespace meridian::wan {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

class GatewayTest : public GatewayFixture {};

TEST_F(GatewayTest, OrdersTheFeedOfEveryNodeTwiceASecond) {
  Tick(At(0s));
  EXPECT_EQ(Sent<local::FeedOrder>(last).size(), 3U);
  EXPECT_EQ(gateway->NextDeadline(), At(500ms).monotonic);
  Report(At(100ms), 2, {{kPartition, Seen(kA, 1, 5)}});
  Tick(At(500ms));
  ASSERT_EQ(Sent<local::FeedOrder>(last).size(), 3U);
  for (const auto& [to, order] : Sent<local::FeedOrder>(last)) {
    EXPECT_EQ(order.since, to == Node(2) ? 1U : 0U);
  }
}

TEST_F(GatewayTest, TellsItsSendersHowMuchItTakesOfEach) {
  FromGateway(At(0s), Gateway(kEu), Heartbeat{});
  Tick(At(1s));
  const std::uint64_t alone = SentTo<Credit>(kEu).at(0).bytes;
  FromGateway(At(1s), Gateway(kAp), Heartbeat{});
  Tick(At(2s));
  EXPECT_EQ(SentTo<Credit>(kEu).at(0).bytes, alone / 2);
  EXPECT_EQ(SentTo<Credit>(kAp).at(0).bytes, alone / 2);
}

TEST_F(GatewayTest, RowsOfTheFeedGoToEveryOtherRegionAtOnce) {
  FromNode(At(1s), Node(1), local::FeedRows{{Row(1)}});
  EXPECT_EQ(SentTo<Batch>(kEu).at(0).rows[0].Decode(), Row(1));
  EXPECT_EQ(SentTo<Batch>(kAp).at(0).rows[0].Decode(), Row(1));
}

TEST_F(GatewayTest, RowsStayWithTheRegionsOfTheirPlacement) {
  FromNode(At(1s), Node(1), local::FeedRows{{Written(Key("home", kUsOnly, {3}), {kA, 1})}});
  EXPECT_TRUE(Sent<Batch>(last).empty());
}

TEST_F(GatewayTest, ABatchIsAcknowledgedWhenItsRowsAreHeldByAQuorum) {
  FromGateway(At(1s), Gateway(kEu), Batch{55, 8, {Row(1, kB)}});
  const auto sent = Sent<local::Replicate>(last);
  ASSERT_EQ(sent.size(), 3U);
  FromNode(At(1s), Node(1), local::ReplicateAck{{sent[0].second.id}});
  EXPECT_TRUE(Sent<BatchAck>(last).empty());
  FromNode(At(1s), Node(2), local::ReplicateAck{{sent[0].second.id}});
  const auto acks = Sent<BatchAck>(last);
  ASSERT_EQ(acks.size(), 1U);
  EXPECT_EQ(acks[0].first, Gateway(kEu));
  EXPECT_EQ(acks[0].second.boot_id, 55U);
  EXPECT_EQ(acks[0].second.numbers, std::vector<std::uint64_t>{8});
}

// Both count from 1. Were they answered as one, the present life would take for held what the
// former one had sent.
TEST_F(GatewayTest, TwoLivesOfAGatewayAreAnsweredApart) {
  FromGateway(At(1s), Gateway(kEu), Batch{55, 8, {Row(1, kB)}});
  const std::uint64_t first = Sent<local::Replicate>(last).at(0).second.id;
  FromGateway(At(1s), Gateway(kEu), Batch{56, 1, {Row(2, kB)}});
  const std::uint64_t second = Sent<local::Replicate>(last).at(0).second.id;
  FromNode(At(1s), Node(1), local::ReplicateAck{{first, second}});
  FromNode(At(1s), Node(2), local::ReplicateAck{{first, second}});
  std::map<std::uint64_t, std::vector<std::uint64_t>> numbers;
  for (const auto& [to, ack] : Sent<BatchAck>(last)) numbers[ack.boot_id] = ack.numbers;
  EXPECT_EQ(numbers, (std::map<std::uint64_t, std::vector<std::uint64_t>>{{55, {8}}, {56, {1}}}));
}

TEST_F(GatewayTest, IsReadyWhenAQuorumOfNodesHasReported) {
  EXPECT_EQ(Ask(At(0s), api::GetReadiness{}).status, api::Status::kUnavailable);
  Report(At(0s), 1, {});
  FromGateway(At(0s), Gateway(kEu), HeldDotsRequest{kEu});
  EXPECT_TRUE(Sent<HeldDots>(last).empty()) << "half a region's word would be wrong";
  Report(At(0s), 2, {});
  EXPECT_EQ(Ask(At(0s), api::GetReadiness{}).status, api::Status::kOk);
  EXPECT_EQ(Ask(At(0s), api::Get{}).status, api::Status::kBadRequest);
  EXPECT_EQ(Ask(At(0s), api::BeginAudit{}).status, api::Status::kBadRequest);
}

TEST_F(GatewayTest, IsNotReadyWhileNodesAreSilentWithoutWhomThereIsNoQuorum) {
  for (std::uint32_t node = 1; node <= 3; ++node) Report(At(0s), node, {});
  Report(At(10s), 1, {});
  const api::ClientAnswer alone = Ask(At(10s), api::GetReadiness{});
  EXPECT_EQ(alone.status, api::Status::kUnavailable);
  EXPECT_NE(alone.message.find("us-east-2, us-east-3"), std::string::npos) << alone.message;
  Report(At(11s), 2, {});
  EXPECT_EQ(Ask(At(11s), api::GetReadiness{}).status, api::Status::kOk);
}

TEST_F(GatewayTest, TellsWhatItsRegionHoldsByQuorum) {
  Report(At(0s), 1, {{kPartition, Seen(kB, 1, 9)}});
  Report(At(0s), 2, {{kPartition, Seen(kB, 1, 4)}});
  FromGateway(At(0s), Gateway(kEu), HeldDotsRequest{kEu});
  const auto held_dots = Sent<HeldDots>(last);
  ASSERT_EQ(held_dots.size(), 1U);
  EXPECT_EQ(held_dots[0].second.origins, std::vector<RegionId>{kEu});
  ASSERT_EQ(held_dots[0].second.partitions.size(), 1U);
  EXPECT_EQ(held_dots[0].second.partitions[0].seen, Seen(kB, 1, 4));
}

// From here: what regions ask of each other every tenth beat.
class ExchangeTest : public GatewayFixture {
 protected:
  // Beats until extents are exchanged; the regions named are heard of all along.
  std::map<RegionId, HeldDots> Exchange(const std::vector<RegionId>& alive) {
    std::map<RegionId, HeldDots> held_dots;
    for (int second = 0; second < 10 && held_dots.empty(); ++second, ++beats) {
      const Moment now = At(std::chrono::seconds(beats));
      for (const RegionId region : alive) FromGateway(now, Gateway(region), beat);
      Tick(now);
      for (auto& [to, held] : Sent<HeldDots>(last)) held_dots[to.region] = held;
    }
    return held_dots;
  }
  static std::set<RegionId> Origins(const HeldDots& held_dots) {
    return {held_dots.origins.begin(), held_dots.origins.end()};
  }

  Heartbeat beat{0, 0, 0, {12345}};
  int beats = 0;
};

TEST_F(ExchangeTest, OneNeighbourIsAskedForThisRegionsOwnRowsToo) {
  AllReport(At(0s), Seen(kA, 1, 5));
  std::set<RegionId> helpers;
  for (int round = 0; round < 2; ++round) {
    int helping = 0;
    for (const auto& [region, held_dots] : Exchange({kEu, kAp})) {
      EXPECT_TRUE(Origins(held_dots).contains(region));
      if (Origins(held_dots) == std::set<RegionId>{region}) continue;
      EXPECT_EQ(Origins(held_dots), (std::set<RegionId>{region, kUs}));
      helpers.insert(region);
      ++helping;
    }
    EXPECT_EQ(helping, 1);
  }
  EXPECT_EQ(helpers, (std::set<RegionId>{kEu, kAp})) << "they take turns";
}

TEST_F(ExchangeTest, ANeighbourIsAskedForADeadOrigin) {
  AllReport(At(0s), Seen(kA, 1, 5));
  const auto held_dots = Exchange({kEu});
  ASSERT_EQ(held_dots.size(), 1U);
  EXPECT_EQ(Origins(held_dots.at(kEu)), (std::set<RegionId>{kEu, kUs, kAp}));
}

TEST_F(ExchangeTest, RegionsThatHaveSeenTheSameStaySilent) {
  AllReport(At(0s), Seen(kA, 1, 5));
  const topology::Ring there(topology, Gateway(kEu));
  ReplicaProgress other(there);
  for (const std::uint32_t node : {1U, 2U}) {
    other.OnReport({node}, {1, 0, 1, {1}, {{kPartition, Seen(kA, 1, 5)}}});
  }
  other.Advance();
  beat.digest = {other.SettledDigest(kUs)};
  EXPECT_TRUE(Exchange({kEu, kAp}).empty());
}

// From here: each_quorum.
class HeldAskTest : public GatewayFixture {
 protected:
  void Ask(Moment now, PlacementId placement = kEverywhere) {
    FromNode(now, Node(2), local::HeldRequest{9, {placement, {0}}, {kA, 1}});
  }
  std::size_t Answers() { return Sent<local::HeldEverywhere>(last).size(); }
};

TEST_F(HeldAskTest, IsAnsweredWhenEveryOtherRegionHoldsTheDot) {
  FromNode(At(1s), Node(1), local::FeedRows{{Row(1)}});
  Ask(At(1s));
  EXPECT_EQ(Answers(), 0U);
  FromGateway(At(2s), Gateway(kEu), BatchAck{boot_id, {1}, {}});
  EXPECT_EQ(Answers(), 0U);
  FromGateway(At(3s), Gateway(kAp), BatchAck{boot_id, {1}, {}});
  const auto answers = Sent<local::HeldEverywhere>(last);
  ASSERT_EQ(answers.size(), 1U);
  EXPECT_EQ(answers[0].first, Node(2));
  EXPECT_EQ(answers[0].second.id, 9U);
}

TEST_F(HeldAskTest, ARepeatedQuestionIsOneQuestion) {
  FromNode(At(1s), Node(1), local::FeedRows{{Row(1)}});
  Ask(At(1s));
  Ask(At(2s));
  FromGateway(At(3s), Gateway(kEu), BatchAck{boot_id, {1}, {}});
  FromGateway(At(3s), Gateway(kAp), BatchAck{boot_id, {1}, {}});
  EXPECT_EQ(Answers(), 1U);
}

TEST_F(HeldAskTest, OnlyRegionsOfThePlacementAreWaitedFor) {
  Ask(At(1s), kUsOnly);
  EXPECT_EQ(Answers(), 1U);
}

TEST_F(GatewayTest, AReadForEachQuorumGoesToTheRegionsNamed) {
  FromNode(At(1s), Node(2), local::ReadElsewhere{9, Row(1).key, {kEu, kAp}, 700});
  const auto asks = Sent<RowRequest>(last);
  ASSERT_EQ(asks.size(), 2U);
  for (const auto& [to, ask] : asks) {
    EXPECT_EQ(ask.node, NodeId{2});
    EXPECT_EQ(ask.id, 9U);
    EXPECT_EQ(ask.key, Row(1).key);
    EXPECT_EQ(ask.timeout_ms, 700U);
  }
}

TEST_F(GatewayTest, PassesARegionsRowOnToTheNodeThatItNames) {
  Restart(At(1s));  // it need not have asked itself
  FromGateway(At(1s), Gateway(kEu), RowAnswer{{2}, 9, Row(1).row});
  const auto rows = Sent<local::RowElsewhere>(last);
  ASSERT_EQ(rows.size(), 1U);
  EXPECT_EQ(rows[0].first, Node(2));
  EXPECT_EQ(rows[0].second.id, 9U);
  EXPECT_EQ(rows[0].second.region, kEu);
  EXPECT_EQ(rows[0].second.row, Row(1).row);
  FromGateway(At(1s), Gateway(kEu), RowAnswer{{77}, 9, Row(1).row});
  EXPECT_TRUE(last.messages.empty()) << "there is no such node";
}

TEST_F(GatewayTest, ReadsARowOfItsRegionForAnother) {
  FromGateway(At(1s), Gateway(kEu), RowRequest{{4}, 9, Row(1).key, 700});
  const auto reads = Sent<local::ReadRow>(last);
  ASSERT_EQ(reads.size(), 3U);
  FromNode(At(1s), reads[0].first, local::RowRead{reads[0].second.id, {}});
  FromNode(At(1s), reads[1].first, local::RowRead{reads[0].second.id, Row(1).row});
  const auto answers = Sent<RowAnswer>(last);
  ASSERT_EQ(answers.size(), 1U);
  EXPECT_EQ(answers[0].first, Gateway(kEu));
  EXPECT_EQ(answers[0].second.node, NodeId{4});
  EXPECT_EQ(answers[0].second.id, 9U);
  EXPECT_EQ(answers[0].second.row, Row(1).row);
}

TEST_F(GatewayTest, DamagedMessagesAreCountedAndToldOf) {
  log.lines.clear();
  gateway->Receive(At(1s), {Gateway(kEu), Gateway(kUs), "\x01"});
  gateway->Receive(At(1s), {Node(1), Gateway(kUs), "\x40"});
  ASSERT_EQ(log.lines.size(), 2U);
  EXPECT_NE(log.lines[0].find("eu-west-gw-1"), std::string::npos);
}

}  // namespace
}  // namespace meridian::wan
