// What lines are for: counters are folded, dead actors closed, and what has ended is erased. No
// increment is lost or doubled by it, and nothing ends early.

#include <gmock/gmock.h>

#include "api/pages.h"
#include "base/fail_stop.h"
#include "sim/scenario.h"
#include "support/end_of_loading.h"

namespace meridian::sim {
namespace {

using api::Status;
using std::chrono::hours;
using std::chrono::minutes;
using std::chrono::seconds;
using testing::ElementsAre;

class LinesTest : public testing::Test {
 protected:
  api::ClientAnswer Count(ProcessId at, const Bytes& id = {}) {
    return s.Ask(at, api::Increment{kCounter, 1, id, 1, 1});
  }
  Bytes Id(int number) {
    return std::to_string(s.Ask(kEast, api::GetCounter{kCounter}).generation) + '.' +
           std::to_string(number);
  }
  void CountTen() {
    for (int i = 0; i < 10; ++i) ASSERT_EQ(Count(kWest, Id(i)).status, Status::kOk);
  }
  void StepAllClocks(Duration step) {
    for (const auto* all : {&s.cluster().nodes(), &s.cluster().gateways()}) {
      for (const ProcessId process : *all) s.StepClock(process, step);
    }
  }
  std::size_t BytesOn(ProcessId node) {
    std::size_t bytes = 0;
    for (const Column column : {Column::kData, Column::kLog, Column::kDead}) {
      OrStop(s.cluster().at(node).disk().Scan(column, {}, {}, [&](const Entry& entry) {
        bytes += entry.key.size() + entry.value.size();
        return true;
      }));
    }
    return bytes;
  }
  void ExpectEverywhere(int count) {
    for (const ProcessId node : {kEast, kWest}) {
      const api::ClientAnswer answer = s.Ask(node, api::GetCounter{kCounter});
      EXPECT_EQ(answer.status == Status::kNotFound ? 0 : std::stoi(answer.values.at(0)), count);
    }
  }
  static api::OnKey Member(const Bytes& name) {
    return {"default", "key", {}, api::MemberElement(name)};
  }
  bool Has(ProcessId at, const Bytes& name) {
    return s.Ask(at, api::Get{Member(name)}).status == Status::kOk;
  }
  void End(ProcessId at, api::Kind kind, std::uint64_t in_s) {
    EXPECT_EQ(s.Ask(at, api::Expire{{"default", "key"}, 1000 * in_s, api::EndRule::kAlways, kind})
                  .values.size(),
              1U);
  }

  const api::OnKey kCounter{"default", "key", {}, api::CounterElement()};
  const ProcessId kEast = Scenario::Node(1, 1);
  const ProcessId kWest = Scenario::Node(2, 1);
  Scenario s{{3, 1, 1, 3, 0, 2}};
};

// MERIDIAN_INCREMENTS=10000 for the figure of docs/adr/0027-lines.md.
TEST_F(LinesTest, ACounterRaisedThroughAHundredRestartsTakesLessThanAKilobyte) {
  const char* const wanted = std::getenv("MERIDIAN_INCREMENTS");
  const int each = wanted == nullptr ? 2 : std::atoi(wanted) / 100;
  for (std::uint32_t restart = 0; restart < 100; ++restart) {
    const ProcessId node = Scenario::Node(1, 1 + restart % 3);
    s.Crash(node);
    s.Restart(node);
    s.RunFor(std::chrono::milliseconds(1100));
    for (int i = 0; i < each; ++i)
      ASSERT_EQ(s.Ask(node, api::Increment{kCounter, 1, {}, 1, 0, false}).status, Status::kOk);
  }
  StepAllClocks(minutes(11));
  s.RunFor(seconds(30));
  ExpectEverywhere(100 * each);
  EXPECT_LE(BytesOn(kWest), 1024U);
  RecordProperty("bytes", static_cast<int>(BytesOn(kWest)));
}

TEST_F(LinesTest, AnIdCountsOnceForTenMinutesAndIsRefusedWhenItWasFolded) {
  const Bytes id = Id(99);
  Count(kEast, id);
  Count(kEast, "0.for-ever");
  CountTen();
  StepAllClocks(minutes(9));
  s.RunFor(seconds(15));
  EXPECT_EQ(Count(kWest, id).status, Status::kOk);
  StepAllClocks(minutes(2));
  s.RunFor(seconds(15));
  s.StepClock(kWest, -hours(3));
  EXPECT_EQ(Count(kWest, id).status, Status::kGone) << "whatever its clock says";
  EXPECT_EQ(Count(kWest, "0.for-ever").status, Status::kOk);
  ExpectEverywhere(12);
}

TEST_F(LinesTest, ARegionThatHasLostAFoldAcknowledgesNoIdThatItHides) {
  const Bytes late = Id(99);
  CountTen();
  StepAllClocks(minutes(11));
  s.RunFor(seconds(15));
  s.CutRegions(1, 2);
  for (std::uint32_t number = 1; number <= 3; ++number) {
    s.Crash(Scenario::Node(2, number));
    s.LoseDisk(Scenario::Node(2, number));
  }
  for (std::uint32_t number = 1; number <= 3; ++number) s.Restart(Scenario::Node(2, number));
  s.RunFor(seconds(10));
  ForceEndOfLoading(s, {2});
  EXPECT_EQ(Count(kWest, late).status, Status::kGone);
  EXPECT_EQ(Count(kWest, Id(100)).status, Status::kOk);
  EXPECT_EQ(Count(kWest).status, Status::kOk);
  s.Heal();
  s.RunFor(seconds(30));
  ExpectEverywhere(12);
}

TEST_F(LinesTest, ADeleteAtAnyStepOfAFoldCoversAllAndNothingLater) {
  for (int step = 0; step < 10; ++step) {
    CountTen();
    StepAllClocks(minutes(11));
    s.RunFor(seconds(step));
    ASSERT_EQ(s.Ask(kWest, api::Clear{kCounter, api::Kind::kCounter}).status, Status::kOk);
    Count(kWest);
    s.RunFor(seconds(12 - step));
    ExpectEverywhere(1);
  }
}

TEST_F(LinesTest, NothingIsFoldedWhileARegionMayStillTakeOldIds) {
  const Bytes late = Id(99);
  CountTen();
  StepAllClocks(minutes(11));
  s.RunFor(seconds(1));
  s.CutRegions(1, 2);
  s.RunFor(seconds(20));
  ASSERT_EQ(Count(kWest, late).status, Status::kOk);
  s.Heal();
  s.RunFor(seconds(40));
  ExpectEverywhere(11);
  EXPECT_LE(BytesOn(kWest), 200U);
}

TEST_F(LinesTest, DeadActorsLeaveAContextAndASiblingOfOneStays) {
  Bytes context;
  for (int restart = 0; restart < 12; ++restart) {
    context = s.Put(kEast, "key", "new", {.context = context}).context;
    if (restart == 11) s.Put(kEast, "key", "sibling");
    s.RunFor(seconds(1));
    s.Crash(kEast);
    s.Restart(kEast);
    s.RunFor(seconds(2));
  }
  StepAllClocks(hours(24));
  for (int i = 0; i < 2; ++i, s.RunFor(seconds(5)))
    context = s.Put(kEast, "key", "newer", {.context = context}).context;
  EXPECT_EQ(OrStop(crdt::DecodeRow(*s.Stored(kWest, "key"))).context.entries().size(), 3U);
  const api::ClientAnswer read = s.Get(kWest, "key");
  EXPECT_THAT(read.values, ElementsAre("sibling", "newer"));
  s.Delete(kWest, "key", {.context = read.context});
  s.RunFor(seconds(25));
  EXPECT_EQ(BytesOn(kEast), 0U);
}

TEST_F(LinesTest, WhatHasEndedIsHiddenOnTimeAndThenLeavesNothing) {
  s.Ask(kEast, api::Put{Member("milk")});
  Count(kEast);
  for (const api::Kind kind : {api::Kind::kSet, api::Kind::kCounter}) End(kEast, kind, 5);
  s.RunFor(seconds(4));
  s.Ask(kWest, api::Put{Member("eggs")});
  EXPECT_TRUE(Has(kWest, "milk"));
  s.RunFor(seconds(1));
  EXPECT_FALSE(Has(kWest, "milk") || Has(kEast, "eggs"));
  ExpectEverywhere(0);
  s.RunFor(seconds(40));
  EXPECT_EQ(BytesOn(kEast) + BytesOn(kWest), 0U);
}

TEST_F(LinesTest, TheNextLifeOfACounterKeepsNothingOfAFoldedOne) {
  CountTen();
  StepAllClocks(minutes(11));
  s.RunFor(seconds(15));
  Count(kWest);
  End(kWest, api::Kind::kCounter, 1);
  s.RunFor(seconds(2));
  EXPECT_THAT(Count(kWest).values, ElementsAre("1"));
  s.RunFor(seconds(40));
  ExpectEverywhere(1);
}

TEST_F(LinesTest, NeitherAFastClockNorACutEndsWhatWasProlongedInTime) {
  s.Ask(kEast, api::Put{Member("milk")});
  End(kEast, api::Kind::kSet, 20);
  s.StepClock(s.PrimariesOf(1, "key").front(), hours(3));
  s.RunFor(seconds(15));
  s.CutRegions(1, 2);
  End(kWest, api::Kind::kSet, 0);
  s.RunFor(seconds(30));
  EXPECT_FALSE(Has(kEast, "milk"));
  s.Heal();
  s.RunFor(seconds(30));
  EXPECT_TRUE(Has(kEast, "milk") && Has(kWest, "milk"));
}

TEST_F(LinesTest, TheCellOfAnIdOutlastsItsCounterUntilTheIdIsRefused) {
  const Bytes id = Id(1);
  Count(kWest, id);
  End(kWest, api::Kind::kCounter, 1);
  s.RunFor(seconds(30));
  EXPECT_EQ(Count(kEast, id).status, Status::kOk);
  ExpectEverywhere(0);
  StepAllClocks(hours(2));
  EXPECT_EQ(Count(kEast, id).status, Status::kGone);
}

}  // namespace
}  // namespace meridian::sim
