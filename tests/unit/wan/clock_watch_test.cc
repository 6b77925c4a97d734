#include "wan/clock_watch.h"

#include <gtest/gtest.h>

#include "base/peer_clock.h"
#include "support/three_regions.h"

namespace meridian::wan {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

local::SeenReport ReportOfClock(Duration asked, Duration shown) {
  local::SeenReport report;
  report.asked_at_us = PeerClock::Told(At(asked).monotonic);
  report.clock_ms = EpochMilliseconds(At(shown).wall);
  return report;
}

TEST(ClockWatchTest, AReportThatWaitedInAQueueProvesNoOffset) {
  ClockWatch watch;
  watch.OnReport(At(30s), Node(1), ReportOfClock(0s, 1s));
  watch.OnReport(At(30s), Node(2), ReportOfClock(0s, 29s));
  watch.OnReport(At(30s), Node(3), ReportOfClock(29s, 90s));
  watch.OnReport(At(30s), Node(4), ReportOfClock(99s, 99s));
  const auto nodes = watch.Nodes(At(31s));
  EXPECT_EQ(nodes.at(Node(1)).Proven(), 0s);
  EXPECT_EQ(nodes.at(Node(2)).Proven(), 0s);
  EXPECT_EQ(nodes.at(Node(3)).Proven(), 60s);
  EXPECT_FALSE(nodes.contains(Node(4))) << "This gateway has given no such order.";
  EXPECT_TRUE(watch.Nodes(At(36s)).empty());
}

TEST(ClockWatchTest, AnOldWatermarkProvesNothingAndAStepOfItsOwnClockShowsAtOnce) {
  ClockWatch watch;
  Heartbeat beat;
  beat.complete_until_ms = EpochMilliseconds(At(0s).wall);
  watch.OnHeartbeat(At(60s), Gateway(kEu), beat);
  EXPECT_EQ(watch.RegionsAhead(At(60s)).at(kEu), 0s);
  EXPECT_EQ(watch.RegionsAhead({At(60s).monotonic, At(60s).wall - 1h}).at(kEu), 59min);
  EXPECT_TRUE(watch.RegionsAhead(At(66s)).empty());
}

}  // namespace
}  // namespace meridian::wan
