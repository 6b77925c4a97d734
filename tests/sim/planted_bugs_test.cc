// The checkers are checked: a bug is planted outside the machines, and a checker must find it
// within 200 seeds.
//
// Each run has a process of its own: a planted bug may also trip a check of the machines
// themselves, which ends the process. That does not count; the seeds go on until a checker speaks.
//
// Plant::kHidePromises needs a written schedule, which is in stale_sequencer_test.cc.

#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>

#include "sim/simulation.h"

namespace meridian::sim {
namespace {

constexpr std::uint64_t kSeeds = 200;
constexpr std::uint64_t kVariations = 100;
constexpr const char* kNotLinearizable = "not linearizable: ";

// The first line of what the checkers said; empty when they said nothing.
std::string RunApart(std::uint64_t seed, std::uint64_t variation, Plant plant, bool needs_redis) {
  int ends[2];
  if (pipe(ends) != 0) return {};
  const pid_t child = fork();
  if (child == 0) {
    // A machine's own failed check is expected here; it would only look like a failure.
    if (std::freopen("/dev/null", "w", stderr) == nullptr) _exit(2);
    RunOptions options;
    options.plant = plant;
    options.variation = variation;
    const bool needs_order = plant == Plant::kHideVotes || plant == Plant::kDenyConditional ||
                             plant == Plant::kDenyTransactions || plant == Plant::kHideOpenVotes;
    if (needs_order) options.ordered = true;
    if (needs_redis) options.redis = true;
    options.quiet_within = std::chrono::seconds(60);
    if (plant >= Plant::kForgetHomeReceipts && plant <= Plant::kHideGaps) {
      options.storm = std::chrono::seconds(8);
      options.quiet_within = std::chrono::seconds(80);  // A pop may be owed for a minute.
    }
    const RunReport report = RunSeed(seed, options);
    const std::string said = report.violations.empty() ? "" : report.violations.front();
    _exit(write(ends[1], said.data(), said.size()) < 0 ? 2 : 0);
  }
  close(ends[1]);
  std::string said;
  char buffer[512];
  for (ssize_t n = 0; (n = read(ends[0], buffer, sizeof buffer)) > 0;) {
    said.append(buffer, static_cast<std::size_t>(n));
  }
  close(ends[0]);
  waitpid(child, nullptr, 0);
  return said;
}

// Found in these words, by the checker that is to find it. `first` is where to begin: few seeds
// show some bugs, and each takes a second. Any change of the machines moves a seed's schedule, but
// its faults still suit the bug. So variations of the first seed alternate with the later seeds.
void ExpectFound(Plant plant, const std::string& words = "", std::uint64_t first = 1,
                 std::uint64_t first_variation = 0) {
  const auto finds = [&](std::uint64_t seed, std::uint64_t variation) {
    const std::string said = RunApart(seed, variation, plant, words == kNotLinearizable);
    if (said.empty() || said.find(words) == std::string::npos) return false;
    std::printf("found by seed %llu, variation %llu: %s\n", static_cast<unsigned long long>(seed),
                static_cast<unsigned long long>(variation), said.c_str());
    return true;
  };
  for (std::uint64_t i = 0; i < kSeeds; ++i) {
    if (i < kVariations && finds(first, first_variation + i)) return;
    if (i + 1 < kSeeds && finds(first + i + 1, 0)) return;
  }
  FAIL() << "not found by " << kSeeds << " seeds";
}

TEST(PlantedBugsTest, AcknowledgingBeforeTheSyncIsFound) {
  ExpectFound(Plant::kAckBeforeSync);
}

TEST(PlantedBugsTest, ReusingAnIncarnationAfterALostTailIsFound) {
  ExpectFound(Plant::kReuseIncarnation, "", 53, 26);
}

TEST(PlantedBugsTest, AnExpireThatWritesTheValueAgainIsFound) {
  ExpectFound(Plant::kExpireByCopy, "wrong pair: ");
}

TEST(PlantedBugsTest, AnIncrementThatSetsTheScoreIsFound) {
  ExpectFound(Plant::kSetScores, "wrong pair: ");
}

TEST(PlantedBugsTest, AnUpdateThatWritesItsResultIsFound) {
  ExpectFound(Plant::kWriteResults, "wrong pair: ");
}

TEST(PlantedBugsTest, ARankingWithoutTheTransactionsOwnWritesIsFound) {
  ExpectFound(Plant::kStaleRankings, kNotLinearizable, 2);
}

TEST(PlantedBugsTest, ConcurrentBlocksOfASketchMergeInPart) {
  ExpectFound(Plant::kMergeHalf, "wrong sketch: ");
}

TEST(PlantedBugsTest, AnIndexThatCountsEachArrivalAsAKeyIsFound) {
  ExpectFound(Plant::kCountArrivals, "miscounted: ");
}

TEST(PlantedBugsTest, ASumThatAddsEachArrivalIsFound) {
  ExpectFound(Plant::kSumArrivals, "missummed: ", 7);
}

TEST(PlantedBugsTest, AListThatLeavesALiveCellOutIsFound) {
  ExpectFound(Plant::kUnlistCells, "unlisted: ", 7);
}

TEST(PlantedBugsTest, AFeedThatLeavesMembersOutIsFound) {
  ExpectFound(Plant::kHideMembers, "unmirrored: ", 11);
}

TEST(PlantedBugsTest, MarkingSeenFromAContextIsFound) {
  ExpectFound(Plant::kSeenFromContext);
}

TEST(PlantedBugsTest, AHintThatIsDroppedBeforeItIsHomeIsFound) {
  ExpectFound(Plant::kLoseRows, "was dropped when", 31);
}

TEST(PlantedBugsTest, WritesThatAreSeenAndNotKeptAreFoundByTheAudit) {
  ExpectFound(Plant::kDropVersions, " mend ", 303);
}

TEST(PlantedBugsTest, ReadsThatDoNotShowWhatAQuorumHoldsAreFound) {
  ExpectFound(Plant::kHideRows, "stale: ", 285, 9);
}

TEST(PlantedBugsTest, DeletesThatCoverLessThanAQuorumHoldsAreFound) {
  ExpectFound(Plant::kDeleteUnread, "undeleted: ", 219, 15);
}

TEST(PlantedBugsTest, TwoLayoutsOfOneEpochAreFound) {
  ExpectFound(Plant::kAlterViews, "has another layout of epoch", 2);
}

TEST(PlantedBugsTest, WritesThatASleeperDoesAfterTheirClientWasAnsweredAreFound) {
  ExpectFound(Plant::kForgetEnds, "late: ", 63, 13);
}

TEST(PlantedBugsTest, RowsThatStayWithAFormerOwnerAreFound) {
  ExpectFound(Plant::kKeepRows, "has a row of partition", 9);
}

TEST(PlantedBugsTest, LogRowsThatStayWithAFormerOwnerAreFound) {
  ExpectFound(Plant::kKeepLogRows, "has a log row of partition", 4);
}

TEST(PlantedBugsTest, TreesThatStayWithAFormerOwnerAreFound) {
  ExpectFound(Plant::kKeepTrees, "has a piece of a tree of partition", 4);
}

TEST(PlantedBugsTest, TreesThatLackChangesAfterARestartAreFound) {
  ExpectFound(Plant::kForgetTreeChanges, "the audit of ", 1);
}

TEST(PlantedBugsTest, ReadsThatWaitForTheDiskAreFound) {
  ExpectFound(Plant::kHideMisses, "blocked: ");
}

TEST(PlantedBugsTest, NodesThatAreClearedWhileTheyHoldRowsAreFound) {
  ExpectFound(Plant::kClearEarly, "unasked: ", 9, 33);
}

TEST(PlantedBugsTest, RevocationsThatAreOnlyPushedAreFound) {
  ExpectFound(Plant::kPushOnly, "lacks the revocation", 6);
}

TEST(PlantedBugsTest, NotesThatStayWithAFormerOwnerAreFound) {
  ExpectFound(Plant::kKeepNotes, "has a note of partition", 4);
}

TEST(PlantedBugsTest, RemovalsThatCoverWhatNobodyObservedAreFound) {
  ExpectFound(Plant::kDeleteAgain, "gone: ", 239);
}

TEST(PlantedBugsTest, IncrementsThatCountAsOftenAsTheyAreTriedAreFound) {
  ExpectFound(Plant::kForgetIds, "miscounted: ");
}

TEST(PlantedBugsTest, RefusedPutsThatTakeEffectAreFound) {
  ExpectFound(Plant::kDenyPlain, "surfaced: ");
}

TEST(PlantedBugsTest, RefusedTypedWritesThatTakeEffectAreFound) {
  ExpectFound(Plant::kDenyTyped, "surfaced: ", 7);
}

TEST(PlantedBugsTest, RefusedIncrementsThatTakeEffectAreFound) {
  ExpectFound(Plant::kDenyTyped, "miscounted: ", 16, 1);
}

TEST(PlantedBugsTest, RefusedConditionalWritesThatTakeEffectAreFound) {
  ExpectFound(Plant::kDenyConditional, "surfaced: ", 222, 48);
}

TEST(PlantedBugsTest, RefusedTransactionsThatTakeEffectAreFound) {
  ExpectFound(Plant::kDenyTransactions, "surfaced: ", 16, 27);
}

TEST(PlantedBugsTest, TrimmingWhatNotAllRegionsHaveOverwrittenIsFound) {
  ExpectFound(Plant::kCutUnasked, "trimmed: ", 4);
}

TEST(PlantedBugsTest, ClosingInOneRoundIsFound) {
  ExpectFound(Plant::kCloseInOneRound, "miscounted: ", 213, 50);
}

TEST(PlantedBugsTest, TakingARowInFlightForALostOneIsFound) {
  ExpectFound(Plant::kSeeTheFuture, "the audit between regions has", 4, 3);
}

TEST(PlantedBugsTest, RowsThatAreAcknowledgedWithoutAListForThemAreFound) {
  ExpectFound(Plant::kAckWithoutList, "claimed: ", 70);
}

TEST(PlantedBugsTest, AMajorityOfOneLayoutWhilePartitionsMoveIsFound) {
  ExpectFound(Plant::kCountOneLayout, "", 592, 13);
}

TEST(PlantedBugsTest, ARegionThatAnswersReadsBeforeItIsCompleteIsFound) {
  ExpectFound(Plant::kOpenEarly, "early: ", 11);
}

TEST(PlantedBugsTest, VotesThatAreNotToldAreFound) {
  ExpectFound(Plant::kHideVotes, "unordered: ", 594, 25);
}

TEST(PlantedBugsTest, BarriersThatHideTheirSeenVectorAreFound) {
  ExpectFound(Plant::kHideSeen, kNotLinearizable, 8, 3);
}

TEST(PlantedBugsTest, AVoteForADeclinedOfferIsFound) {
  ExpectFound(Plant::kDenyVotes, "names two versions", 13);
}

TEST(PlantedBugsTest, ARetryThatRunsAWriteAgainIsFound) {
  ExpectFound(Plant::kHideReceipts, kNotLinearizable, 1, 1);
}

TEST(PlantedBugsTest, ANodeThatDoesNotNoticeItsStarvationIsFound) {
  ExpectFound(Plant::kHideStalls, "starvation: ", 7);
}

TEST(PlantedBugsTest, ReadsThatDoNotWaitForOpenVotesAreFound) {
  ExpectFound(Plant::kHideOpenVotes, "stale: a quorum read");
}

TEST(PlantedBugsTest, HiddenVotesAreFoundByRedisClients) {
  ExpectFound(Plant::kHideVotes, kNotLinearizable, 216, 5);
}

TEST(PlantedBugsTest, ConcurrentVersionsOfACellThatAreAddedUpAreFound) {
  ExpectFound(Plant::kAddVersionsUp, "miscounted: ", 42, 3);
}

TEST(PlantedBugsTest, ARegionThatReturnsAndKeepsWhatWasDeletedIsFound) {
  ExpectFound(Plant::kKeepDeleted, "resurrected: ", 7);
}

TEST(PlantedBugsTest, AnExpiredWinnerThatIsErasedBeforeItsLoserArrivesIsFound) {
  ExpectFound(Plant::kEraseAtCut, "uncovered: ", 8, 2);
}

TEST(PlantedBugsTest, AnUpgradeThatIsFinalizedBesideThePreviousReleaseIsFound) {
  ExpectFound(Plant::kFinalizeEarly, "finalized: ");
  ExpectFound(Plant::kFinalizeBeside05, "still runs release 0.5");
}

TEST(PlantedBugsTest, AGlobalWriteThatOnlyOneRegionHoldsIsFound) {
  ExpectFound(Plant::kConfirmEarly, "minority: ");
}

TEST(PlantedBugsTest, AGlobalReadThatMissesAGlobalWriteIsFound) {
  ExpectFound(Plant::kHideRemoteRows, "unseen: ", 50, 27);
}

TEST(PlantedBugsTest, AStaleRegionThatIsCalledSafeIsFound) {
  ExpectFound(Plant::kForgetGoals, "called safe: ", 87);
}

TEST(PlantedBugsTest, ALossWindowThatIsTooShortIsFound) {
  ExpectFound(Plant::kFreshWatermarks, "understated: ", 5);
}

TEST(PlantedBugsTest, AFillThatTakesTheFloorFirstIsFound) {
  ExpectFound(Plant::kFloorFirst, "vanished: ", 2);
}

TEST(PlantedBugsTest, ARequestThatAHomeRunsTwiceIsFound) {
  ExpectFound(Plant::kForgetHomeReceipts, "miscounted: the home", 2);
}

TEST(PlantedBugsTest, ARequestThatLeavesNoReceiptForChangingNothingIsFound) {
  ExpectFound(Plant::kSkipIdleReceipts, "no order explains the home", 26, 21);
}

TEST(PlantedBugsTest, PopsThatAreNotPutBackAreFound) {
  ExpectFound(Plant::kKeepPops, "lost: ", 2);
}

TEST(PlantedBugsTest, PopsThatArePutBackAlthoughDeliveredAreFound) {
  ExpectFound(Plant::kReturnDelivered, "doubled: ", 6);
}

TEST(PlantedBugsTest, OutcomesThatAreLeftUnknownTooEarlyAreFound) {
  ExpectFound(Plant::kGiveUpEarly, "given up: ");
}

TEST(PlantedBugsTest, WaitersThatAreNotWokenAreFound) {
  ExpectFound(Plant::kOversleep, "which has elements", 3000054);
}

TEST(PlantedBugsTest, PagesThatAreNeverErasedAreFound) {
  ExpectFound(Plant::kKeepPages, "pages that no key reaches", 3000053);
}

TEST(PlantedBugsTest, SweepsThatDoNotCountKeysAreFound) {
  ExpectFound(Plant::kSweepUncounted, "of the home counts ", 3000054);
}

TEST(PlantedBugsTest, GapsAmongPublicationsThatAreNotToldAreFound) {
  ExpectFound(Plant::kHideGaps, "missed: ", 5);
}

}  // namespace
}  // namespace meridian::sim
