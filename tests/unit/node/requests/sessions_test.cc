#include "node/requests/sessions.h"

#include <gmock/gmock.h>

#include "support/local_node.h"

namespace meridian::node {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

constexpr RegionId kHere{1}, kThere{2};
constexpr PlacementId kShared{1}, kOnlyHere{2};

class SessionsTest : public testing::Test {
 protected:
  static std::uint64_t Clock(std::int64_t at_ms) {
    return EpochMilliseconds(local::At(at_ms).wall);
  }
  // A gateway says at that time up to when the other region's writes are here.
  void Mark(std::int64_t at_ms, std::int64_t until_ms) {
    here_.OnMarks(local::At(at_ms), local::GatewayOf(1),
                  {Clock(at_ms), {{kThere, Clock(until_ms)}}});
  }

  topology::Ring ring_here_{local::SmallTopology(), {kHere, Role::kNode, 1}};
  topology::Ring ring_there_{local::SmallTopology(), {kThere, Role::kNode, 1}};
  Sessions here_{ring_here_};
  Sessions there_{ring_there_};
  const crdt::Row row_ =
      crdt::Updated({}, {{local::kA, 1}, crdt::Stamp::Of(local::At(0).wall), "v", {}, {}});
};

TEST_F(SessionsTest, WhatWasServedElsewhereIsMissingUntilItIsHere) {
  const SessionToken token = there_.After(local::At(1000), {}, &row_);
  EXPECT_THAT(here_.MissingFrom(local::At(1001), token, kShared), ElementsAre(kThere));
  Mark(1100, 900);
  EXPECT_THAT(here_.MissingFrom(local::At(1101), token, kShared), ElementsAre(kThere));
  EXPECT_EQ(here_.LagText(local::At(1101), token, {kThere}), "r2 (350 ms behind)");
  Mark(2100, 1900);
  EXPECT_THAT(here_.MissingFrom(local::At(2101), token, kShared), IsEmpty());
}

TEST_F(SessionsTest, AMarkThatIsOldSaysNothing) {
  const SessionToken token = there_.After(local::At(1000), {}, &row_);
  Mark(2100, 1900);
  EXPECT_THAT(here_.MissingFrom(local::At(20'000), token, kShared), ElementsAre(kThere));
}

TEST_F(SessionsTest, ARegionIsNeverBehindItself) {
  const SessionToken token = here_.After(local::At(1000), {}, &row_);
  EXPECT_THAT(here_.MissingFrom(local::At(1000), token, kShared), IsEmpty());
}

TEST_F(SessionsTest, WhatTheOtherRegionDoesNotHoldCannotBeMissing) {
  const SessionToken token = there_.After(local::At(1000), {}, &row_);
  EXPECT_THAT(here_.MissingFrom(local::At(1000), token, kOnlyHere), IsEmpty());
}

// Its nodes' clocks may be behind that of the gateway which says up to when all was shipped.
TEST_F(SessionsTest, ANodeFollowsTheClocksOfItsGateways) {
  there_.OnMarks(local::At(1000), {kThere, Role::kGateway, 1}, {Clock(61'000), {}});
  const SessionToken token = there_.After(local::At(1500), {}, &row_);
  ASSERT_EQ(token.served.size(), 1U);
  EXPECT_EQ(token.served[0].until.at(kThere), Clock(61'500) + Sessions::kSlackMs);
}

TEST_F(SessionsTest, OnceAllIsHereTheTokenForgetsWhereItWas) {
  const SessionToken token = there_.After(local::At(1000), {}, &row_);
  EXPECT_EQ(here_.After(local::At(1100), token, &row_).served.size(), 2U);
  Mark(2100, 1900);
  const SessionToken moved = here_.After(local::At(2101), token, &row_);
  ASSERT_EQ(moved.served.size(), 1U);
  EXPECT_EQ(moved.served[0].in, kHere);
  EXPECT_GE(moved.served[0].until.at(kThere), Clock(1000)) << "a third region may still lack it";
}

}  // namespace
}  // namespace meridian::node
