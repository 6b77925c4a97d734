#include "local/replica/incarnations.h"

#include <gtest/gtest.h>

#include <set>

#include "base/random.h"
#include "support/local_node.h"

namespace meridian::local {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr std::uint32_t kNoon = 1'700'000'000;

Moment AfterNoon(Duration after_noon) {
  return {Instant(seconds(5) + after_noon), WallTime(seconds(kNoon) + after_noon)};
}

struct Process {
  Process(const MemoryDisk& from, Moment now) : disk(from) {
    incarnations.Load();
    incarnations.StartClock(now);
  }
  void Sync() { disk.Apply(turn.Take().writes); }

  MemoryDisk disk;
  Turn turn{NodeOf(1), disk};
  Incarnations incarnations{turn};
};

MemoryDisk DiskStartedAt(Duration after_noon) {
  Process process({}, AfterNoon(after_noon));
  process.incarnations.Begin(AfterNoon(after_noon + seconds(1)).monotonic, 0, 0);
  process.Sync();
  return process.disk;
}

TEST(IncarnationsTest, AnEmptyDiskWaitsForTheNextSecond) {
  Process process({}, AfterNoon(milliseconds(300)));
  EXPECT_FALSE(process.incarnations.MayBegin(AfterNoon(milliseconds(999)).monotonic));
  EXPECT_EQ(process.incarnations.NextDeadline(), AfterNoon(seconds(1)).monotonic);
  EXPECT_TRUE(process.incarnations.MayBegin(AfterNoon(seconds(1)).monotonic));
  EXPECT_EQ(process.incarnations.Begin(AfterNoon(seconds(1)).monotonic, 0, 17), kNoon + 1);
}

TEST(IncarnationsTest, OneThatTheClockHasNotReachedIsStoredWhenItHas) {
  Process process({}, AfterNoon({}));
  process.incarnations.Begin(AfterNoon(seconds(1)).monotonic, 0, 0);
  process.Sync();
  EXPECT_EQ(process.incarnations.Claim(kNoon + 2), std::nullopt);
  EXPECT_EQ(process.incarnations.NextDeadline(), AfterNoon(seconds(2)).monotonic);
  process.incarnations.Tick(AfterNoon(seconds(2)));
  EXPECT_EQ(process.incarnations.latest(), kNoon + 2);
  EXPECT_EQ(process.incarnations.Claim(kNoon + 2), process.turn.Open());
  EXPECT_EQ(process.incarnations.NextDeadline(), kNever);
}

TEST(IncarnationsTest, AnOrdinaryRestartHasTwoAtOnce) {
  const Moment now = AfterNoon(seconds(3600));
  Process process(DiskStartedAt({}), now);
  ASSERT_TRUE(process.incarnations.MayBegin(now.monotonic));
  EXPECT_TRUE(process.incarnations.Claim(process.incarnations.Begin(now.monotonic, 0, 17) + 1));
}

TEST(IncarnationsTest, AClockThatIsBehindIsNotWaitedFor) {
  const auto first = [](const MemoryDisk& disk, std::uint32_t known, std::uint64_t chance) {
    Process process(disk, AfterNoon({}));
    const std::uint32_t drawn =
        process.incarnations.Begin(AfterNoon(seconds(1)).monotonic, known, chance);
    EXPECT_TRUE(process.incarnations.Claim(drawn + 1));
    return drawn;
  };
  EXPECT_EQ(first(DiskStartedAt(seconds(500)), 0, 0), kNoon + 502);
  EXPECT_EQ(first(DiskStartedAt(seconds(500)), 0, 17), kNoon + 519);
  EXPECT_EQ(first(DiskStartedAt({}), 0, 17), kNoon + 19) << "the clock has repeated itself";
  EXPECT_EQ(first({}, kNoon + 900, 17), kNoon + 918);
}

// No peer remembers anything, and each run claims as many as it can.
TEST(IncarnationsTest, NoneIsUsedTwiceHoweverSoonDisksAreLostOrPutBack) {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    Random random(seed);
    std::set<std::uint32_t> used;
    std::vector<MemoryDisk> disks(1);
    for (Duration time{}; time < seconds(50);) {
      Process process(disks[random.Below(disks.size())], AfterNoon(time));
      std::uint32_t next = 0;
      const Duration ends = time + milliseconds(random.Between(10, 4000));
      for (; time < ends; time += milliseconds(random.Between(1, 300))) {
        process.incarnations.Tick(AfterNoon(time));
        if (!process.incarnations.MayBegin(AfterNoon(time).monotonic)) continue;
        if (next == 0)
          next = process.incarnations.Begin(AfterNoon(time).monotonic, 0, random.Next());
        for (; process.incarnations.Claim(next); ++next) {
          ASSERT_TRUE(used.insert(next).second) << "seed " << seed;
        }
      }
      process.Sync();
      disks.push_back(process.disk);
    }
    EXPECT_GT(used.size(), 20U);
  }
}

}  // namespace
}  // namespace meridian::local
