#include "io/process/machine_size.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "io/process/memory_governor.h"
#include "io/rocksdb/memory_plan.h"
#include "io/scratch_directory.h"

namespace meridian::io {
namespace {

class MachineSizeTest : public testing::Test {
 protected:
  void Write(const std::string& path, const std::string& text) {
    const std::filesystem::path file = root_.path().string() + path;
    std::filesystem::create_directories(file.parent_path());
    std::ofstream(file) << text;
  }

  test::ScratchDirectory root_;
};

TEST_F(MachineSizeTest, TheLeastLimitOfACgroupAndThoseAboveItCounts) {
  const std::uint64_t machine = AvailableMemoryBytes(root_.path());
  Write("/proc/self/cgroup", "0::/system.slice/meridiand@a:1.service\n");
  Write("/sys/fs/cgroup/system.slice/meridiand@a:1.service/memory.max", "max\n");
  EXPECT_EQ(AvailableMemoryBytes(root_.path()), machine);
  Write("/sys/fs/cgroup/system.slice/memory.max", "300000000\n");
  EXPECT_EQ(AvailableMemoryBytes(root_.path()), 300'000'000U);
  Write("/sys/fs/cgroup/system.slice/meridiand@a:1.service/memory.max", "200000000\n");
  EXPECT_EQ(AvailableMemoryBytes(root_.path()), 200'000'000U);
  Write("/sys/fs/cgroup/system.slice/memory.high", "150000000\n");
  EXPECT_EQ(AvailableMemoryBytes(root_.path()), 150'000'000U);
}

// In a container, the group of the process is mounted as the root.
TEST_F(MachineSizeTest, TheLimitOfACgroupOfVersion1Counts) {
  Write("/proc/self/cgroup", "5:cpu,cpuacct:/docker/a\n4:memory:/docker/a\n");
  Write("/sys/fs/cgroup/memory/memory.limit_in_bytes", "400000000\n");
  EXPECT_EQ(AvailableMemoryBytes(root_.path()), 400'000'000U);
}

TEST_F(MachineSizeTest, TheLeastQuotaOfACgroupAndThoseAboveItLowersTheCores) {
  const unsigned machine = AvailableCores(root_.path());
  Write("/proc/self/cgroup", "0::/pods/a\n");
  Write("/sys/fs/cgroup/pods/a/cpu.max", "max 100000\n");
  EXPECT_EQ(AvailableCores(root_.path()), machine);
  Write("/sys/fs/cgroup/pods/a/cpu.max", "900000000 100000\n");
  EXPECT_EQ(AvailableCores(root_.path()), machine);
  Write("/sys/fs/cgroup/pods/a/cpu.max", "110000 100000\n");
  EXPECT_EQ(AvailableCores(root_.path()), std::min(machine, 2U));
  Write("/sys/fs/cgroup/pods/cpu.max", "5000 100000\n");
  EXPECT_EQ(AvailableCores(root_.path()), 1U);
}

TEST_F(MachineSizeTest, TheQuotaOfACgroupOfVersion1LowersTheCores) {
  const unsigned machine = AvailableCores(root_.path());
  Write("/proc/self/cgroup", "6:cpuset:/other\n5:cpu,cpuacct:/docker/a\n");
  Write("/sys/fs/cgroup/cpu/other/cpu.cfs_quota_us", "1000\n");
  Write("/sys/fs/cgroup/cpu/other/cpu.cfs_period_us", "1000\n");
  Write("/sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1\n");
  Write("/sys/fs/cgroup/cpu/cpu.cfs_period_us", "250000\n");
  EXPECT_EQ(AvailableCores(root_.path()), machine);
  Write("/sys/fs/cgroup/cpu/cpu.cfs_quota_us", "250000\n");
  EXPECT_EQ(AvailableCores(root_.path()), 1U);
}

TEST(MemoryBudgetTest, NodesShareHalfOfTheMemoryButGetTheMinimum) {
  EXPECT_EQ(DefaultMemoryBudget(std::uint64_t{8} << 30, 4), std::uint64_t{1} << 30);
  EXPECT_EQ(DefaultMemoryBudget(std::uint64_t{1} << 30, 9), kMemoryBudgetMin);
}

TEST(MemoryBudgetTest, EveryPlanLeavesAReserveAndHasABlockCache) {
  for (std::uint64_t budget = kMemoryBudgetMin; budget < std::uint64_t{1} << 42;
       budget += budget / 3) {
    const MemoryPlan plan = PlanMemory(budget);
    EXPECT_LT(plan.MemtableBytesMax() + plan.row_cache_bytes + plan.block_cache_bytes,
              budget - budget / 8);
    EXPECT_GT(plan.block_cache_bytes, budget / 5);
    EXPECT_LT(plan.block_cache_bytes, budget);
  }
}

TEST(MemoryBudgetTest, TheCacheYieldsTheExcessAtOnceAndComesBackSlowly) {
  const std::uint64_t mib = 1 << 20;
  const CacheShare share{.budget_bytes = 256 * mib, .planned_bytes = 100 * mib};
  EXPECT_EQ(share.After(100 * mib, 200 * mib), 100 * mib);
  EXPECT_EQ(share.After(100 * mib, 286 * mib), 70 * mib);
  EXPECT_EQ(share.After(70 * mib, 900 * mib), 16 * mib);
  EXPECT_EQ(share.After(16 * mib, 256 * mib), 16 * mib);
  EXPECT_EQ(share.After(16 * mib, 192 * mib), 20 * mib);
}

TEST(MemoryBudgetTest, TheCacheBorrowsWhatIsUnusedAsItFillsAndGivesThatBackFirst) {
  const std::uint64_t mib = 1 << 20;
  const CacheShare share{.budget_bytes = 256 * mib, .planned_bytes = 100 * mib};
  EXPECT_EQ(share.After(100 * mib, 64 * mib, 10 * mib), 100 * mib);
  EXPECT_EQ(share.After(100 * mib, 164 * mib, 100 * mib), 115 * mib);
  EXPECT_EQ(share.After(160 * mib, 226 * mib, 160 * mib), 160 * mib);
  EXPECT_EQ(share.After(160 * mib, 244 * mib, 160 * mib), 140 * mib);
  EXPECT_EQ(share.After(160 * mib, 300 * mib, 160 * mib), 100 * mib);
}

// A process with a full cache, of whose memory a trim gives `free` back.
struct GovernedProcess {
  static constexpr std::uint64_t kMib = 1 << 20;

  std::uint64_t LookAndCountCachedMib() {
    const MemoryGovernor::Cache cache{[&] { return cached * kMib; },
                                      [&](std::uint64_t capacity) {
                                        const std::uint64_t kept =
                                            std::min(cached, capacity / kMib);
                                        free += cached - kept;
                                        cached = kept;
                                      }};
    const MemoryGovernor::Heap heap{[&] { return (cached + other + free) * kMib; },
                                    [&] {
                                      free = 0;
                                      ++trims;
                                    }};
    MemoryGovernor::Look({.budget_bytes = 256 * kMib, .planned_bytes = 100 * kMib}, cached * kMib,
                         cache, heap);
    return cached;
  }

  std::uint64_t cached = 0;
  std::uint64_t other = 0;
  std::uint64_t free = 0;
  int trims = 0;
};

TEST(MemoryBudgetTest, TheCacheDoesNotPayForFreeGapsInTheHeap) {
  GovernedProcess within_budget{.cached = 160, .other = 64, .free = 20};
  EXPECT_EQ(within_budget.LookAndCountCachedMib(), 160);
  EXPECT_EQ(within_budget.free, 0);

  GovernedProcess over_budget{.cached = 100, .other = 150, .free = 20};
  EXPECT_EQ(over_budget.LookAndCountCachedMib(), 100);
  EXPECT_EQ(over_budget.free, 0);
}

TEST(MemoryBudgetTest, WhatTheCacheYieldsGoesBackToTheSystem) {
  GovernedProcess process{.cached = 160, .other = 84, .free = 10};
  EXPECT_EQ(process.LookAndCountCachedMib(), 140);
  EXPECT_EQ(process.free, 0);
}

TEST(MemoryBudgetTest, TheHeapIsNotTrimmedWhileTheCacheLosesNothing) {
  for (GovernedProcess process : {GovernedProcess{.cached = 160, .other = 40, .free = 26},
                                  GovernedProcess{.cached = 100, .other = 140, .free = 10}}) {
    const std::uint64_t cached = process.cached;
    EXPECT_EQ(process.LookAndCountCachedMib(), cached);
    EXPECT_EQ(process.trims, 0);
  }
}

}  // namespace
}  // namespace meridian::io
