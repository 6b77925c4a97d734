#include "wan/shipping/outbox.h"

#include <gtest/gtest.h>

#include "support/three_regions.h"

namespace meridian::wan {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

constexpr crdt::PartitionKey kPartition{kEverywhere, {0}};
constexpr std::uint64_t kLife = 77;

Instant Time(Duration since) {
  return At(since).monotonic;
}

class OutboxTest : public ::testing::Test {
 protected:
  Outbox outbox{kLife, OutboxOptions{.window_bytes = 4000,
                                     .batch_bytes = 2000,
                                     .pending_bytes_max = 8000,
                                     .gather = 5ms,
                                     .resend_after = 1500ms}};

  void Offer(std::uint64_t sequence, std::size_t bytes = 10) {
    const std::string key = "key" + std::to_string(sequence);
    OfferRow(Written(Key(key), {kA, sequence}, Bytes(bytes, 'v'), std::chrono::seconds(sequence)));
  }
  bool OfferRow(const crdt::RowUpdate& update, crdt::PartitionKey partition = kPartition,
                Priority priority = Priority::kLive) {
    return outbox.Offer({partition, crdt::EncodedRows{update}[0]}, priority);
  }
  crdt::SeenVector Missing(std::uint64_t first, std::uint64_t last) {
    return outbox.Missing(kPartition, Seen(kA, first, last));
  }
  std::optional<Batch> Next(Duration at, std::size_t room = SIZE_MAX) {
    auto parcel = outbox.Next(Time(at), room);
    if (!parcel) return std::nullopt;
    return std::move(parcel->message.As<Batch>());
  }
  // All that is due then.
  std::vector<Batch> Drain(Duration at) {
    std::vector<Batch> batches;
    while (auto batch = Next(at)) batches.push_back(std::move(*batch));
    return batches;
  }
};

TEST_F(OutboxTest, AFullBatchTakesTheRestOfItsLastKeyAlong) {
  Offer(1, 2000);
  const crdt::RowKey cell = Key("key1").With("c");
  OfferRow(Written(cell, {kA, 2}, "covered", 2s));
  Offer(3);
  EXPECT_EQ(Next(0ms).value().rows.size(), 2U);
}

TEST_F(OutboxTest, SendsAtOnceWhenIdleButGathersBetweenSmallBatches) {
  Offer(1);
  const auto first = Next(0ms);
  ASSERT_TRUE(first);
  EXPECT_EQ(first->boot_id, kLife);
  EXPECT_EQ(first->number, 1U);
  EXPECT_EQ(first->rows.size(), 1U);

  Offer(2);
  Offer(3);
  EXPECT_FALSE(Next(4ms));
  EXPECT_EQ(outbox.NextDeadline(), Time(5ms));
  const auto second = Next(5ms);
  ASSERT_TRUE(second);
  EXPECT_EQ(second->number, 2U);
  EXPECT_EQ(second->rows.size(), 2U);
}

TEST_F(OutboxTest, AFullBatchDoesNotWait) {
  Offer(1);
  ASSERT_TRUE(Next(0ms));
  Offer(2, 1500);
  Offer(3, 1500);
  EXPECT_LE(outbox.NextDeadline(), Time(0ms));
  ASSERT_TRUE(Next(0ms));
}

TEST_F(OutboxTest, GathersWhileTheWindowIsClosed) {
  for (std::uint64_t sequence = 1; sequence <= 4; ++sequence) Offer(sequence, 1500);
  ASSERT_TRUE(Next(0ms));
  ASSERT_TRUE(Next(0ms));
  Offer(5, 1500);
  EXPECT_FALSE(Next(1s));
  EXPECT_GT(outbox.NextDeadline(), Time(1s)) << "only the resends are due";

  outbox.OnAck(Time(1s), {kLife, {1, 2}, {}});
  const auto next = Next(1s);
  ASSERT_TRUE(next);
  EXPECT_EQ(next->rows[0].Decode().key.key, "key5");
}

TEST_F(OutboxTest, WhatDoesNotFitIsMissingUntilItIsReadFromTheLog) {
  for (std::uint64_t sequence = 1; sequence <= 8; ++sequence) Offer(sequence, 1500);
  EXPECT_EQ(Missing(1, 8), Seen(kA, 6, 8));
  EXPECT_FALSE(outbox.HasRoom(Priority::kLive));
  EXPECT_LE(outbox.waiting_bytes(), 8000U);
}

TEST_F(OutboxTest, ARowLargerThanThePendingLimitIsSentAllTheSame) {
  Offer(1, 20'000);
  EXPECT_TRUE(Next(0ms));
}

TEST_F(OutboxTest, WhatIsOnItsWayOrHeldIsNotOfferedTwice) {
  Offer(1);
  Offer(1);
  EXPECT_EQ(Next(0ms)->rows.size(), 1U);
  Offer(1);
  outbox.OnAck(Time(1ms), {kLife, {1}, {}});
  Offer(1);
  EXPECT_TRUE(outbox.idle());
}

TEST_F(OutboxTest, AnAckMovesDotsFromOnTheirWayToHeld) {
  crdt::RowUpdate update = Written(Key("key"), {kA, 2});
  update.listed = {{kA, 1}};
  OfferRow(update);
  ASSERT_TRUE(Next(0ms));
  EXPECT_TRUE(Missing(1, 2).empty());
  EXPECT_EQ(outbox.NotHeld(kPartition, Seen(kA, 1, 2)), Seen(kA, 1, 2));
  EXPECT_FALSE(outbox.Holds(kPartition, {kA, 2}));

  outbox.OnAck(Time(100ms), {kLife, {1}, {}});
  EXPECT_TRUE(outbox.NotHeld(kPartition, Seen(kA, 1, 2)).empty());
  EXPECT_TRUE(outbox.Holds(kPartition, {kA, 1}));
  EXPECT_TRUE(outbox.Holds(kPartition, {kA, 2}));
  EXPECT_TRUE(outbox.idle());
  EXPECT_EQ(outbox.waiting_bytes(), 0U);
  EXPECT_EQ(outbox.round_trip(), 100ms);
}

TEST_F(OutboxTest, ASilentBatchIsSentAgainUnderItsNumber) {
  Offer(1);
  ASSERT_TRUE(Next(0ms));
  EXPECT_TRUE(Drain(1499ms).empty());
  EXPECT_EQ(outbox.NextDeadline(), Time(1500ms));
  const std::vector<Batch> again = Drain(1500ms);
  ASSERT_EQ(again.size(), 1U);
  EXPECT_EQ(again[0].number, 1U);
  EXPECT_EQ(again[0].rows.size(), 1U);
  EXPECT_EQ(outbox.resent_batches(), 1U);
  EXPECT_TRUE(Drain(2s).empty()) << "it counts as sent again";

  outbox.OnAck(Time(2s), {kLife, {1}, {}});
  EXPECT_EQ(outbox.round_trip(), Duration{}) << "which sending it answers is not known";
}

// A slow link on which every batch is answered after it was sent again: no round trip is measured,
// and sending it all again at the usual pace would fill the link for ever.
TEST_F(OutboxTest, WaitsLongerEachTimeThatNothingSentOnceIsAcknowledged) {
  Offer(1, 2500);
  Offer(2, 2500);
  ASSERT_TRUE(Next(0ms));
  ASSERT_TRUE(Next(10ms));
  EXPECT_EQ(Drain(1500ms).size(), 1U);
  EXPECT_TRUE(Drain(1510ms).empty()) << "one silence, for both";
  EXPECT_EQ(outbox.NextDeadline(), Time(3010ms));
  EXPECT_EQ(Drain(3010ms).size(), 1U);
  EXPECT_EQ(Drain(4500ms).size(), 1U);
  EXPECT_TRUE(Drain(9s).empty());

  outbox.OnAck(Time(9s), {kLife, {1, 2}, {}});
  Offer(3);
  ASSERT_TRUE(Next(9s));
  EXPECT_TRUE(Drain(14s).empty()) << "which sending was answered is not known";
  outbox.OnAck(Time(14s), {kLife, {3}, {}});
  EXPECT_EQ(outbox.round_trip(), 5s);
}

TEST_F(OutboxTest, AfterASilenceWhatWaitsIsSentAgainSoon) {
  Offer(1);
  ASSERT_TRUE(Next(0ms));
  for (const Duration at : {2s, 5s, 11s, 23s}) EXPECT_EQ(Drain(at).size(), 1U);
  EXPECT_TRUE(Drain(40s).empty());
  outbox.OnReturn();
  EXPECT_EQ(Drain(40s).size(), 1U);
}

// Rows 1 and 3 are of a partition whose quorum is gone there.
class PartlyStoredTest : public OutboxTest {
 protected:
  PartlyStoredTest() {
    for (std::uint64_t sequence = 1; sequence <= 3; ++sequence) Offer(sequence, sequence % 2);
    EXPECT_EQ(Next(0ms)->rows.size(), 3U);
  }
  void Offer(std::uint64_t sequence, bool gone) {
    OfferRow(Written(Key(std::to_string(sequence)), {kA, sequence}), gone ? kGone : kPartition);
  }
  static constexpr crdt::PartitionKey kGone{kEverywhere, {1}};
};

TEST_F(PartlyStoredTest, WhatIsLeftIsMissingAgainAndTheRestIsHeld) {
  outbox.OnAck(Time(3s), {kLife, {}, {{1, {0, 2}}}});
  EXPECT_TRUE(outbox.idle());
  EXPECT_EQ(outbox.waiting_bytes(), 0U);
  EXPECT_TRUE(outbox.Holds(kPartition, {kA, 2}));
  crdt::SeenVector left = Seen(kA, 1, 1);
  left.Merge(Seen(kA, 3, 3));
  EXPECT_EQ(outbox.Missing(kGone, left), left);
}

TEST_F(PartlyStoredTest, ThePartitionRestsAndTheOthersGoOn) {
  Offer(4, true);
  Offer(5, false);
  outbox.OnAck(Time(3s), {kLife, {}, {{1, {0, 2}}}});
  Offer(6, true);
  EXPECT_TRUE(outbox.Rests(kGone));
  const auto next = Next(3s);
  ASSERT_TRUE(next);
  ASSERT_EQ(next->rows.size(), 1U) << "also without what was pending of it";
  EXPECT_EQ(next->rows[0].Decode().key.key, "5");
  EXPECT_EQ(outbox.Missing(kGone, Seen(kA, 4, 6)), Seen(kA, 4, 6));

  outbox.OnAck(Time(4s), {kLife, {next->number}, {}});
  EXPECT_FALSE(Next(8s));
  EXPECT_FALSE(outbox.Rests(kGone));
  Offer(4, true);
  EXPECT_TRUE(Next(8s));
}

TEST_F(PartlyStoredTest, PlacesInNoOrderSayNothing) {
  outbox.OnAck(Time(3s), {kLife, {}, {{1, {2, 0}}}});
  EXPECT_FALSE(outbox.idle());
}

TEST_F(PartlyStoredTest, PlacesThatAreNoneAreIgnored) {
  outbox.OnAck(Time(3s), {kLife, {}, {{9, {0}}, {1, {77}}}});
  EXPECT_TRUE(outbox.Holds(kGone, {kA, 3}));
}

TEST_F(OutboxTest, IsPatientWithASlowLink) {
  Offer(1);
  ASSERT_TRUE(Next(0ms));
  outbox.OnAck(Time(1s), {kLife, {1}, {}});
  Offer(2);
  ASSERT_TRUE(Next(2s));
  EXPECT_TRUE(Drain(5s).empty());
  EXPECT_EQ(Drain(6s).size(), 1U);
}

TEST_F(OutboxTest, AcksOfAnotherLifeAndOfStrangersAreIgnored) {
  Offer(1);
  ASSERT_TRUE(Next(0ms));
  outbox.OnAck(Time(1ms), {kLife + 1, {1}, {}});
  outbox.OnAck(Time(1ms), {kLife, {2}, {}});
  EXPECT_FALSE(outbox.Holds(kPartition, {kA, 1}));
  EXPECT_FALSE(outbox.idle());
}

TEST_F(OutboxTest, WhatTheRegionDeniesIsNoLongerBelieved) {
  outbox.Believe(kPartition, Seen(kA, 1, 10), {});
  EXPECT_TRUE(Missing(1, 10).empty());
  outbox.Believe(kPartition, Seen(kA, 1, 4), Seen(kA, 5, 6));
  EXPECT_EQ(Missing(1, 10), Seen(kA, 5, 6));
}

TEST_F(OutboxTest, TheOldestStampIsThatOfWhatWaitsLongest) {
  EXPECT_FALSE(outbox.OldestStamp(kUs));
  Offer(7);
  ASSERT_TRUE(Next(0ms));
  Offer(9);
  EXPECT_EQ(outbox.OldestStamp(kUs), crdt::Stamp::Of(At(7s).wall));
  EXPECT_FALSE(outbox.OldestStamp(kEu)) << "none of its own";
  outbox.OnAck(Time(1ms), {kLife, {1}, {}});
  EXPECT_EQ(outbox.OldestStamp(kUs), crdt::Stamp::Of(At(9s).wall));
  Offer(10);
  Offer(3);  // from a log, behind fresh ones
  EXPECT_EQ(outbox.OldestStamp(kUs), crdt::Stamp::Of(At(3s).wall));
}

TEST_F(OutboxTest, ASiblingThatIsHeldForLongIsNotWaiting) {
  outbox.Believe(kPartition, Seen(kA, 1, 1), {});
  crdt::RowUpdate update = Written(Key("key"), {kA, 1}, "old", 1s);
  update.row.versions.push_back({{kA, 2}, crdt::Stamp::Of(At(60s).wall), "new"});
  update.row.context.Add({kA, 2});
  OfferRow(update);
  EXPECT_EQ(outbox.OldestStamp(kUs), crdt::Stamp::Of(At(60s).wall));
}

// A link that is slow: what waits, waits here, by class.
class OutboxClassesTest : public OutboxTest {
 protected:
  OutboxClassesTest() { Next(0ms); }  // it knows what time it is
  void Offer(std::uint64_t sequence, Priority priority, std::size_t bytes = 1500) {
    crdt::RowUpdate update = Written(Key(std::to_string(sequence)), {kA, sequence});
    update.row.versions[0].value = Bytes(bytes, 'v');
    taken = OfferRow(update, kPartition, priority);
  }
  static std::string FirstKey(const std::optional<Batch>& batch) {
    return batch ? batch->rows[0].Decode().key.key : "";
  }
  bool taken = false;
};

TEST_F(OutboxClassesTest, AFreshRowOvertakesABacklogAndItsWindowIsFree) {
  for (std::uint64_t sequence = 1; sequence <= 5; ++sequence) Offer(sequence, Priority::kCatchUp);
  while (Next(0ms)) {
  }
  EXPECT_FALSE(outbox.idle());
  Offer(9, Priority::kLive);
  EXPECT_EQ(FirstKey(Next(1ms)), "9");
}

TEST_F(OutboxClassesTest, WhatIsMoreUrgentGoesFirst) {
  Offer(4, Priority::kBootstrap);
  Offer(3, Priority::kRepair);
  Offer(2, Priority::kCatchUp);
  Offer(1, Priority::kLive);
  EXPECT_EQ(outbox.waiting_bytes(Priority::kRepair), outbox.waiting_bytes() / 4);
  EXPECT_EQ(FirstKey(Next(10ms)), "1");
}

TEST_F(OutboxClassesTest, NothingLeavesWithoutRoomAndItLooksAgainSoon) {
  Offer(1, Priority::kLive);
  EXPECT_FALSE(Next(10ms, 0));
  EXPECT_EQ(outbox.NextDeadline(), Time(15ms));
  EXPECT_TRUE(Next(15ms, 1));
}

TEST_F(OutboxClassesTest, AWaitBehindTheLinksQueueIsNoLoss) {
  Offer(1, Priority::kLive);
  ASSERT_TRUE(Next(0ms, 1000));
  for (int second = 0; second < 20; ++second) {
    EXPECT_FALSE(Next(std::chrono::seconds(second), 0));
  }
  EXPECT_TRUE(Drain(20s).empty()) << "it leaves only now";
  EXPECT_TRUE(Drain(21s).empty());
  EXPECT_EQ(Drain(21'500ms).size(), 1U);
  EXPECT_EQ(outbox.resent_batches(), 1U);
}

TEST_F(OutboxClassesTest, LiveRowsThatHaveWaitedTooLongAreLeftToTheLogForAFreshOne) {
  Offer(1, Priority::kLive);
  Next(600ms, 0);
  Offer(2, Priority::kLive);
  Next(1100ms, 0);
  EXPECT_TRUE(Missing(1, 2).empty());
  Offer(3, Priority::kLive);
  EXPECT_EQ(Missing(1, 3), Seen(kA, 1, 1));
  EXPECT_EQ(FirstKey(Next(1200ms)), "2") << "late as well, but there are few";
  Offer(1, Priority::kCatchUp);
  EXPECT_TRUE(taken);
}

TEST_F(OutboxClassesTest, ARepairIsSentThoughTheRegionIsBelievedToHoldIt) {
  outbox.Believe(kPartition, Seen(kA, 1, 2), {});
  Offer(1, Priority::kCatchUp);
  EXPECT_TRUE(outbox.idle());
  Offer(1, Priority::kRepair);
  Offer(1, Priority::kRepair);
  EXPECT_EQ(FirstKey(Next(0ms)), "1");
  EXPECT_FALSE(Next(1s)) << "once is enough";
}

TEST_F(OutboxClassesTest, AFreshRowOvertakesWhatHasToBeSentAgain) {
  Offer(1, Priority::kLive);
  ASSERT_TRUE(Next(0ms));
  Offer(2, Priority::kLive);
  outbox.SendAllAgain();
  EXPECT_EQ(FirstKey(Next(10ms)), "2");
  EXPECT_EQ(FirstKey(Next(10ms)), "1");
  EXPECT_EQ(outbox.waiting_bytes(Priority::kCatchUp), outbox.waiting_bytes(Priority::kLive));
}

TEST_F(OutboxClassesTest, WhenTheWayIsLostAllIsSentAgainAtOnce) {
  Offer(1, Priority::kLive);
  Offer(2, Priority::kCatchUp);
  EXPECT_EQ(Drain(0ms).size(), 2U);
  outbox.SendAllAgain();
  EXPECT_EQ(Drain(1ms).size(), 2U);
  EXPECT_TRUE(Drain(2ms).empty());
}

TEST_F(OutboxClassesTest, NoMoreIsUnderWayThanTheOtherSideTakesAndLiveRowsHaveTheirPart) {
  outbox.SetCredit(3600);
  for (std::uint64_t sequence = 1; sequence <= 4; ++sequence) Offer(sequence, Priority::kRepair);
  EXPECT_EQ(Drain(0ms).size(), 1U) << "of 2700 bytes for all but live rows";
  EXPECT_TRUE(Drain(1s).empty());
  Offer(9, Priority::kLive, 10);
  EXPECT_EQ(FirstKey(Next(1s)), "9");
  outbox.OnAck(Time(1s), {kLife, {1, 2}, {}});
  EXPECT_TRUE(Next(1s));
}

// A row of 200 KB.
class OutboxPiecesTest : public OutboxClassesTest {
 protected:
  static constexpr std::size_t kBytes = 200'000;

  // Everything that is due, gathered as the other region does.
  std::vector<BatchPiece> Pieces(Duration at, std::size_t room = SIZE_MAX) {
    std::vector<BatchPiece> pieces;
    while (auto parcel = outbox.Next(Time(at), room)) {
      pieces.push_back(parcel->message.As<BatchPiece>());
    }
    return pieces;
  }
};

TEST_F(OutboxPiecesTest, ALargeRowTravelsInPiecesThatMakeItsBatch) {
  Offer(1, Priority::kLive, kBytes);
  const auto pieces = Pieces(0ms);
  ASSERT_EQ(pieces.size(), 4U);
  Bytes packed;
  for (const BatchPiece& piece : pieces) {
    EXPECT_EQ(piece.offset, packed.size());
    EXPECT_LE(piece.bytes.size(), 64U * 1024);
    packed += piece.bytes;
  }
  const auto whole = UnpackWanMessage(packed);
  ASSERT_TRUE(whole);
  EXPECT_EQ(whole->As<Batch>().rows[0].Decode().key.key, "1");
  outbox.OnAck(Time(1s), {kLife, {pieces[0].number}, {}});
  EXPECT_TRUE(outbox.Holds(kPartition, {kA, 1}));
  EXPECT_TRUE(outbox.idle());
}

TEST_F(OutboxPiecesTest, SmallRowsPassBetweenThePieces) {
  Offer(1, Priority::kLive, kBytes);
  ASSERT_TRUE(outbox.Next(Time(0ms))->message.Is<BatchPiece>());
  Offer(2, Priority::kLive);
  EXPECT_EQ(FirstKey(Next(1ms)), "2");
  EXPECT_EQ(Pieces(1ms).size(), 3U);
}

TEST_F(OutboxPiecesTest, AfterASilenceTheLastPieceAsksWhatIsLacking) {
  Offer(1, Priority::kCatchUp, kBytes);
  const auto pieces = Pieces(0ms);
  EXPECT_TRUE(Pieces(1400ms).empty());
  const auto asking = Pieces(1500ms);
  ASSERT_EQ(asking.size(), 1U);
  EXPECT_EQ(asking[0].offset + asking[0].bytes.size(), asking[0].size);
  outbox.OnPiecesWanted({kLife, pieces[0].number, 100'000});
  const auto rest = Pieces(1600ms);
  ASSERT_EQ(rest.size(), 2U);
  EXPECT_EQ(rest[0].offset, 100'000U);
}

TEST_F(OutboxPiecesTest, QuestionsAboutOthersAreIgnored) {
  Offer(1, Priority::kCatchUp, kBytes);
  const auto pieces = Pieces(0ms);
  outbox.OnPiecesWanted({kLife + 1, pieces[0].number, 0});
  outbox.OnPiecesWanted({kLife, pieces[0].number + 1, 0});
  outbox.OnPiecesWanted({kLife, pieces[0].number, pieces[0].size});
  EXPECT_TRUE(Pieces(1ms).empty());
}

TEST_F(OutboxTest, APageWaitsOnceAndLetsLiveRowsPassBetweenItsFragments) {
  const RegionFillRows page{{1}, {2}, {7, kPartition, Bytes(40'000, 'p')}};
  outbox.OfferPage(page, Priority::kCatchUp);
  outbox.OfferPage(page, Priority::kCatchUp);
  EXPECT_EQ(outbox.waiting_bytes(Priority::kCatchUp), 40'000U);
  Bytes joined = outbox.Next(Time(1s), 1).value().message.As<Fragment>().bytes;
  Offer(1);
  EXPECT_EQ(Next(1s).value().rows.size(), 1U);
  while (const auto parcel = outbox.Next(Time(1s), 1))
    joined += parcel->message.As<Fragment>().bytes;
  EXPECT_EQ(joined, Pack(page));
}

TEST_F(OutboxTest, PagesKeepTheirRateAndGoWithTheirPlacement) {
  outbox.SetPageRate(16'000);
  for (std::uint64_t id = 1; id <= 3; ++id) {
    outbox.OfferPage({{1}, {2}, {id, kPartition, Bytes(16'000, 'p')}}, Priority::kBootstrap);
  }
  EXPECT_EQ(outbox.Next(Time(1s)).value().bytes, 16'000U);
  EXPECT_FALSE(outbox.Next(Time(1900ms)));
  EXPECT_TRUE(outbox.Next(Time(2s)));
  outbox.Withdraw(kPartition.placement);
  EXPECT_FALSE(outbox.Next(Time(9s)));
}

}  // namespace
}  // namespace meridian::wan
