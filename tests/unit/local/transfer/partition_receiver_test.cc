#include "local/transfer/partition_receiver.h"

#include <gtest/gtest.h>

#include <functional>

#include "local/transfer/partition_sender.h"
#include "support/local_node.h"

namespace meridian::local {
namespace {

PartitionReceiverOptions SlowSlices() {
  PartitionReceiverOptions options;
  options.bytes_per_answer = 1000;
  return options;
}

struct Holder {
  explicit Holder(std::uint32_t number) : node(number) {}
  LocalNode node;
  PartitionSender source{node.ring, node.turn, node.replica, 1000};
  bool sound = true;
  bool silent = false;
};

// Node 1 is filled by 2 and 3.
class PartitionReceiverTest : public testing::Test {
 protected:
  using Asks = std::vector<Sent<FillRequest>>;

  void Give(Holder& holder, std::size_t first, std::size_t last) {
    for (std::size_t i = first; i <= last; ++i) {
      holder.node.replica.Apply({keys_[i - 1], Written({}, {kA, i}, Bytes(100, 'v')), {}});
    }
    holder.node.End();
  }
  void Add(std::size_t needed = 2) { receiver_.Add(At(now_), key_, {{2}, {3}}, needed); }
  void Deliver(Moment now, NodeId from, FillRows rows) {
    pages_.OnRows(now, NodeOf(from.value), NodeOf(from.value), rows);
  }
  Asks TickAt(std::int64_t milliseconds) {
    now_ = milliseconds;
    pages_.Tick(At(now_));
    receiver_.Tick(At(now_));
    return SentOf<FillRequest>(node_.End());
  }
  Asks Answer(const Sent<FillRequest>& ask) {
    Holder& holder = ask.to.number == 2 ? two_ : three_;
    if (holder.silent) return {};
    holder.source.OnAsk(node_.ring.self(), ask.message, holder.sound);
    while (holder.source.NextDeadline() != kNever) holder.source.Tick(At(now_));
    for (const auto& rows : SentOf<FillRows>(holder.node.End()))
      Deliver(At(now_), {ask.to.number}, rows.message);
    return SentOf<FillRequest>(node_.End());
  }
  // Answers until nothing more is asked; how many asks there were.
  int Converse(Asks asks) {
    int count = 0;
    while (!asks.empty()) {
      Asks next;
      for (const auto& ask : asks) {
        EXPECT_LT(++count, 500);
        for (auto& follows : Answer(ask)) next.push_back(std::move(follows));
      }
      asks = std::move(next);
    }
    return count;
  }
  bool Filled() { return receiver_.TakeFilled() == std::vector<crdt::PartitionKey>{key_}; }
  const crdt::SeenVector& Seen() { return node_.replica.log().Seen(key_); }

  LocalNode node_{1};
  PageScheduler pages_{node_.turn, node_.replica};
  PartitionReceiver receiver_{node_.replica, pages_, SlowSlices()};
  Holder two_{2};
  Holder three_{3};
  std::vector<crdt::RowKey> keys_ = KeysOfOnePartition(node_.ring, 60);
  crdt::PartitionKey key_ = node_.PartitionOf(keys_[0]);
  std::int64_t now_ = 0;
};

TEST_F(PartitionReceiverTest, IsFilledWithWhatAnyOfThemHas) {
  Give(two_, 1, 40);
  Give(three_, 30, 60);
  Add();
  EXPECT_TRUE(receiver_.IsReceiving(key_));
  EXPECT_GT(Converse(TickAt(0)), 5);
  EXPECT_TRUE(Filled());
  EXPECT_FALSE(receiver_.IsReceiving(key_));
  EXPECT_EQ(Seen().Count(), 60U);
  EXPECT_EQ(receiver_.NextDeadline(), kNever);
}

TEST_F(PartitionReceiverTest, TheSecondSendsOnlyWhatTheFirstHadNot) {
  Give(two_, 1, 60);
  Give(three_, 1, 60);
  Add();
  Converse(TickAt(0));
  EXPECT_EQ(two_.source.rows_sent() + three_.source.rows_sent(), 60U);
  EXPECT_EQ(receiver_.Progress(At(now_)).rows, 60U);
}

TEST_F(PartitionReceiverTest, OverwrittenDotsComeToo) {
  const crdt::Row old = Written({}, {kA, 1}, "old");
  two_.node.replica.Apply({keys_[0], old, {}});
  two_.node.replica.Apply({keys_[0], Written(old, {kA, 2}, "new", old.context), {}});
  two_.node.End();
  Add();
  Converse(TickAt(0));
  EXPECT_TRUE(Filled());
  EXPECT_EQ(ValuesOf(node_.Read(keys_[0])), std::vector<Bytes>{"new"});
  EXPECT_EQ(Seen().Count(), 2U);
}

TEST_F(PartitionReceiverTest, OneSoundNodeIsEnoughWhenOneIsNeeded) {
  Give(two_, 1, 10);
  Give(three_, 1, 10);
  Add(1);
  Converse(TickAt(0));
  EXPECT_TRUE(Filled());
  EXPECT_TRUE(two_.source.rows_sent() == 0 || three_.source.rows_sent() == 0);
}

TEST_F(PartitionReceiverTest, ASilentNodeIsWaitedForAndAskedAgain) {
  Give(two_, 1, 10);
  Give(three_, 11, 20);
  three_.silent = true;
  Add();
  Converse(TickAt(0));
  EXPECT_FALSE(Filled());
  Converse(TickAt(1000));  // given up
  EXPECT_FALSE(Filled());
  three_.silent = false;
  Converse(TickAt(5000));
  EXPECT_TRUE(Filled());
  EXPECT_EQ(Seen().Count(), 20U);
}

TEST_F(PartitionReceiverTest, AnUnsoundNodeCountsOnlyWhenAllArePassed) {
  Give(two_, 1, 10);
  Give(three_, 1, 20);
  two_.sound = false;
  three_.silent = true;
  Add(1);
  Converse(TickAt(0));
  EXPECT_FALSE(Filled()) << "the one that was passed may lack what was lost";
  Converse(TickAt(3000));
  three_.silent = false;
  three_.sound = false;
  Converse(TickAt(6000));
  EXPECT_TRUE(Filled()) << "there is nobody else";
}

TEST_F(PartitionReceiverTest, AnUnsoundNodeIsAskedAgainLater) {
  two_.sound = false;
  three_.silent = true;
  Add(1);
  Converse(TickAt(0));
  Give(two_, 1, 10);
  two_.sound = true;
  Converse(TickAt(3000));
  EXPECT_TRUE(Filled());
  EXPECT_EQ(Seen().Count(), 10U);
}

TEST_F(PartitionReceiverTest, WithNobodyElseItIsFilledAtOnce) {
  receiver_.Add(At(0), key_, {}, 1);
  EXPECT_TRUE(Filled());
}

TEST_F(PartitionReceiverTest, ADroppedPartitionIsAskedForNoMore) {
  Give(two_, 1, 60);
  Add();
  const Asks asks = TickAt(0);
  ASSERT_FALSE(asks.empty());
  receiver_.Drop(key_);
  EXPECT_TRUE(Answer(asks[0]).empty());
  EXPECT_EQ(Seen().Count(), 0U) << "a page counts only within its pass";
  EXPECT_FALSE(Filled());
}

TEST_F(PartitionReceiverTest, AnswersOfOthersAndOfOldAsksLeadNowhere) {
  Give(two_, 1, 60);
  Give(three_, 1, 60);
  Add();
  const Asks asks = TickAt(0);
  ASSERT_EQ(asks.size(), 1U) << "one ask a partition";
  Deliver(At(0), {asks[0].to.number == 2 ? 3U : 2U},
          {.id = asks[0].message.id, .key = key_, .sound = true});
  Deliver(At(0), {asks[0].to.number}, {.id = asks[0].message.id + 9, .key = key_, .sound = true});
  EXPECT_TRUE(SentOf<FillRequest>(node_.End()).empty());
}

// An older copy of the disk shows what was deleted and collected meanwhile.
TEST_F(PartitionReceiverTest, WhatTheSourceHasSeenAndDoesNotShowGoes) {
  node_.replica.Apply({keys_[0], Written({}, {kB, 1}, "deleted since"), {}});
  node_.replica.Apply({keys_[1], Written({}, {kB, 2}, "not seen there"), {}});
  node_.End();
  crdt::SeenVector collected;
  collected.Add({kB, 1});
  two_.node.replica.log().TakeTrimmed(key_, collected);
  Give(two_, 10, 60);
  Add(1);
  three_.silent = true;
  Asks asks = TickAt(100);
  if (asks.at(0).to.number == 3) asks = TickAt(3100);
  Converse(asks);
  EXPECT_TRUE(Filled());
  EXPECT_TRUE(node_.Read(keys_[0]).versions.empty());
  EXPECT_EQ(ValuesOf(node_.Read(keys_[1])), std::vector<Bytes>{"not seen there"});
}

// It was on its way to the disk that was lost.
TEST_F(PartitionReceiverTest, WhatArrivesLateBehindAPageStaysOut) {
  crdt::SeenVector collected;
  collected.Add({kB, 1});
  two_.node.replica.log().TakeTrimmed(key_, collected);
  Give(two_, 1, 60);
  Add(1);
  three_.silent = true;
  Asks asks = TickAt(100);
  if (asks.at(0).to.number == 3) asks = TickAt(3100);
  asks = Answer(asks.at(0));
  ASSERT_FALSE(asks.empty());
  ASSERT_FALSE(Filled()) << "in the midst of it";
  crdt::RowKey passed = *std::ranges::min_element(
      keys_, {}, [](const crdt::RowKey& key) { return crdt::StorageKey(key); });
  node_.replica.Apply({passed, Written({}, {kB, 1}, "deleted since"), {}});
  node_.End();
  EXPECT_EQ(node_.Read(passed).Find({kB, 1}), nullptr);
  Converse(asks);
  EXPECT_TRUE(node_.Seen(passed).Contains({kB, 1}));
}

TEST_F(PartitionReceiverTest, TheRateIsKept) {
  PartitionReceiverOptions slow = SlowSlices();
  slow.bytes_per_second = 1000;
  PartitionReceiver receiver(node_.replica, pages_, slow);
  receiver.Add(At(0), key_, {{2}}, 1);
  Give(two_, 1, 60);
  receiver.Tick(At(0));
  auto asks = SentOf<FillRequest>(node_.End());
  two_.source.OnAsk(node_.ring.self(), asks.at(0).message, true);
  two_.source.Tick(At(0));
  Deliver(At(0), {2}, SentOf<FillRows>(two_.node.End()).at(0).message);
  EXPECT_TRUE(SentOf<FillRequest>(node_.End()).empty()) << "a second's worth came";
  receiver.Tick(At(500));
  EXPECT_TRUE(SentOf<FillRequest>(node_.End()).empty());
  receiver.Tick(At(1500));
  EXPECT_FALSE(SentOf<FillRequest>(node_.End()).empty());
}

TEST_F(PartitionReceiverTest, NotAllPartitionsAreAskedForAtOnce) {
  for (const crdt::PartitionKey key : node_.replica.log().partitions()) {
    receiver_.Add(At(0), key, {{2}, {3}}, 2);
  }
  const Asks asks = TickAt(0);
  EXPECT_EQ(asks.size(), 4U);
  EXPECT_EQ(NumbersOf(asks), (std::vector<std::uint32_t>{2, 2, 3, 3}));
}

TEST_F(PartitionReceiverTest, ProgressAndWhatIsLeftAreKnown) {
  Give(two_, 1, 60);
  EXPECT_EQ(receiver_.Progress(At(0)).share, 1);
  Add(1);
  EXPECT_EQ(receiver_.Progress(At(0)).share, 0);
  EXPECT_FALSE(receiver_.Progress(At(0)).left);
  three_.silent = true;
  now_ = 100;
  receiver_.Tick(At(100));
  Asks asks = SentOf<FillRequest>(node_.End());
  if (asks.at(0).to.number == 3) asks = TickAt(3100);  // silent: the other one
  Answer(asks.at(0));
  now_ += 900;
  const ReceiveProgress some = receiver_.Progress(At(now_));
  EXPECT_GT(some.share, 0);
  EXPECT_LT(some.share, 1);
  ASSERT_TRUE(some.left);
  EXPECT_GT(*some.left, Duration{});
  EXPECT_FALSE(receiver_.Progress(At(now_ + 6000)).left) << "it stands still";
  EXPECT_EQ(some.partitions, 1U);
  EXPECT_EQ(some.filled, 0U);
  EXPECT_GT(some.bytes, 500U);
}

TEST_F(PartitionReceiverTest, ASourceThatIsAskedGentlyRestsForEightTimesItsDelay) {
  Give(two_, 1, 60);
  Give(three_, 1, 60);
  receiver_.Add(At(0), key_, {{2}, {3}}, 2, true);
  Asks asks = TickAt(0);
  ASSERT_EQ(asks.size(), 1U);
  const ProcessId source = asks[0].to;
  for (const int answered : {10, 20}) {
    now_ = answered;
    asks = Answer(asks[0]);
    ASSERT_EQ(asks.size(), 1U) << "it is as quick as ever";
  }
  now_ = 40;
  asks = Answer(asks[0]);
  ASSERT_EQ(asks.size(), 1U) << "one late answer is a cold read";
  now_ = 56;
  EXPECT_TRUE(Answer(asks[0]).empty());
  EXPECT_TRUE(TickAt(95).empty());
  asks = TickAt(96);
  ASSERT_EQ(asks.size(), 1U);
  EXPECT_EQ(asks[0].to, source);
}

TEST_F(PartitionReceiverTest, SourcesAreAskedGentlySideBySideAndEachOnce) {
  for (const crdt::PartitionKey key : node_.replica.log().partitions()) {
    receiver_.Add(At(0), key, {{2}, {3}}, 2, true);
  }
  const Asks asks = TickAt(0);
  ASSERT_EQ(asks.size(), 2U);
  EXPECT_NE(asks[0].to, asks[1].to);
}

class StreamingReceiverTest : public PartitionReceiverTest {
 protected:
  StreamingReceiverTest() {
    Give(two_, 1, 60);
    receiver_.Add(At(0), key_, {{2}}, 1);
  }
  // Returns the requests that follow one round trip.
  Asks RoundTrip(const Asks& asks) {
    for (const auto& ask : asks) two_.source.OnAsk(node_.ring.self(), ask.message, true);
    while (two_.source.NextDeadline() != kNever) two_.source.Tick(At(now_));
    now_ += 10;
    for (auto& sent : SentOf<FillRows>(two_.node.End())) {
      Deliver(At(now_), {2}, std::move(sent.message));
    }
    for (int tick = 0; tick < 20; ++tick) pages_.Tick(At(++now_));
    return SentOf<FillRequest>(node_.End());
  }
  void ExpectToFinish(Asks asks) {
    for (int trip = 0; trip < 20 && !asks.empty(); ++trip) asks = RoundTrip(asks);
    EXPECT_TRUE(Filled());
    EXPECT_EQ(Seen().Count(), 60U);
    EXPECT_EQ(two_.source.rows_sent(), 60U);
  }
};

TEST_F(StreamingReceiverTest, OnePartitionHasSeveralPagesUnderWay) {
  const Asks asks = RoundTrip(TickAt(0));
  EXPECT_GT(asks.size(), 2U);
  ExpectToFinish(asks);
}

TEST_F(StreamingReceiverTest, ALostCursorCostsNoRowTwice) {
  const Asks asks = RoundTrip(TickAt(0));
  two_.source.FollowView(At(now_));
  EXPECT_TRUE(RoundTrip(asks).empty());
  TickAt(2000);
  ExpectToFinish(TickAt(5000));
}

TEST_F(StreamingReceiverTest, AnEarlierRefillOfRelease05DoesNotKeepTheStreamOut) {
  two_.source.OnAsk(node_.ring.self(), {.key = key_, .stream = {(1U << 31U) + 1, 1}}, true);
  ExpectToFinish(TickAt(0));
}

TEST_F(StreamingReceiverTest, AnIncompleteCopyOffersNoLeavesToSkip) {
  node_.replica.Apply({keys_[0], Written({}, {kB, 1}, "left over"), {}});
  node_.End();
  const StreamCredit credit = TickAt(0).at(0).message.stream;
  EXPECT_TRUE(credit.opens);
  EXPECT_TRUE(credit.leaves.empty());
}

// The view changes in the turn in which the last rows come.
TEST_F(PartitionReceiverTest, AFillThatHasJustEndedDoesNotCountForTheNext) {
  Add();
  Converse(TickAt(0));
  Add();
  EXPECT_FALSE(Filled());
}

}  // namespace
}  // namespace meridian::local
