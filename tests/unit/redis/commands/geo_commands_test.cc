#include <algorithm>
#include <cmath>

#include "base/random.h"
#include "redis/geohash.h"
#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

// The expected numbers are those that redis-server 7.0 replies with.
class GeoCommandsTest : public RedisFixture {
 protected:
  GeoCommandsTest() { Say("GEOADD g 13.361389 38.115556 west 15.087269 37.502669 east"); }
};

// Every fourth lies at an end.
double DrawDegrees(Random& random, double max) {
  const double fraction = static_cast<double>(random.Below(2'000'001)) / 1e6 - 1;
  return max * (random.OneIn(4) ? std::copysign(1, fraction) : fraction);
}

TEST(GeohashTest, FewCellsHoldEachPointOfAnAreaOnce) {
  static constexpr double kTop = 85.05112878;
  Random random(2);
  int contained = 0;
  for (int round = 0; round < 3000; ++round) {
    const double meters = std::ldexp(1 + std::abs(DrawDegrees(random, 1)), round % 26);
    const GeoArea area{{DrawDegrees(random, 180), DrawDegrees(random, kTop)},
                       random.OneIn(2),
                       meters,
                       meters * std::abs(DrawDegrees(random, 4)),
                       meters * std::abs(DrawDegrees(random, 4))};
    const std::vector<GeoCell> cells = area.Cells();
    ASSERT_LE(cells.size(), 16U);
    for (int i = 0; i < 30; ++i) {
      const double spread = meters / 1e5 * (i % 2 == 0 ? 1 : 12);
      const auto score = GeoScoreOf(
          {std::remainder(area.center.longitude + DrawDegrees(random, spread), 360),
           std::clamp(area.center.latitude + DrawDegrees(random, meters / 1e5), -kTop, kTop)});
      if (!area.Contains(GeoPointOf(static_cast<double>(score)))) continue;
      ++contained;
      const auto holds = [&](GeoCell cell) { return score >= cell.begin && score < cell.end; };
      ASSERT_EQ(std::ranges::count_if(cells, holds), 1) << "round " << round;
    }
  }
  EXPECT_GT(contained, 20'000);
}

TEST(GeohashTest, ASmallAreaHasSmallCells) {
  for (const GeoCell& cell : GeoArea{.center = {13, 38}, .radius_m = 1000}.Cells()) {
    const auto corner = [](std::uint64_t score) { return GeoPointOf(static_cast<double>(score)); };
    EXPECT_LT(MetersBetween(corner(cell.begin), corner(cell.end - 1)), 5000);
  }
}

TEST_F(GeoCommandsTest, PositionsAreScores) {
  EXPECT_EQ(Say("ZSCORE g west"), Text("3479099956230698"));
  EXPECT_EQ(Say("GEOPOS g west none"),
            "*2\r\n" + Texts({"13.36138933897018433", "38.11555639549629859"}) + "*-1\r\n");
  EXPECT_EQ(Say("GEOHASH g west\r\nGEODIST g west east km\r\nGEODIST g west none"),
            Texts({"sqc8b49rny0"}) + Text("166.2742") + kNone);
  Say("ZADD g inf odd -5 negative\r\nHELLO 3");
  EXPECT_EQ(Say("GEOPOS g odd negative"),
            "*2\r\n*2\r\n,-179.99999731779098511\r\n,-85.05112751263942528\r\n"
            "*2\r\n,180\r\n,85.0511287799999991\r\n");
}

TEST_F(GeoCommandsTest, AWrongPositionAddsNothing) {
  EXPECT_EQ(Say("GEOADD g 1 1 a 1 86 b\r\nZCARD g"),
            "-ERR invalid longitude,latitude pair 1.000000,86.000000\r\n" + Number(2));
  EXPECT_EQ(Say("GEOADD g XX CH 1 1 west 1 1 a\r\nZCARD g"), Number(1) + Number(2));
}

TEST_F(GeoCommandsTest, SearchesSortAndCount) {
  EXPECT_EQ(Say("GEORADIUS g 15 37 200 km DESC"), Texts({"west", "east"}));
  EXPECT_EQ(Say("GEOSEARCH g FROMLONLAT 15 37 BYBOX 400 400 km COUNT 1 WITHDIST"),
            "*1\r\n" + Texts({"east", "56.4413"}));
  EXPECT_EQ(Say("GEORADIUSBYMEMBER_RO g west 100 km\r\nGEORADIUSBYMEMBER none west 1 km"),
            Texts({"west"}) + Texts({}));
  EXPECT_THAT(Say("GEORADIUSBYMEMBER g none 1 km"), testing::HasSubstr("could not decode"));
}

TEST_F(GeoCommandsTest, ASearchCrossesTheDateLineAndThePole) {
  Say("GEOADD edge 180 0 on -179.99 0 beyond 0 85 here 179 85 across");
  EXPECT_EQ(Say("GEORADIUS edge 179.99 0 5 km ASC"), Texts({"on", "beyond"}));
  EXPECT_EQ(Say("GEORADIUSBYMEMBER edge here 1200 km ASC"), Texts({"here", "across"}));
}

TEST_F(GeoCommandsTest, ASearchReadsOnBeyondAPage) {
  Bytes line = "GEOADD many";
  for (int i = 1000; i < 1600; ++i)
    line += " 10 50.0" + std::to_string(i) + ' ' + std::to_string(i);
  EXPECT_EQ(Say(line), Number(600));
  EXPECT_THAT(Say("GEORADIUS many 10 50 100 km"), testing::StartsWith("*600\r\n"));
  EXPECT_THAT(Say("GEORADIUS many 10 50 100 km COUNT 300 ANY"), testing::StartsWith("*300\r\n"));
  EXPECT_EQ(Say("GEORADIUS many 10 50 100 km COUNT 1 DESC"), Texts({"1599"}));
}

TEST_F(GeoCommandsTest, ResultsReplaceAKeyOfAnySlot) {
  merge.spans_slots = true;
  Say("SET to word");
  EXPECT_EQ(Say("GEORADIUS g 15 37 200 km STOREDIST to\r\nZRANGEBYSCORE to 56 57"),
            Number(2) + Texts({"east"}));
  EXPECT_EQ(Say("GEORADIUS g 0 0 1 m STORE to\r\nEXISTS to"), Number(0) + Number(0));
  EXPECT_EQ(Say("GEOSEARCHSTORE g g FROMMEMBER west BYRADIUS 1 m\r\nZRANGE g 0 -1 WITHSCORES"),
            Number(1) + Texts({"west", "3479099956230698"}));
  EXPECT_EQ(Say("GEORADIUS_RO g 15 37 200 km STORE to"), "-ERR syntax error\r\n");
  is_linearizable = true;
  EXPECT_THAT(Say("GEORADIUS g 15 37 200 km STORE to"), testing::StartsWith("-CROSSSLOT"));
}

}  // namespace
}  // namespace meridian::redis
