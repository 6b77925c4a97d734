#include "local/transfer/peer_clocks.h"

#include <gtest/gtest.h>

namespace meridian::local {
namespace {

using std::chrono::seconds;

Moment ClockAtSecond(std::int64_t second) {
  return {Instant(seconds(second)), WallTime(seconds(second))};
}

ProcessId ClockPeer(std::uint32_t number) {
  return {{1}, Role::kNode, number};
}

TEST(PeerClocksTest, ClocksThatAgreeOrAreBehindSayNothing) {
  PeerClocks clocks;
  EXPECT_EQ(clocks.IncarnationReached(ClockAtSecond(1000)), 0U);
  clocks.Add(ClockAtSecond(1000), ClockPeer(2), 1'000'100);
  clocks.Add(ClockAtSecond(1000), ClockPeer(3), 500'000);
  EXPECT_EQ(clocks.IncarnationReached(ClockAtSecond(1001)), 0U);
}

TEST(PeerClocksTest, APeersClockRunsOnAfterItWasTold) {
  PeerClocks clocks;
  clocks.Add(ClockAtSecond(1000), ClockPeer(2), 1'015'000);
  EXPECT_EQ(clocks.IncarnationReached(ClockAtSecond(1002)), 1017U);
}

TEST(PeerClocksTest, OneClockThatIsFarAheadIsOutvoted) {
  PeerClocks clocks;
  clocks.Add(ClockAtSecond(1000), ClockPeer(2), UINT64_MAX);
  clocks.Add(ClockAtSecond(1000), ClockPeer(3), 1'015'000);
  EXPECT_EQ(clocks.IncarnationReached(ClockAtSecond(1000)), 1015U);
}

}  // namespace
}  // namespace meridian::local
