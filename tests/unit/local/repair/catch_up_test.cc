#include "local/repair/catch_up.h"

#include <gtest/gtest.h>
#include <set>

#include "support/local_node.h"

namespace meridian::local {
namespace {

CatchUpOptions SmallSlices() {
  CatchUpOptions options;
  options.bytes_per_answer = 1000;
  return options;
}

// A node that catches up.
struct Peer {
  explicit Peer(std::uint32_t number, MemoryDisk disk = {}, std::uint32_t nodes = 3)
      : node(number, std::move(disk), nodes),
        catch_up(node.ring, node.turn, node.replica, SmallSlices()) {
    catch_up.Start(At(0));
  }
  void Apply(const crdt::RowKey& key, crdt::Dot dot, const Bytes& value = "v") {
    ASSERT_TRUE(node.replica.Apply({key, Written({}, dot, value), {}}));
  }
  Output TickAt(std::int64_t seconds) {
    catch_up.Tick(At(seconds * 1000));
    return node.End();
  }
  // As if everything it wrote were long known: two beats.
  void Settle(std::int64_t from_second) {
    TickAt(from_second);
    TickAt(from_second + 1);
    node.Sync();
  }

  LocalNode node;
  CatchUp catch_up;
};

class CatchUpTest : public testing::Test {
 protected:
  // What b sends when it gets a's probe of this second.
  Output Probed(std::int64_t seconds) {
    for (const auto& probe : SentOf<SeenProbe>(a_.TickAt(seconds))) {
      if (probe.to == b_.node.ring.self())
        b_.catch_up.OnProbe(At(seconds * 1000), {1}, probe.message);
    }
    return b_.node.End();
  }
  // Carries b's ask to a and a's answer to b, and so on; how often b asked.
  int Converse(Output output) {
    int asks = 0;
    for (;;) {
      const auto ask = SentOf<AbridgedCatchUpRequest>(output);
      if (ask.empty()) return asks;
      EXPECT_EQ(ask.size(), 1U);
      EXPECT_LT(++asks, 100);
      a_.catch_up.OnAsk(At(0), {2}, ask[0].message);
      const auto rows = SentOf<CatchUpRows>(a_.node.End());
      EXPECT_EQ(rows.size(), 1U);
      b_.catch_up.OnRows(At(0), {1}, rows[0].message);
      output = b_.node.End();
    }
  }

  Peer a_{1};
  Peer b_{2};
};

TEST(CatchUpOfManyTest, PeersInSyncAreProbedInTurnAndAllOthersEverySecond) {
  constexpr std::uint32_t kNodes = 7;
  Peer one(1, {}, kNodes);
  const auto probed_at = [&](std::int64_t second) {
    const auto numbers = NumbersOf(SentOf<SeenProbe>(one.TickAt(second)));
    one.node.Sync();
    return std::set<std::uint32_t>(numbers.begin(), numbers.end());
  };
  const std::set<std::uint32_t> peers = probed_at(0);
  ASSERT_GT(peers.size(), 3U);
  std::map<std::uint32_t, SeenProbe> probes;
  for (const std::uint32_t number : peers) {
    for (const auto& probe : SentOf<SeenProbe>(Peer(number, {}, kNodes).TickAt(0))) {
      if (probe.to == one.node.ring.self()) probes[number] = probe.message;
    }
    one.catch_up.OnProbe(At(0), {number}, probes.at(number));
  }
  std::set<std::uint32_t> in_turn;
  for (std::int64_t second = 1; second <= 3; ++second) {
    std::set<std::uint32_t> probed = probed_at(second);
    EXPECT_EQ(probed.size(), 2U);
    in_turn.merge(probed);
  }
  EXPECT_EQ(in_turn, peers);

  const std::uint32_t restarted = *peers.begin();
  ++probes.at(restarted).digests.at(0).value;
  one.catch_up.OnProbe(At(3000), {restarted}, probes.at(restarted));
  for (std::int64_t second = 4; second <= 8; ++second) {
    EXPECT_TRUE(probed_at(second).contains(restarted));
  }
}

TEST_F(CatchUpTest, EveryPeerIsProbedEverySecond) {
  EXPECT_EQ(a_.catch_up.NextDeadline(), At(0).monotonic);
  EXPECT_EQ(NumbersOf(SentOf<SeenProbe>(a_.TickAt(0))), (std::vector<std::uint32_t>{2, 3}));
  EXPECT_EQ(a_.catch_up.NextDeadline(), At(1000).monotonic);
  a_.catch_up.Tick(At(999));
  EXPECT_TRUE(a_.node.End().messages.empty());
  EXPECT_EQ(SentOf<SeenProbe>(a_.TickAt(1)).size(), 2U);
}

TEST_F(CatchUpTest, APartitionIsProbedWithThoseWhoHoldIt) {
  Peer one(1, {}, 5);
  Peer two(2, {}, 5);
  for (const auto& probe : SentOf<SeenProbe>(one.TickAt(0))) {
    std::size_t shared = 0;
    for (const crdt::PartitionKey key : one.node.replica.log().partitions()) {
      shared += one.node.ring.ListOf(key)->IsPrimary({probe.to.number}) ? 1U : 0U;
    }
    EXPECT_EQ(probe.message.digests.size(), shared);
  }
}

TEST_F(CatchUpTest, EqualDigestsAreMetWithSilence) {
  a_.Apply(kMilk, {kA, 1});
  b_.Apply(kMilk, {kA, 1});
  EXPECT_TRUE(Probed(0).messages.empty());
}

TEST_F(CatchUpTest, WhatItLacksIsPulled) {
  a_.Apply(kMilk, {kA, 1}, "milk");
  a_.Apply(kMilk, {kB, 3}, "bread");
  a_.Settle(0);
  EXPECT_EQ(Converse(Probed(2)), 1);
  EXPECT_EQ(ValuesOf(b_.node.Read(kMilk)), (std::vector<Bytes>{"bread", "milk"}));
  EXPECT_EQ(b_.node.Seen(kMilk), a_.node.Seen(kMilk));
  EXPECT_TRUE(Probed(3).messages.empty());
}

TEST_F(CatchUpTest, OverwrittenDotsComeListed) {
  const crdt::Row old = Written({}, {kA, 1}, "milk");
  a_.node.replica.Apply({kMilk, old, {}});
  a_.node.replica.Apply({kMilk, Written(old, {kA, 2}, "bread", old.context), {}});
  a_.Settle(0);
  Converse(Probed(2));
  EXPECT_EQ(ValuesOf(b_.node.Read(kMilk)), std::vector<Bytes>{"bread"});
  EXPECT_EQ(b_.node.Seen(kMilk).Count(), 2U);
}

TEST_F(CatchUpTest, ManyRowsComeInSlices) {
  const auto keys = KeysOfOnePartition(a_.node.ring, 50);
  for (std::size_t i = 0; i < keys.size(); ++i) {
    a_.Apply(keys[i], {kA, i + 1}, Bytes(100, 'v'));
    a_.Apply(KeyOf("other" + std::to_string(i), kHome), {kB, i + 1});
  }
  a_.Settle(0);
  EXPECT_GT(Converse(Probed(2)), 5);
  for (const crdt::PartitionKey key : a_.node.replica.log().partitions()) {
    EXPECT_EQ(b_.node.replica.log().Seen(key), a_.node.replica.log().Seen(key));
  }
  EXPECT_EQ(a_.catch_up.counters().rows_sent, 100U);
  EXPECT_EQ(b_.catch_up.counters().rows_received, 100U);
}

TEST_F(CatchUpTest, ValuesLargerThanASliceComeOneByOne) {
  const auto keys = KeysOfOnePartition(a_.node.ring, 10);
  for (std::size_t i = 0; i < keys.size(); ++i) a_.Apply(keys[i], {kA, i + 1}, Bytes(5000, 'v'));
  a_.Settle(0);
  EXPECT_EQ(Converse(Probed(2)), 10);
  EXPECT_EQ(b_.node.Seen(keys[0]), a_.node.Seen(keys[0]));
}

TEST_F(CatchUpTest, WhatIsInFlightIsNotSent) {
  a_.Apply(kMilk, {kA, 1});
  a_.TickAt(1);  // b has still a second to get it by itself
  a_.node.Sync();
  const auto ask = SentOf<AbridgedCatchUpRequest>(Probed(1));
  Output output = Probed(2);
  ASSERT_FALSE(SentOf<AbridgedCatchUpRequest>(output).empty());
  const AbridgedCatchUpRequest all = SentOf<AbridgedCatchUpRequest>(output)[0].message;

  Peer fresh(1);
  fresh.Apply(kMilk, {kA, 1});
  for (const std::int64_t second : {1, 2}) {
    fresh.catch_up.OnAsk(At(0), {2}, all);
    const auto rows = SentOf<CatchUpRows>(fresh.node.End());
    ASSERT_EQ(rows.size(), 1U) << "the asker waits for an answer";
    EXPECT_TRUE(rows[0].message.rows.empty());
    fresh.TickAt(second);
  }
  fresh.catch_up.OnAsk(At(0), {2}, all);
  EXPECT_EQ(SentOf<CatchUpRows>(fresh.node.End())[0].message.rows.size(), 1U);
}

TEST_F(CatchUpTest, NothingIsInFlightAfterAStart) {
  a_.Apply(kMilk, {kA, 1});
  a_.node.End();
  Peer again(1, a_.node.disk);
  CatchUpRequest ask{7, {{again.node.PartitionOf(kMilk), {}}}};
  again.catch_up.OnAsk(At(0), {2}, ask);
  EXPECT_EQ(SentOf<CatchUpRows>(again.node.End())[0].message.rows.size(), 1U);
}

TEST_F(CatchUpTest, WhatItSaysOfItselfWaitsUntilItIsDurable) {
  a_.Apply(kMilk, {kA, 1});
  const BatchId open = a_.node.turn.Open();
  for (const auto& probe : SentOf<SeenProbe>(a_.TickAt(0))) EXPECT_EQ(probe.after, open);
  a_.node.Sync();
  for (const auto& probe : SentOf<SeenProbe>(a_.TickAt(1))) EXPECT_EQ(probe.after, BatchId{});

  b_.Apply(KeyOf("bread"), {kB, 1});
  const BatchId theirs = b_.node.turn.Open();
  EXPECT_EQ(SentOf<AbridgedCatchUpRequest>(Probed(2)).at(0).after, theirs);

  a_.Apply(kMilk, {kA, 2});
  const BatchId rows = a_.node.turn.Open();
  a_.catch_up.OnAsk(At(0), {2}, CatchUpRequest{9, {}});
  EXPECT_EQ(SentOf<CatchUpRows>(a_.node.End()).at(0).after, rows);
}

// A disk that is full for hours must not gather hours of them.
TEST_F(CatchUpTest, NoProbeFollowsOneThatStillWaits) {
  a_.Apply(kMilk, {kA, 1});
  EXPECT_EQ(SentOf<SeenProbe>(a_.TickAt(0)).size(), 2U);
  EXPECT_TRUE(a_.TickAt(1).messages.empty());
  a_.node.Sync();
  EXPECT_EQ(SentOf<SeenProbe>(a_.TickAt(2)).size(), 2U);
}

TEST_F(CatchUpTest, APeerIsAskedOneThingAtATime) {
  a_.Apply(kMilk, {kA, 1});
  a_.node.Sync();
  const auto first = SentOf<AbridgedCatchUpRequest>(Probed(0));
  ASSERT_EQ(first.size(), 1U);
  EXPECT_TRUE(Probed(1).messages.empty());
  EXPECT_TRUE(Probed(2).messages.empty());
  const auto next = SentOf<AbridgedCatchUpRequest>(Probed(3));  // the answer is lost
  ASSERT_EQ(next.size(), 1U);
  EXPECT_NE(next[0].message.id, first[0].message.id);
  EXPECT_EQ(b_.catch_up.counters().asks, 2U);
}

TEST_F(CatchUpTest, ALateAnswerIsAppliedButLeadsNowhere) {
  a_.Apply(kMilk, {kA, 1});
  const auto ask = SentOf<AbridgedCatchUpRequest>(Probed(0));
  ASSERT_EQ(ask.size(), 1U);
  CatchUpRows late{ask[0].message.id + 1, {{kMilk, Written({}, {kA, 1}, "v"), {}}}, true};
  b_.catch_up.OnRows(At(0), {1}, late);
  EXPECT_TRUE(b_.node.End().messages.empty());
  EXPECT_TRUE(b_.node.Seen(kMilk).Contains({kA, 1}));
}

TEST_F(CatchUpTest, OrphansEndInSilenceNotInALoop) {
  a_.Apply(kMilk, {kA, 1});
  a_.Settle(0);
  a_.node.disk.Erase(Column::kData, crdt::StorageKey(kMilk));
  Peer again(1, a_.node.disk);
  CatchUpRequest ask{7, {{again.node.PartitionOf(kMilk), {}}}};
  again.catch_up.OnAsk(At(0), {2}, ask);
  const auto rows = SentOf<CatchUpRows>(again.node.End());
  EXPECT_TRUE(rows.at(0).message.rows.empty());
  EXPECT_EQ(again.catch_up.counters().dangling, 1U);

  const auto asked = SentOf<AbridgedCatchUpRequest>(Probed(2));
  b_.catch_up.OnRows(At(0), {1}, {asked.at(0).message.id, {}, true});
  EXPECT_TRUE(b_.node.End().messages.empty());
}

TEST_F(CatchUpTest, ProbesOfStrangersAndOfOtherTablesAreIgnored) {
  a_.Apply(kMilk, {kA, 1});
  b_.catch_up.OnProbe(At(0), {9}, {{{1}, {2}}});
  b_.catch_up.OnProbe(At(0), {1}, {{{1}, {2}}});
  b_.catch_up.OnAsk(At(0), {1}, CatchUpRequest{7, {{{{9}, {0}}, {}}}});  // It is not here.
  const Output output = b_.node.End();
  EXPECT_TRUE(SentOf<AbridgedCatchUpRequest>(output).empty());
  EXPECT_TRUE(SentOf<CatchUpRows>(output).at(0).message.rows.empty());
}

// Both have an old write below their floors, and a has a new one too.
class AbridgedCatchUpTest : public CatchUpTest {
 protected:
  AbridgedCatchUpTest() {
    for (Peer* const peer : {&a_, &b_}) {
      peer->Apply(kMilk, {kB, 1});
      peer->node.replica.log().RaiseFloor(key_, peer->node.Seen(kMilk));
      peer->node.Sync();
    }
    a_.Apply(kMilk, {kA, 1});
    a_.Settle(1);
  }
  void TellFloorOfA() {
    const crdt::SeenVector& floor = a_.node.replica.log().Floor(key_);
    b_.catch_up.OnAsk(At(0), {1},
                      AbridgedCatchUpRequest{1, {{{key_, floor}, {floor.Digest()}, false}}});
    b_.node.Sync();
  }
  AbridgedCatchUpRequest AskAt(std::int64_t seconds) {
    return SentOf<AbridgedCatchUpRequest>(Probed(seconds)).at(0).message;
  }
  std::size_t RowsFor(const AbridgedCatchUpRequest& ask) {
    a_.catch_up.OnAsk(At(0), {2}, ask);
    return SentOf<CatchUpRows>(a_.node.End()).at(0).message.rows.size();
  }

  const crdt::PartitionKey key_ = a_.node.PartitionOf(kMilk);
};

TEST_F(AbridgedCatchUpTest, AFloorThatBothHaveIsLeftOutAndWhatIsMissingStillComes) {
  EXPECT_EQ(AskAt(10).partitions.at(0).partition.seen, b_.node.Seen(kMilk));
  TellFloorOfA();
  const AbridgedCatchUpRequest ask = AskAt(20);
  EXPECT_TRUE(ask.partitions.at(0).partition.seen.empty());
  EXPECT_EQ(RowsFor(ask), 1U);
}

TEST_F(AbridgedCatchUpTest, IfThePeersFloorHasMovedTheNextRequestIsWhole) {
  TellFloorOfA();
  a_.node.replica.log().RaiseFloor(key_, a_.node.Seen(kMilk));
  a_.node.Sync();
  EXPECT_EQ(RowsFor(AskAt(10)), 0U);
  EXPECT_EQ(RowsFor(AskAt(20)), 1U);
}

}  // namespace
}  // namespace meridian::local
