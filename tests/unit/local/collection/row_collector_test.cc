#include "local/collection/row_collector.h"

#include <gtest/gtest.h>

#include "base/fail_stop.h"
#include "crdt/types/header.h"
#include "local/replica/log_keys.h"
#include "support/local_node.h"

namespace meridian::local {
namespace {

class RowCollectorTest : public testing::Test {
 protected:
  // The next write of the row, which replaces all that it shows; nothing: a delete.
  void Write(crdt::Dot dot, std::optional<Bytes> value = std::nullopt) {
    const crdt::Row row = node_.Read(kMilk);
    const crdt::Row next =
        crdt::Updated(row, {dot, {dot.sequence << 16}, std::move(value), row.context, {}});
    node_.replica.Apply({kMilk, next, {}});
    node_.Sync();
  }
  // Everybody holds these; then the rows of these dots are looked at.
  std::vector<crdt::Dot> Collect(const std::vector<crdt::Dot>& cut, std::vector<crdt::Dot> dead) {
    crdt::SeenVector held_by_all;
    for (const crdt::Dot& dot : cut) held_by_all.Add(dot);
    node_.replica.log().RaiseCut(key_, held_by_all, 0);
    std::vector<crdt::Dot> held;
    std::size_t budget = 10;
    collector_.Collect(key_, dead, budget, held);
    node_.Sync();
    left_ = dead;
    return held;
  }
  void Checkpoint() {
    node_.replica.log().Checkpoint();
    node_.Sync();
  }
  bool IsStored() const {
    return node_.disk.Get(Column::kData, crdt::StorageKey(kMilk))->has_value();
  }

  LocalNode node_{1};
  RowCollector collector_{node_.turn, node_.replica};
  const crdt::PartitionKey key_ = node_.PartitionOf(kMilk);
  std::vector<crdt::Dot> left_;
};

using Dots = std::vector<crdt::Dot>;

TEST_F(RowCollectorTest, ADeletedRowLeavesNothingOnceAllHoldTheDelete) {
  Write({kA, 1}, "v");
  Write({kA, 2});
  Checkpoint();
  EXPECT_EQ(Collect({{kA, 1}}, {{kA, 2}}), (Dots{{kA, 2}}));
  EXPECT_TRUE(IsStored());
  EXPECT_TRUE(Collect({{kA, 2}}, {{kA, 2}}).empty());
  EXPECT_FALSE(IsStored());
  EXPECT_EQ(collector_.figures().rows, 1U);
  EXPECT_TRUE(node_.Seen(kMilk).Contains({kA, 2}));
}

// Seed 11386: the log row of such a dot was reported as dangling.
TEST_F(RowCollectorTest, ARowStaysUntilACheckpointHasItsOverwrittenDotsToo) {
  const crdt::Row first = Written({}, {kB, 1}, "v");
  const crdt::Row deleted = crdt::Updated(first, {{kA, 1}, {1 << 20}, {}, first.context, {}});
  node_.replica.Apply({kMilk, deleted, {}});
  Checkpoint();
  node_.replica.Apply({kMilk, first, {}});
  node_.Sync();
  Collect({{kA, 1}, {kB, 1}}, {{kA, 1}});
  EXPECT_TRUE(IsStored());
  Checkpoint();
  Collect({}, left_);
  EXPECT_FALSE(IsStored());
}

TEST_F(RowCollectorTest, ALateCopyOfWhatWasCollectedLeavesNoTrace) {
  Write({kA, 1}, "v");
  const crdt::Row late = node_.Read(kMilk);
  Write({kA, 2});
  const crdt::Row deleted = node_.Read(kMilk);
  Checkpoint();
  Collect({{kA, 1}, {kA, 2}}, {{kA, 2}});
  for (const crdt::Row& row : {late, deleted}) {
    node_.replica.Apply({kMilk, row, {}});
    node_.Sync();
    EXPECT_FALSE(IsStored());
  }
}

// The context claims B:1 as well, which is still on its way to somebody: it would live there.
TEST_F(RowCollectorTest, ARowStaysWhileSomebodyLacksAnythingThatItClaims) {
  Write({kB, 2}, "v");
  Write({kA, 1});
  Checkpoint();
  EXPECT_EQ(Collect({{kB, 2}, {kA, 1}}, {{kA, 1}}), (Dots{{kA, 1}}));
  EXPECT_TRUE(IsStored());
  EXPECT_TRUE(Collect({{kB, 1}}, {{kA, 1}}).empty());
  EXPECT_FALSE(IsStored());
}

TEST_F(RowCollectorTest, NothingGoesThatNoCheckpointHas) {
  Write({kA, 1});
  EXPECT_TRUE(Collect({{kA, 1}}, {{kA, 1}}).empty());
  EXPECT_EQ(left_, (Dots{{kA, 1}}));
  EXPECT_TRUE(IsStored());
}

TEST_F(RowCollectorTest, ATombstoneBesideSomethingLiveGoesAlone) {
  Write({kA, 1});
  const crdt::Row concurrent = Written({}, {kB, 1}, "lives");
  node_.replica.Apply({kMilk, concurrent, {}});
  node_.Sync();
  Checkpoint();
  EXPECT_TRUE(Collect({{kA, 1}}, {{kA, 1}}).empty());
  EXPECT_EQ(ValuesOf(node_.Read(kMilk)), std::vector<Bytes>{"lives"});
  EXPECT_TRUE(node_.Read(kMilk).context.Covers(crdt::Dot{kA, 1}));
}

// A region that is away has B:1. No page would tell it of the delete without the tombstone.
TEST_F(RowCollectorTest, ATombstoneBesideSomethingLiveStaysUntilWhatItDeletedIsSeen) {
  const crdt::Row unseen = Written({}, {kB, 1}, "deleted by its context");
  const crdt::Row live = Written({}, {kA, 1}, "live");
  node_.replica.Apply(
      {kMilk, crdt::Updated(live, {{kA, 2}, {1 << 20}, {}, unseen.context, {}}), {}});
  Checkpoint();
  EXPECT_EQ(Collect({{kA, 1}, {kA, 2}}, {{kA, 2}}), (Dots{{kA, 2}}));
  EXPECT_TRUE(node_.Read(kMilk).Has({kA, 2}));
  node_.replica.Apply({kMilk, unseen, {}});
  Checkpoint();
  EXPECT_TRUE(Collect({}, {{kA, 2}}).empty());
  EXPECT_EQ(node_.Read(kMilk).versions, live.versions);
}

TEST_F(RowCollectorTest, WhatWasWrittenSinceStays) {
  Write({kA, 1});
  Write({kA, 2}, "again");
  Checkpoint();
  EXPECT_TRUE(Collect({{kA, 1}, {kA, 2}}, {{kA, 1}}).empty());
  EXPECT_EQ(ValuesOf(node_.Read(kMilk)), std::vector<Bytes>{"again"});
}

class ExpiryTest : public RowCollectorTest {
 protected:
  // A value with an end, beside what the row shows already.
  void PutUntil(crdt::Dot dot, std::uint64_t expires_ms) {
    crdt::Change change{dot, {dot.sequence << 16}, "session", {}, {}};
    change.expires_ms = expires_ms;
    node_.replica.Apply({kMilk, crdt::Updated(node_.Read(kMilk), std::move(change)), {}});
    node_.Sync();
  }
  // What everybody's clock has passed, and which dots everybody holds. How many notes are done
  // with.
  std::size_t HideAt(std::uint64_t passed_ms, const std::vector<crdt::Dot>& cut) {
    crdt::SeenVector held_by_all;
    for (const crdt::Dot& dot : cut) held_by_all.Add(dot);
    node_.replica.log().RaiseCut(key_, held_by_all, passed_ms);
    const std::size_t before = node_.disk.Count(Column::kDead);
    std::size_t budget = 10;
    Bytes from;
    collector_.HideExpired(key_, from, budget);
    EXPECT_EQ(from, "");
    node_.Sync();
    return before - node_.disk.Count(Column::kDead);
  }
};

TEST_F(ExpiryTest, AValueGoesWhenAllClocksHavePassedItsEndAndAllHoldIt) {
  PutUntil({kA, 1}, 5000);
  EXPECT_EQ(HideAt(4999, {{kA, 1}}), 0U);
  EXPECT_EQ(ValuesOf(node_.Read(kMilk)), std::vector<Bytes>{"session"});
  EXPECT_EQ(HideAt(6000, {{kA, 1}}), 1U);
  EXPECT_TRUE(node_.Read(kMilk).versions.empty());
  Checkpoint();
  EXPECT_TRUE(Collect({}, {{kA, 1}}).empty());
  EXPECT_FALSE(IsStored());
  EXPECT_EQ(node_.disk.Count(Column::kDead), 0U);
}

TEST_F(ExpiryTest, AValueBesideAnotherStaysUntilWhatItReplacedIsSeen) {
  const crdt::Row unseen = Written({}, {kB, 1}, "replaced by its context");
  crdt::Change change{{kA, 2}, {1 << 20}, "session", unseen.context, {}};
  change.expires_ms = 5000;
  node_.replica.Apply({kMilk, crdt::Updated(Written({}, {kA, 1}, "live"), std::move(change)), {}});
  node_.Sync();
  EXPECT_EQ(HideAt(6000, {{kA, 1}, {kA, 2}}), 0U);
  node_.replica.Apply({kMilk, unseen, {}});
  node_.Sync();
  EXPECT_EQ(HideAt(6000, {}), 1U);
  EXPECT_EQ(ValuesOf(node_.Read(kMilk)), std::vector<Bytes>{"live"});
}

TEST_F(ExpiryTest, AValueThatSomebodyMayLackStays) {
  PutUntil({kA, 1}, 5000);
  EXPECT_EQ(HideAt(6000, {}), 0U);
  EXPECT_EQ(ValuesOf(node_.Read(kMilk)), std::vector<Bytes>{"session"});
  EXPECT_EQ(node_.disk.Count(Column::kDead), 1U);
}

TEST_F(ExpiryTest, WhatWasWrittenOverItStays) {
  PutUntil({kA, 1}, 5000);
  Write({kA, 2}, "renewed");
  EXPECT_EQ(node_.disk.Count(Column::kDead), 0U) << "the note went with its version";
  EXPECT_EQ(HideAt(6000, {{kA, 1}, {kA, 2}}), 0U);
  EXPECT_EQ(ValuesOf(node_.Read(kMilk)), std::vector<Bytes>{"renewed"});
}

TEST_F(ExpiryTest, ANoteThatWasDueWhenItsValueWasReplacedGoesAlone) {
  PutUntil({kA, 1}, 5000);
  EXPECT_EQ(HideAt(6000, {}), 0U);
  Write({kA, 2}, "renewed");
  EXPECT_EQ(HideAt(6000, {{kA, 1}, {kA, 2}}), 1U);
  EXPECT_EQ(ValuesOf(node_.Read(kMilk)), std::vector<Bytes>{"renewed"});
}

// A timer can arrive after some replicas have erased the value beside it. The others must follow.
class TimedExpiryTest : public ExpiryTest {
 protected:
  TimedExpiryTest() {
    node_.ring.Adopt(
        topology::ViewWithFormat(topology::FirstView(SmallTopology(), ""), kNewestFormat));
    collector_.WatchDeadlines([this](const Bytes&, const crdt::Row& row, std::uint64_t) {
      told_ = ValuesOf(row).size();
      return true;
    });
  }
  void Add(crdt::Change change) {
    node_.replica.Apply({timed_, crdt::Updated(node_.Read(timed_), std::move(change)), {}});
    node_.Sync();
    all_.Add(node_.Read(timed_).versions.back().dot);
  }
  void AddValue(std::uint64_t sequence, std::uint64_t expires_ms) {
    crdt::Change change{{kA, sequence}, {sequence << 16}, "session", {}, {}};
    change.expires_ms = expires_ms;
    Add(std::move(change));
  }
  void AddTimer(std::uint64_t since_ms, std::uint64_t deadline_ms) {
    crdt::Header header;
    header.timers = {{since_ms, {since_ms << 16}, deadline_ms, {since_ms << 16}}};
    crdt::Change change{{kB, 1}, {since_ms << 16}, Encode(header), {}, {}};
    change.is_header = true;
    Add(std::move(change));
  }
  // Returns how many values are left.
  std::ptrdiff_t CollectAt(std::uint64_t passed_ms, std::uint64_t settled_ms) {
    const crdt::PartitionKey key = node_.PartitionOf(timed_);
    node_.replica.log().RaiseCut(key, all_, passed_ms);
    node_.replica.log().Settle(key, {SeenSnapshot(all_), settled_ms});
    std::size_t budget = 10;
    Bytes from;
    collector_.HideExpired(key, from, budget);
    node_.Sync();
    return std::ranges::count_if(node_.Read(timed_).versions, &crdt::Version::HasClientValue);
  }

  const crdt::RowKey timed_ = KeyOf("milk", kLast);
  crdt::SeenVector all_;
  std::size_t told_ = 0;
};

TEST_F(TimedExpiryTest, AValueGoesBesideATimerThatBeganTooLate) {
  AddValue(1, 5000);
  AddTimer(5500, 900'000);
  EXPECT_EQ(CollectAt(6000, 4000), 1) << "a timer that began in time may still arrive";
  EXPECT_EQ(CollectAt(6000, 6000), 0);
  EXPECT_TRUE(crdt::HasTimers(node_.Read(timed_)));
  EXPECT_EQ(told_, 1U) << "the sweeper judges what is left";
}

TEST_F(TimedExpiryTest, AValueStaysWhenATimerHasLengthenedIt) {
  AddValue(1, 5000);
  AddTimer(4500, 900'000);
  EXPECT_EQ(CollectAt(6000, 6000), 1);
}

TEST_F(TimedExpiryTest, AValueThatHasLostGoesWhateverTheTimersSay) {
  AddValue(1, 5000);
  AddValue(2, 0);
  AddTimer(4500, 900'000);
  EXPECT_EQ(CollectAt(6000, 0), 1);
  EXPECT_TRUE(node_.Read(timed_).Has({kA, 2}));
}

}  // namespace
}  // namespace meridian::local
