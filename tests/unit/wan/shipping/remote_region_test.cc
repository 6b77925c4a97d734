#include "wan/shipping/remote_region.h"

#include "support/gateway_fixture.h"

namespace meridian::wan {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

// Through the machine that owns it: what is shipped to eu-west, and what is not.
class RemoteRegionTest : public GatewayFixture {
 protected:
  using GatewayFixture::GatewayFixture;

  // Answers a LogRead with the rows of these sequences.
  void AnswerRead(Moment now, std::uint64_t id, std::uint64_t first, std::uint64_t last_one,
                  Actor actor = kA) {
    local::LogRows rows{id, {}, 0, false};
    for (std::uint64_t sequence = first; sequence <= last_one; ++sequence) {
      rows.rows.Add(Row(sequence, actor));
    }
    FromNode(now, Node(1), rows);
  }
  std::size_t Reads() { return Sent<local::LogRead>(last).size(); }
};

TEST_F(RemoteRegionTest, NothingIsReadFromLogsBeforeTheRegionHasToldWhatItHolds) {
  AllReport(At(0s), Seen(kA, 1, 100));
  Tick(At(0s));
  EXPECT_EQ(Reads(), 0U);
  EXPECT_EQ(SentTo<HeldDotsRequest>(kEu).at(0).origin, kUs);
  Tick(At(1s));
  EXPECT_EQ(SentTo<HeldDotsRequest>(kEu).size(), 1U) << "it asks until it is told";
}

TEST_F(RemoteRegionTest, ARestartGoesOnFromWhatTheRegionHolds) {
  AllReport(At(0s), Seen(kA, 1, 100));
  TellHeld(At(0s), kEu, Seen(kA, 1, 100));
  EXPECT_EQ(Reads(), 0U) << "nothing is missing: nothing is shipped again";
  Restart(At(10s));
  AllReport(At(10s), Seen(kA, 1, 100));
  TellHeld(At(10s), kEu, Seen(kA, 1, 98));
  const auto reads = Sent<local::LogRead>(last);
  ASSERT_EQ(reads.size(), 1U);
  ASSERT_EQ(reads[0].second.wanted.size(), 1U);
  EXPECT_EQ(reads[0].second.wanted[0].seen, Seen(kA, 99, 100));
}

TEST_F(RemoteRegionTest, MissingDotsAreReadFromALogAndShipped) {
  AllReport(At(0s), Seen(kA, 1, 5));
  TellHeld(At(0s), kEu, Seen(kA, 1, 3));
  const std::uint64_t id = Sent<local::LogRead>(last).at(0).second.id;
  AnswerRead(At(1s), id + 1, 4, 5);
  EXPECT_TRUE(Sent<Batch>(last).empty()) << "an answer to another question";
  AnswerRead(At(1s), id, 4, 5);
  const auto batches = SentTo<Batch>(kEu);
  ASSERT_EQ(batches.size(), 1U);
  EXPECT_EQ(batches[0].rows.size(), 2U);
  EXPECT_TRUE(SentTo<Batch>(kAp).empty());
  EXPECT_EQ(Reads(), 0U) << "what is on its way is not missing";
}

TEST_F(RemoteRegionTest, ASilentNodeIsFollowedByAnother) {
  AllReport(At(0s), Seen(kA, 1, 5));
  TellHeld(At(0s), kEu, {});
  const ProcessId first = Sent<local::LogRead>(last).at(0).first;
  EXPECT_LE(gateway->NextDeadline(), At(2s).monotonic);
  Tick(At(2s));
  const auto again = Sent<local::LogRead>(last);
  ASSERT_EQ(again.size(), 1U);
  EXPECT_NE(again[0].first, first);
}

TEST_F(RemoteRegionTest, ADeadNodeIsNotAskedAgainAndAgain) {
  AllReport(At(0s), Seen(kA, 1, 50));
  TellHeld(At(0s), kEu, {});
  const ProcessId dead = Sent<local::LogRead>(last).at(0).first;
  Tick(At(2s));
  std::set<ProcessId> asked;
  for (std::uint64_t sequence = 1; sequence <= 12; ++sequence) {
    const auto reads = Sent<local::LogRead>(last);
    ASSERT_EQ(reads.size(), 1U);
    asked.insert(reads[0].first);
    AnswerRead(At(2s), reads[0].second.id, sequence, sequence);
  }
  EXPECT_EQ(asked.size(), 2U);
  EXPECT_FALSE(asked.contains(dead));
}

// Of partition 0 only a dead node has the rows; those of partition 1 are on the others, too.
TEST_F(RemoteRegionTest, APartitionThatNobodyCanReadDoesNotKeepTheOthersWaiting) {
  const crdt::PartitionKey other{kEverywhere, {1}};
  Report(At(0s), 1, {{kPartition, Seen(kA, 1, 5)}, {other, Seen(kA, 1, 5)}});
  for (std::uint32_t node = 2; node <= 3; ++node) Report(At(0s), node, {{other, Seen(kA, 1, 5)}});
  TellHeld(At(0s), kEu, {});
  std::set<std::uint32_t> asked_for_other;
  for (int second = 0; second <= 60; ++second) {
    for (const auto& [to, read] : Sent<local::LogRead>(last)) {
      for (const auto& wanted : read.wanted) {
        if (wanted.key == other) asked_for_other.insert(to.number);
      }
    }
    Tick(At(std::chrono::seconds(second)));
  }
  EXPECT_GE(asked_for_other.size(), 2U);
}

TEST_F(RemoteRegionTest, WhatDoesNotFitIsNotReadWithoutEnd) {
  AllReport(At(0s), Seen(kA, 1, 5));
  TellHeld(At(0s), kEu, Seen(kA, 2, 5));
  const std::uint64_t id = Sent<local::LogRead>(last).at(0).second.id;
  const auto large = [&](std::uint64_t sequence, std::size_t bytes) {
    return Written(KeyIn(ring, 0, static_cast<int>(sequence)), {kA, sequence}, Bytes(bytes, 'v'));
  };
  // Two fill the window, the third waits.
  FromNode(At(0s), Node(1),
           local::FeedRows{{large(6, 2'500'000), large(7, 2'500'000), large(8, 2'500'000)}});
  FromNode(At(0s), Node(1), local::LogRows{id, {large(1, 6'000'000)}, 0, false});
  EXPECT_EQ(Reads(), 0U);
}

TEST_F(RemoteRegionTest, OrphansAreNotAskedForWithoutEnd) {
  AllReport(At(0s), Seen(kA, 1, 5));
  TellHeld(At(0s), kEu, {});
  const std::uint64_t id = Sent<local::LogRead>(last).at(0).second.id;
  FromNode(At(100ms), Node(1), local::LogRows{id, {}, 5, false});
  EXPECT_EQ(Reads(), 0U);
  EXPECT_EQ(StatusPage(At(100ms))["dangling_log_rows"], 5);
}

TEST_F(RemoteRegionTest, OnlyOwnMutationsAreShippedUnlessAsked) {
  AllReport(At(0s), Seen(kB, 1, 5));
  TellHeld(At(0s), kAp, {}, {kUs});
  EXPECT_EQ(Reads(), 0U) << "eu-west ships them itself";
  TellHeld(At(1s), kAp, Seen(kB, 1, 2), {kUs, kEu});
  const auto reads = Sent<local::LogRead>(last);
  ASSERT_EQ(reads.size(), 1U);
  EXPECT_EQ(reads[0].second.wanted.at(0).seen, Seen(kB, 3, 5));
}

TEST_F(RemoteRegionTest, ARegionThatLostItsOwnRowsGetsThemBack) {
  AllReport(At(0s), Seen(kB, 1, 5));
  TellHeld(At(0s), kEu, Seen(kB, 1, 4), {kUs, kEu});
  const auto reads = Sent<local::LogRead>(last);
  ASSERT_EQ(reads.size(), 1U);
  EXPECT_EQ(reads[0].second.wanted.at(0).seen, Seen(kB, 5, 5));
  AnswerRead(At(1s), reads[0].second.id, 5, 5, kB);
  EXPECT_EQ(SentTo<Batch>(kEu).at(0).rows[0].Decode(), Row(5, kB));
}

TEST_F(RemoteRegionTest, WhatTheRegionNoLongerHoldsIsShippedAgain) {
  AllReport(At(0s), Seen(kA, 1, 5));
  TellHeld(At(0s), kEu, Seen(kA, 1, 5));
  TellHeld(At(1s), kEu, Seen(kA, 1, 2));
  EXPECT_EQ(Sent<local::LogRead>(last).at(0).second.wanted.at(0).seen, Seen(kA, 3, 5));
}

TEST_F(RemoteRegionTest, ASilentBatchIsSentAgainAndALateAckEndsIt) {
  FromNode(At(1s), Node(1), local::FeedRows{{Row(1)}});
  const Batch first = SentTo<Batch>(kEu).at(0);
  FromGateway(At(1100ms), Gateway(kAp), BatchAck{boot_id, {1}, {}});
  Tick(At(2500ms));
  const auto again = SentTo<Batch>(kEu);
  ASSERT_EQ(again.size(), 1U);
  EXPECT_EQ(again[0].number, first.number);
  EXPECT_TRUE(SentTo<Batch>(kAp).empty());
  FromGateway(At(2600ms), Gateway(kEu), BatchAck{boot_id, {1}, {}});
  Tick(At(5s));
  EXPECT_TRUE(SentTo<Batch>(kEu).empty());
}

TEST_F(RemoteRegionTest, BeatsSayHowFarBehindTheRegionIs) {
  AllReport(At(0s), Seen(kA, 1, 5));
  TellHeld(At(0s), kEu, Seen(kA, 1, 5));
  Tick(At(1s));
  EXPECT_EQ(SentTo<Heartbeat>(kEu).at(0).oldest_ms, 0U) << "it holds everything";
  EXPECT_EQ(SentTo<Heartbeat>(kEu).at(0).mutations, 0U);
  EXPECT_NE(SentTo<Heartbeat>(kAp).at(0).oldest_ms, 0U) << "nothing is known of it";
  EXPECT_EQ(SentTo<Heartbeat>(kAp).at(0).mutations, 5U);

  crdt::RowUpdate late = Row(6);
  late.row.versions[0].stamp = crdt::Stamp::Of(At(500ms).wall);
  FromNode(At(2s), Node(1), local::FeedRows{{late}});
  Tick(At(2s));
  const Heartbeat behind = SentTo<Heartbeat>(kEu).at(0);
  EXPECT_EQ(behind.oldest_ms,
            static_cast<std::uint64_t>(Milliseconds(At(500ms).wall.time_since_epoch())));
  EXPECT_GT(behind.bytes, 0U);
}

TEST_F(RemoteRegionTest, ABeatSaysWhetherItsSenderKnowsWhatTheRegionHolds) {
  Tick(At(0s));
  EXPECT_EQ(SentTo<Heartbeat>(kEu).at(0).shares, 0U);
  AllReport(At(0s), Seen(kA, 1, 5));
  TellHeld(At(0s), kEu, Seen(kA, 1, 5));
  Tick(At(1s));
  EXPECT_EQ(SentTo<Heartbeat>(kEu).at(0).shares, 1U);
  EXPECT_EQ(SentTo<Heartbeat>(kAp).at(0).shares, 0U);
}

TEST_F(RemoteRegionTest, ARegionThatReturnsIsAskedWhatItStillHolds) {
  AllReport(At(0s), Seen(kA, 1, 5));
  TellHeld(At(0s), kEu, Seen(kA, 1, 5));
  FromGateway(At(20s), Gateway(kEu), Heartbeat{});
  EXPECT_EQ(SentTo<HeldDotsRequest>(kEu).size(), 1U);
  Tick(At(21s));
  EXPECT_EQ(SentTo<Heartbeat>(kEu).at(0).shares, 0U) << "it may have lost them";
  TellHeld(At(21s), kEu, Seen(kA, 1, 2));
  Tick(At(22s));
  EXPECT_EQ(SentTo<Heartbeat>(kEu).at(0).mutations, 3U);
}

// What is pushed is reported up to a second later, and the other way round.
TEST_F(RemoteRegionTest, AgeMutationsAndBytesAreOfTheSameMutations) {
  AllReport(At(0s), Seen(kA, 1, 5));
  TellHeld(At(0s), kEu, Seen(kA, 1, 5));
  FromNode(At(1s), Node(1), local::FeedRows{{Row(6)}});
  Tick(At(1s));
  const Heartbeat pushed = SentTo<Heartbeat>(kEu).at(0);
  EXPECT_EQ(pushed.mutations, 1U);
  EXPECT_NE(pushed.oldest_ms, 0U);
  EXPECT_NE(pushed.bytes, 0U);
  FromGateway(At(1100ms), Gateway(kEu), BatchAck{boot_id, {1}, {}});
  AllReport(At(2s), Seen(kA, 1, 7));
  Tick(At(2s));
  const Heartbeat reported = SentTo<Heartbeat>(kEu).at(0);
  EXPECT_EQ(reported.mutations, 1U);
  EXPECT_NE(reported.oldest_ms, 0U);
  EXPECT_NE(reported.bytes, 0U);
}

// The only node that had them lost its disk.
TEST_F(RemoteRegionTest, MutationsThatAreGoneAreNotBehindForEver) {
  AllReport(At(0s), Seen(kA, 1, 5));
  TellHeld(At(0s), kEu, Seen(kA, 1, 4));
  Tick(At(1s));
  EXPECT_NE(SentTo<Heartbeat>(kEu).at(0).oldest_ms, 0U);
  AllReport(At(2s), Seen(kA, 1, 4));
  for (int second = 2; second <= 8; ++second) Tick(At(std::chrono::seconds(second)));
  EXPECT_EQ(SentTo<Heartbeat>(kEu).at(0).oldest_ms, 0U);
}

TEST_F(RemoteRegionTest, WhatIsReadForARegionThatIsFilledForTheFirstTimeComesLast) {
  ReplicaProgress view(ring);
  for (std::uint32_t node = 1; node <= 3; ++node) {
    view.OnReport({node}, {1, 0, 1, {1}, {{kPartition, Seen(kA, 1, 2)}}});
  }
  MemoryDisk disk;
  Turn turn(Gateway(kUs), disk);
  RemoteRegion region(ring, kEu, view, turn, 1, {.window_bytes = 0});  // all waits here
  region.OnHeard(At(0s), Gateway(kEu));
  for (const bool bootstraps : {true, false}) {
    region.SetBootstraps(At(0s), bootstraps);
    region.OnFillNotice(At(0s), {kUs});  // it is this region that fills it
    region.OnHeldDots({{kUs}, {{kPartition, Seen(kA, bootstraps ? 2 : 1, bootstraps ? 2 : 1)}}});
    region.Pump(At(0s));
    const std::uint64_t id = Sent<local::LogRead>(turn.Take()).at(0).second.id;
    region.OnLogRows({id, {Row(bootstraps ? 1 : 2)}, 0, false});
  }
  EXPECT_GT(region.outbox().waiting_bytes(Priority::kBootstrap), 0U);
  EXPECT_GT(region.outbox().waiting_bytes(Priority::kCatchUp), 0U);
}

// us-east and the others have two gateways each.
class TwoGatewaysTest : public RemoteRegionTest {
 protected:
  TwoGatewaysTest() : RemoteRegionTest(2) {}

  void Share(Moment now, std::vector<std::uint32_t> gateways) {
    for (std::uint32_t node = 1; node <= 3; ++node) {
      Report(now, node, {{kPartition, Seen(kA, 1, 5)}, {{kEverywhere, {1}}, Seen(kA, 1, 5)}},
             gateways);
    }
  }
};

TEST_F(TwoGatewaysTest, EachReadsForItsShareAndAsksAnewWhenItGrows) {
  Share(At(0s), {1, 2});
  Tick(At(0s));
  TellHeld(At(0s), kEu, {});
  const auto reads = Sent<local::LogRead>(last);
  ASSERT_EQ(reads.size(), 1U);
  ASSERT_EQ(reads[0].second.wanted.size(), 1U) << "partition 1 is the other's";
  EXPECT_EQ(reads[0].second.wanted[0].key, kPartition);
  Tick(At(1s));
  EXPECT_TRUE(SentTo<HeldDotsRequest>(kEu).empty());

  Share(At(2s), {1});
  Tick(At(2s));
  EXPECT_EQ(SentTo<HeldDotsRequest>(kEu).size(), 1U) << "the other has shipped since";
  TellHeld(At(5s), kEu, Seen(kA, 1, 5));
  EXPECT_EQ(Sent<local::LogRead>(last).at(0).second.wanted.at(0).key.partition, PartitionId{1});
}

TEST_F(TwoGatewaysTest, TheOthersShareIsNotCountedAsBehind) {
  Share(At(0s), {1, 2});
  Tick(At(0s));
  TellHeld(At(0s), kEu, Seen(kA, 1, 5));
  Tick(At(1s));
  EXPECT_EQ(SentTo<Heartbeat>(kEu).at(0).mutations, 0U);
  EXPECT_EQ(SentTo<Heartbeat>(kEu).at(0).oldest_ms, 0U);
  EXPECT_EQ(SentTo<Heartbeat>(kEu).size(), 2U) << "to both gateways there";
  EXPECT_EQ(SentTo<Heartbeat>(kEu).at(0).share, 0U);
  EXPECT_EQ(SentTo<Heartbeat>(kEu).at(0).shares, 2U);
}

TEST_F(TwoGatewaysTest, WhoAsksIsAnswered) {
  Share(At(0s), {1, 2});
  for (int i = 0; i < 3; ++i) {
    FromGateway(At(1s), Gateway(kEu, 1), Heartbeat{});
    FromGateway(At(1s), Gateway(kEu, 2), HeldDotsRequest{kEu});
    const auto held_dots = Sent<HeldDots>(last);
    ASSERT_EQ(held_dots.size(), 1U);
    EXPECT_EQ(held_dots[0].first, Gateway(kEu, 2));
  }
}

TEST_F(TwoGatewaysTest, AnExchangeReachesAllForEachHasItsShare) {
  Share(At(0s), {1, 2});
  std::map<RegionId, std::set<std::uint32_t>> reached;
  for (int second = 0; second < 10; ++second) {
    const Moment now = At(std::chrono::seconds(second));
    for (const RegionId region : {kEu, kAp}) {
      FromGateway(now, Gateway(region), Heartbeat{0, 0, 0, {5}});
    }
    Tick(now);
    for (const auto& [to, held_dots] : Sent<HeldDots>(last)) reached[to.region].insert(to.number);
  }
  EXPECT_EQ(reached[kEu], (std::set<std::uint32_t>{1, 2}));
  EXPECT_EQ(reached[kAp], (std::set<std::uint32_t>{1, 2}));
}

TEST_F(TwoGatewaysTest, OneOfARegionsGatewaysExchangesForAll) {
  Share(At(0s), {0, 1});  // another comes first
  for (int second = 0; second < 20; ++second) {
    const Moment now = At(std::chrono::seconds(second));
    FromGateway(now, Gateway(kEu), Heartbeat{0, 0, 0, {5}});
    Tick(now);
    EXPECT_TRUE(Sent<HeldDots>(last).empty());
  }
}

// What the links take is said by the test.
class LinksTest : public TwoGatewaysTest {
 protected:
  struct Links : LinkGauge {
    std::optional<std::size_t> RoomTo(ProcessId peer) const override {
      const auto at = room.find(peer);
      return at == room.end() ? std::nullopt : std::optional(at->second);
    }
    std::map<ProcessId, std::size_t> room;
  };

  LinksTest() {
    gateway->UseLinks(links);
    for (const std::uint32_t number : {1U, 2U}) links.room[Gateway(kEu, number)] = 100'000;
  }
  void Feed(Moment now, std::uint64_t sequence) {
    FromNode(now, Node(1), local::FeedRows{{Row(sequence)}});
  }
  // Where the rows of the last turn went; number 0: nowhere.
  std::uint32_t Way() {
    const auto batches = Sent<Batch>(last);
    return batches.empty() ? 0 : batches[0].first.number;
  }
  Links links;
};

TEST_F(LinksTest, RowsKeepToOneGatewayAndMoveOnWhenItsConnectionIsLost) {
  Feed(At(1s), 1);
  const std::uint32_t way = Way();
  ASSERT_NE(way, 0U);
  Feed(At(2s), 2);
  EXPECT_EQ(Way(), way);
  links.room.erase(Gateway(kEu, way));
  Feed(At(2100ms), 3);
  EXPECT_EQ(Way(), 3 - way);
  std::size_t rows = 0;
  for (const Batch& batch : SentTo<Batch>(kEu)) rows += batch.rows.size();
  EXPECT_EQ(rows, 3U) << "what had not been acknowledged went along";
}

TEST_F(LinksTest, WithoutRoomRowsWaitAndEverythingElseDoesNot) {
  for (auto& [peer, room] : links.room) room = 0;
  Tick(At(1s));
  Feed(At(1s), 1);
  EXPECT_EQ(Way(), 0U);
  EXPECT_EQ(gateway->NextDeadline(), At(1005ms).monotonic);
  Tick(At(2s));
  EXPECT_FALSE(SentTo<Heartbeat>(kEu).empty());
  EXPECT_EQ(Way(), 0U);
  for (auto& [peer, room] : links.room) room = 1;
  Tick(At(2005ms));
  EXPECT_NE(Way(), 0U);
}

TEST_F(LinksTest, WithoutAConnectionNothingIsTriedAgainAndAgain) {
  links.room.clear();
  Tick(At(1s));
  Feed(At(1s), 1);
  EXPECT_EQ(Way(), 0U);
  EXPECT_GE(gateway->NextDeadline(), At(1500ms).monotonic);
}

}  // namespace
}  // namespace meridian::wan
