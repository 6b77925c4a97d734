// The log of a home: the schedules that break simpler rules, random ones, and runs of whole
// regions. scripts/weaken-rules shows that each written schedule fails without its rule.

#include <gmock/gmock.h>

#include "sim/homelog/log_schedule.h"
#include "sim/simulation.h"

namespace meridian::sim {
namespace {

void ExpectSoundLog(const std::string& schedule, std::uint64_t seeds = 12) {
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    ASSERT_THAT(RunLogSchedule(seed, schedule).violations, testing::IsEmpty()) << "seed " << seed;
  }
}

TEST(HomeLogTest, ADeposedHomeUndoesWhatOnlyItHolds) {
  ExpectSoundLog("region ABC, A MOVE, cut A, A MOVE, A DEL, A PUSH, wait, wait");
}

TEST(HomeLogTest, ARegionThatLacksAnAnsweredWriteIsNotElected) {
  ExpectSoundLog("region ABC, cut C, A PUSH, A PUSH, cut A, heal, cut A, wait, wait");
}

TEST(HomeLogTest, OnlyReadsRelyOnTheClockOfADeposedHome) {
  ExpectSoundLog(
      "region ABC, cut A, skew B, skew C, A PROBE, BC PUSH, A PROBE, A PUSH, BC PUSH, A PROBE");
}

TEST(HomeLogTest, AnElectionWaitsForTheLease) {
  ExpectSoundLog("node ABC, cut A, promote B, promote C, BC PUSH, BC PUSH, A PUSH");
}

std::size_t SeedsThatBreak(const std::string& schedule) {
  std::size_t broken = 0;
  for (std::uint64_t seed = 1; seed <= 12; ++seed)
    broken += RunLogSchedule(seed, schedule).violations.empty() ? 0U : 1U;
  return broken;
}

TEST(HomeLogTest, ALeaseThatOutlastsTheElectionIsFound) {
  const std::string steps = "cut A, wait, BC PUSH, BC PUSH, A READ";
  ExpectSoundLog("region ABC, " + steps);
  EXPECT_GT(SeedsThatBreak("region ABC, stretch A, " + steps), 0U);
}

TEST(HomeLogTest, AReadThatPassesAnUncommittedWriteIsFound) {
  ExpectSoundLog("region ABC, cut A, A PUSH, A READ");
  ExpectSoundLog("region ABC, cut A, A PUSH, switch A, switch A, A READ");
  EXPECT_GT(SeedsThatBreak("region ABC, peek, cut A, A PUSH, A READ"), 0U);
}

TEST(HomeLogTest, AnAnswerThatAStandbyReleasesWithoutItsEntryIsFound) {
  ExpectSoundLog("region ABC, lose append BC, AA PUSH");
  EXPECT_GT(SeedsThatBreak("region ABC, rush, lose append BC, AA PUSH"), 0U);
}

// In some seeds the network or a failed transaction costs the lease anyway.
TEST(HomeLogTest, EchoesKeepTheLeaseOnlyBehindALargeEntryAndOnlyForAWhile) {
  EXPECT_LE(SeedsThatBreak("node ABC, enlarge, clog BC, AAA PUSH, wait, serves"), 3U);
  EXPECT_EQ(SeedsThatBreak("node ABC, clog BC, AAA PUSH, wait, serves"), 12U);
  EXPECT_EQ(SeedsThatBreak(
                "node ABC, enlarge, clog BC, A PUSH, wait, A PUSH, wait, A PUSH, wait, serves"),
            12U);
}

TEST(HomeLogTest, ABusyHomeIsWaitedForButNotWithoutEnd) {
  // Without the notices it is deposed, unless an election is still undecided or it wins again.
  EXPECT_GE(SeedsThatBreak("region ABC, lose append BC, wait, wait, leads A"), 10U);
  EXPECT_EQ(SeedsThatBreak("region ABC, lose append BC, busy AA, leads A"), 0U);
  EXPECT_EQ(SeedsThatBreak("region ABC, lose append BC, busy AAAAA, leads A"), 12U);
}

TEST(HomeLogTest, AnEchoOfWhatWasNotHeardIsFound) {
  const std::string steps =
      "enlarge, AAA PUSH, lose append BC, wait, cut A, heal, cut A, promote B, B PUSH, B PUSH, A "
      "PUSH";
  ExpectSoundLog("node ABC, " + steps);
  EXPECT_GT(SeedsThatBreak("node ABC, forge, " + steps), 0U);
}

TEST(HomeLogTest, AnIsolatedHomeOfThreeStops) {
  ExpectSoundLog("node ABC, cut A, wait, promote B, promote C, BC PUSH, BC PUSH, A PUSH");
}

TEST(HomeLogTest, ANewSequencerWaitsForALeaseThatItHasNotGiven) {
  ExpectSoundLog(
      "node ABC, cut A, crash B, crash C, promote B, promote C, BC PUSH, BC PUSH, A PUSH");
}

TEST(HomeLogTest, AnIsolatedHomeDoesNotDropItsLeaseWithAVoter) {
  ExpectSoundLog("node ABC, lose append BC, drop C, wait, cut A, promote B, wait, B PUSH, A PUSH");
}

TEST(HomeLogTest, ARestoredRegionDoesNotElectOneThatLacksAnAnsweredWrite) {
  ExpectSoundLog(
      "region ABC, save B, cut C, A PUSH, A PUSH, cut A, restore B, heal, cut A, wait, wait, "
      "BC PUSH");
}

TEST(HomeLogTest, RemovingAWipedStandbyReleasesNoReply) {
  ExpectSoundLog("region AB, lose append B, A PUSH, destroy B, wait");
}

TEST(HomeLogTest, ALatePageOverwritesNothing) {
  std::string schedule = "region ABC";
  for (int i = 0; i < 8; ++i) schedule += ", A PUSH";
  schedule += ", slow append C, destroy C";
  for (int i = 0; i < 30; ++i) schedule += ", A MOVE";
  ExpectSoundLog(schedule, 30);
}

TEST(HomeLogTest, APageThatOvertakesAnotherLeavesNoGap) {
  std::string schedule = "region ABC";
  for (int i = 0; i < 10; ++i) schedule += ", AAAAAAAA PUSH";
  ExpectSoundLog(schedule + ", destroy C, A MOVE, A DEL, switch A, A MOVE, switch C, A MOVE");
}

TEST(HomeLogTest, StandbysAreNotErasedForEntriesThatAreNotCommitted) {
  ExpectSoundLog(
      "region ABC, A PUSH, lose append BC, A MOVE, A MOVE, trim A, heal, lose report A, A READ, "
      "A READ, destroy A");
}

TEST(HomeLogTest, AVoterThatIsCopiedAnewKeepsItsVote) {
  ExpectSoundLog(
      "region ABC, cut C, A PUSH, A PUSH, trim A, trim B, destroy A, heal, wait, wait, wait, "
      "serves");
}

TEST(HomeLogTest, TheOldMajorityDoesNotOverturnAForcedPromotion) {
  ExpectSoundLog(
      "node ABC, cut C, wait, force C, C PUSH, heal, lose append AB, wait, cut C, promote A, wait, "
      "A PUSH");
}

TEST(HomeLogTest, AWipedFirstHomeBeginsNoSecondLog) {
  ExpectSoundLog("region ABC, A PUSH, A PUSH, destroy A, wait, ABC PUSH");
}

TEST(HomeLogTest, AnOldHomeListsWhatAForceHasLost) {
  ExpectSoundLog("node AB, A PUSH, cut A, A PUSH, A PUSH, wait, force B, B PUSH, A PUSH");
}

TEST(HomeLogTest, AnOldHomeListsWhatAForceHasLostAfterOrDuringItsNewCopy) {
  const std::string before =
      "node AB, A PUSH, move B, wait, lose append A, B PUSH, B PUSH, trim B, heal, ";
  const std::string after = ", cut B, destroy B, wait, force B, B PUSH";
  ExpectSoundLog(before + "wait" + after);
  ExpectSoundLog(before + "slow append A, B READ, B READ" + after);
}

TEST(HomeLogTest, AnOldHomeListsNothingIfItsNewCopyHasItsWrites) {
  ExpectSoundLog(
      "node ABC, A PUSH, move B, wait, lose append A, B PUSH, B PUSH, trim B, heal, slow append A, "
      "B READ, B READ, cut B, destroy B, wait, force C, C PUSH, heal, wait, wait, unlisted A");
}

// One node of C last saw it being copied. It takes over when C leaves, and alone has a write.
TEST(HomeLogTest, ANewSequencerDoesNotGiveTheCopyUpOnAStateThatItSawLongBefore) {
  ExpectSoundLog(
      "node ABC, lose append C, A PUSH, A PUSH, trim A, heal, lose report A, A READ, switch C, "
      "heal, wait, move C, wait, lose append AB, C PUSH, drop C, wait, switch C, leads C");
}

TEST(HomeLogTest, RandomSchedulesKeepThePromises) {
  std::size_t pushes = 0;
  for (std::uint64_t seed = 1; seed <= 150; ++seed) {
    const LogReport report = RunLogSchedule(seed);
    ASSERT_THAT(report.violations, testing::IsEmpty()) << "--home-log --seed " << seed;
    pushes += report.pushes;
  }
  EXPECT_GT(pushes, 600U);
}

// 1397: an old home that was copied anew forgot that it had run writes, which a force then lost.
// The others: the checker took a force for harmless although the old home had gained a third voter.
TEST(HomeLogTest, SeedsThatFailedKeepThePromisesNow) {
  for (const std::uint64_t seed : {1397U, 6500791U, 6500806U, 6502773U})
    EXPECT_THAT(RunLogSchedule(seed).violations, testing::IsEmpty()) << seed;
}

TEST(FailoverSwarmTest, SeedsKeepThePromises) {
  std::size_t judged = 0;
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    const RunReport report = RunSeed(seed, {.failovers = true});
    EXPECT_THAT(report.violations, testing::IsEmpty()) << "--failovers --seed " << seed;
    judged += report.figures.home.judged;
  }
  EXPECT_GT(judged, 300U);
}

TEST(FailoverSwarmTest, CrowdsThatShareRequestsKeepThePromises) {
  std::size_t judged = 0;
  for (std::uint64_t seed = 1; seed <= 2; ++seed) {
    const RunReport report = RunSeed(seed, {.failovers = true, .crowds = true});
    EXPECT_THAT(report.violations, testing::IsEmpty()) << "--failovers --crowds --seed " << seed;
    judged += report.figures.home.judged;
  }
  EXPECT_GT(judged, 300U);
}

TEST(FailoverSwarmTest, ASeedLeavesOneTrace) {
  const RunOptions options{.failovers = true, .storm = std::chrono::seconds(8)};
  EXPECT_EQ(RunSeed(1, options).trace_hash, RunSeed(1, options).trace_hash);
}

TEST(PlantedBugsInFailoversTest, APopThatSharesItsReceiptIsFound) {
  const auto is_doubled = [](const std::string& said) { return said.starts_with("doubled: "); };
  for (std::uint64_t seed = 10; seed < 40; ++seed) {
    const RunReport report = RunSeed(seed, {.plant = Plant::kSharePops});
    if (std::ranges::any_of(report.violations, is_doubled)) return;
  }
  FAIL() << "no seed has shown it";
}

TEST(PlantedBugsInFailoversTest, AnEntryThatLacksARowIsFound) {
  const RunReport report = RunSeed(1, {.plant = Plant::kTearEntries,
                                       .storm = std::chrono::seconds(2),
                                       .quiet_within = std::chrono::seconds(20)});
  EXPECT_THAT(report.violations, testing::Contains(testing::HasSubstr("the home's rows differ")));
}

}  // namespace
}  // namespace meridian::sim
