#include "local/collection/log_trimmer.h"

#include <gtest/gtest.h>

#include "base/fail_stop.h"
#include "crdt/element.h"
#include "local/replica/log_keys.h"
#include "support/local_node.h"

namespace meridian::local {
namespace {

class LogTrimmerTest : public testing::Test {
 protected:
  // Each write replaces the one before it.
  void Write(std::uint64_t first, std::uint64_t last) {
    for (std::uint64_t sequence = first; sequence <= last; ++sequence) {
      const crdt::Row row = node_.Read(kMilk);
      node_.replica.Apply({kMilk, Written(row, {kA, sequence}, "v", row.context), {}});
    }
    node_.Sync();
  }
  void Checkpoint() {
    node_.replica.log().Checkpoint();
    node_.Sync();
  }
  void Cut(std::uint64_t last) {
    crdt::SeenVector cut;
    cut.Add(kA, crdt::IntervalSet({1, last}));
    trimmer_.OnCut(now_, key_, cut, 0);
  }
  // As long as there is something to do.
  void Work() {
    for (int turns = 0; turns < 100 && trimmer_.NextDeadline() != kNever; ++turns) {
      now_.monotonic = std::max(now_.monotonic, trimmer_.NextDeadline());
      trimmer_.Tick(now_);
      node_.Sync();
    }
  }
  std::vector<std::uint64_t> Logged() const {
    std::vector<std::uint64_t> logged;
    OrStop(node_.disk.Scan(Column::kLog, LogKey(key_, {}), LogEnd(key_), [&](const Entry& entry) {
      logged.push_back(DotOfLogKey(entry.key).sequence);
      return true;
    }));
    return logged;
  }

  LocalNode node_{1};
  LogTrimmer trimmer_{node_.turn, node_.replica, {std::chrono::milliseconds(20), 2, 2}};
  const crdt::PartitionKey key_ = node_.PartitionOf(kMilk);
  Moment now_ = At(0);
};

using Sequences = std::vector<std::uint64_t>;

TEST_F(LogTrimmerTest, WhatEverybodyHasOverwrittenLeavesTheLog) {
  Write(1, 9);
  Checkpoint();
  Cut(9);
  Work();
  EXPECT_EQ(Logged(), Sequences{9});
  EXPECT_GE(trimmer_.figures().trimmed, 8U);
  EXPECT_EQ(node_.Seen(kMilk).Count(), 9U);
}

TEST_F(LogTrimmerTest, NothingLeavesBeforeAllHoldWhatOverwroteIt) {
  Write(1, 9);
  Checkpoint();
  Cut(8);
  Work();
  EXPECT_EQ(Logged().size(), 9U);
  Cut(9);
  Work();
  EXPECT_EQ(Logged(), Sequences{9});
}

TEST_F(LogTrimmerTest, NothingLeavesThatNoCheckpointHas) {
  Write(1, 5);
  Checkpoint();
  Write(6, 9);
  Cut(9);
  Work();
  EXPECT_EQ(Logged(), (Sequences{6, 7, 8, 9}));
  Checkpoint();
  Work();
  EXPECT_EQ(Logged(), Sequences{9});
}

TEST_F(LogTrimmerTest, UnderASteadyLoadWhatIsOldLeaves) {
  Write(1, 4);
  Cut(3);
  Work();  // waits for the fourth
  Write(5, 8);
  Checkpoint();
  Cut(6);
  Work();
  EXPECT_EQ(Logged(), (Sequences{4, 5, 6, 7, 8}));
}

// Between two cuts, one partition is overwritten more often than a list has room of its own.
class HotPartitionTest : public LogTrimmerTest {
 protected:
  static constexpr std::uint64_t kWritesOfARound = NoteBudget::kShareOfAList * 3 / 2;

  // Returns the length of the log. As under a steady load, each cut is one round old.
  std::size_t RunRound(LogTrimmer& trimmer) {
    crdt::SeenVector cut;
    if (written_ != 0) cut.Add(kA, crdt::IntervalSet({1, written_}));
    Write(written_ + 1, written_ + kWritesOfARound);
    written_ += kWritesOfARound;
    Checkpoint();
    trimmer.OnCut(now_, key_, cut, 0);
    for (int turns = 0; turns < 300 && trimmer.NextDeadline() != kNever; ++turns) {
      now_.monotonic = std::max(now_.monotonic, trimmer.NextDeadline());
      trimmer.Tick(now_);
      node_.Sync();
    }
    return node_.disk.Count(Column::kLog);
  }

  std::uint64_t written_ = 0;
};

TEST_F(HotPartitionTest, ItsLogDoesNotGrowWithItsWrites) {
  node_.replica.log().note_budget() = NoteBudget(10 * kWritesOfARound);
  LogTrimmer trimmer(node_.turn, node_.replica, {});
  for (int round = 0; round < 2; ++round) RunRound(trimmer);
  for (int round = 0; round < 2; ++round) EXPECT_LE(RunRound(trimmer), kWritesOfARound + 1);
}

TEST_F(HotPartitionTest, WhatWasOverwrittenBeforeAStartLeavesBesideTheLoad) {
  node_.replica.log().note_budget() = NoteBudget(10 * kWritesOfARound);
  Write(1, written_ = kWritesOfARound);
  node_.replica.log().TakeOverwritten(key_);  // A restart loses these notes.
  LogTrimmer trimmer(node_.turn, node_.replica, {});
  for (int round = 0; round < 2; ++round) RunRound(trimmer);
  EXPECT_LE(RunRound(trimmer), kWritesOfARound + 1);
}

TEST_F(HotPartitionTest, ItBorrowsNoMoreThanTheNodeHas) {
  node_.replica.log().note_budget() = NoteBudget(kWritesOfARound);
  Write(1, 2 * kWritesOfARound);
  EXPECT_EQ(node_.replica.log().NotedOverwritten(key_).dots.size(), kWritesOfARound);
  EXPECT_FALSE(node_.replica.log().NotedOverwritten(key_).is_all);
}

// Until a checkpoint is written nothing can be erased, as on a disk that is full or stalled.
class BlockedTrimmerTest : public LogTrimmerTest {
 protected:
  static constexpr std::size_t kShare = 8;

  BlockedTrimmerTest() { node_.replica.log().note_budget() = NoteBudget(0, kShare); }

  void ExpectFewNotesAndThenTheLog(const Sequences& left) {
    EXPECT_LE(trimmer_.CountNotes(), 3 * kShare);
    Checkpoint();
    for (int i = 0; i < 5; ++i) Work();
    EXPECT_EQ(Logged(), left);
    EXPECT_EQ(trimmer_.CountNotes(), 0U);
  }
};

TEST_F(BlockedTrimmerTest, ASearchDoesNotPileUpOverwrittenDots) {
  Write(1, 100);
  Cut(100);
  Work();
  ExpectFewNotesAndThenTheLog({100});
}

TEST_F(BlockedTrimmerTest, ASearchDoesNotPileUpDeletes) {
  for (std::uint64_t sequence = 1; sequence <= 100; ++sequence) {
    const crdt::Row tombstone = crdt::Updated({}, {{kA, sequence}, {sequence << 16}, {}, {}, {}});
    const Bytes member = crdt::MemberElement(std::to_string(sequence));
    node_.replica.Apply({kMilk.With(member), tombstone, {}});
  }
  node_.Sync();
  Cut(100);
  Work();
  ExpectFewNotesAndThenTheLog({});
}

TEST_F(BlockedTrimmerTest, NewWritesDoNotPileUpTheirNotes) {
  for (std::uint64_t sequence = 1; sequence <= 100; ++sequence) {
    Write(sequence, sequence);
    Cut(sequence);
    Work();
  }
  ExpectFewNotesAndThenTheLog({100});
}

TEST_F(LogTrimmerTest, AfterAStartTheLogIsLookedThrough) {
  Write(1, 9);
  Checkpoint();
  LocalNode again(1, node_.disk);
  LogTrimmer trimmer(again.turn, again.replica, {});
  trimmer.OnCut(At(0), key_, again.Seen(kMilk), 0);
  trimmer.Tick(At(1000));
  again.Sync();
  EXPECT_EQ(again.disk.Count(Column::kLog), 1U);
  EXPECT_EQ(LocalNode(1, again.disk).Seen(kMilk).Count(), 9U) << "the checkpoint has them";
}

TEST_F(LogTrimmerTest, ARowThatTheAuditHasMendedIsLookedAtAnew) {
  Write(1, 2);
  Checkpoint();
  const crdt::Row first = Written({}, {kA, 1}, "v");
  const auto stored = *node_.disk.Get(Column::kData, crdt::StorageKey(kMilk));
  ASSERT_TRUE(node_.replica.Restore({kMilk, first, {}}, HashOf(*stored), true));
  node_.Sync();
  Cut(2);
  Work();
  EXPECT_EQ(Logged(), Sequences{1}) << "it is shown again, and the other nowhere";
}

TEST_F(LogTrimmerTest, WhoAsksForWhatIsGoneIsToldSo) {
  Write(1, 9);
  Checkpoint();
  Cut(9);
  Work();
  PartitionLog::Slice slice;
  node_.replica.log().Read(key_, node_.Seen(kMilk), 1000, slice);
  ASSERT_EQ(slice.rows.size(), 1U);
  ASSERT_EQ(slice.trimmed.size(), 1U);
  EXPECT_EQ(slice.trimmed[0].seen.ToString(), ToString(kA) + ": 1-8");
  LocalNode other(2);
  other.replica.log().TakeTrimmed(key_, slice.trimmed[0].seen);
  other.replica.Apply(slice.rows[0]);
  other.Sync();
  EXPECT_EQ(other.Seen(kMilk), node_.Seen(kMilk));
  EXPECT_EQ(other.Read(kMilk), node_.Read(kMilk));
  EXPECT_EQ(LocalNode(2, other.disk).Seen(kMilk), node_.Seen(kMilk)) << "also after a crash";
}

// Its log row is on the disk only when the turn is over.
TEST_F(LogTrimmerTest, WhatHasJustComeIsNotTakenForTrimmed) {
  Write(1, 1);
  node_.replica.Apply({kMilk, Written(node_.Read(kMilk), {kA, 2}, "v"), {}});
  node_.replica.log().Checkpoint();
  PartitionLog::Slice slice;
  node_.replica.log().Read(key_, node_.Seen(kMilk), 1000, slice);
  EXPECT_TRUE(slice.trimmed.empty());
}

TEST_F(LogTrimmerTest, ItDoesNotRestWhileAnotherPartitionHasWorkOrTheDiskSyncs) {
  Write(1, 3);
  const crdt::RowKey other = KeyOf("other", kHome);
  for (std::uint64_t sequence = 1; sequence <= 3; ++sequence) {
    const crdt::Row row = node_.Read(other);
    node_.replica.Apply({other, Written(row, {kA, sequence}, "v", row.context), {}});
  }
  Checkpoint();
  Cut(3);
  trimmer_.OnCut(now_, node_.PartitionOf(other), node_.Seen(other), 0);
  for (int turn = 0; trimmer_.figures().trimmed < 8; ++turn) {  // each is noted, and found again
    now_.monotonic = trimmer_.NextDeadline();
    ASSERT_LT(now_.monotonic, At(1000).monotonic);
    trimmer_.Tick(now_);
    turn % 2 == 0 ? node_.End() : node_.Sync();
  }
}

}  // namespace
}  // namespace meridian::local
