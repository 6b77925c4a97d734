#include "topology/links.h"

#include <gmock/gmock.h>

#include "topology/region_change.h"
#include "topology/view.h"
#include "unit/topology/file_with_links.h"

namespace meridian::topology {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

TEST(LinksTest, APlanNamesChangedCaps) {
  const Topology none = TopologyWithLinks("");
  const Topology fast = TopologyWithLinks("- {between: [us, eu], mbit: 200}");
  const Topology slow = TopologyWithLinks("- {between: [us, eu], mbit: 0.5}");
  EXPECT_THAT(Compare(none, fast).changes,
              ElementsAre("the link between us and eu is capped at 200 Mbit/s"));
  EXPECT_THAT(Compare(fast, slow).changes, ElementsAre(HasSubstr("0.5 Mbit/s, was 200 Mbit/s")));
  EXPECT_THAT(Compare(fast, none).changes, ElementsAre(HasSubstr("--link-mbit")));
  EXPECT_THAT(Compare(fast, fast).changes, IsEmpty());
  EXPECT_THAT(Compare(none, fast).risks, IsEmpty());
}

TEST(LinksTest, APauseNamesWhatWaitsAndIsARiskOnce) {
  const Topology none = TopologyWithLinks("");
  Topology paused = TopologyWithLinks("- {between: [us, ap], paused: true}");
  const TopologyPlan plan = Compare(none, paused);
  EXPECT_THAT(plan.changes, ElementsAre("the link between us and ap is paused"));
  EXPECT_THAT(plan.notes, Contains(HasSubstr("rows of placement all, and their")));
  EXPECT_THAT(plan.notes, Contains(HasSubstr("the default of namespace default")));
  EXPECT_THAT(plan.risks, ElementsAre(HasSubstr("held_percent (10 %")));
  EXPECT_THAT(Compare(paused, paused).risks, IsEmpty());
  EXPECT_THAT(Compare(paused, none).changes, ElementsAre(HasSubstr("is resumed")));
  EXPECT_THAT(Compare(paused, *WithoutRegion(paused, "ap", false)).notes,
              Contains(HasSubstr("ap may not finish handing")));
  paused.limits.held_percent = 0;
  EXPECT_THAT(Compare(none, paused).risks, ElementsAre(HasSubstr("without a bound")));
  paused.limits.held_bytes = 5000;
  EXPECT_THAT(Compare(none, paused).risks, ElementsAre(HasSubstr("held_bytes (5000)")));
}

TEST(LinksTest, ARemovedRegionTakesItsSettingsAlong) {
  const Topology present = TopologyWithLinks(
      "[{between: [us, ap], mbit: 1}, {between: [us, eu], mbit: 2}]", ", filled_from: ap");
  EXPECT_EQ(WithoutRegion(present, "ap", false)->links, present.links);
  const Topology next = *WithoutRegion(present, "ap", true);
  EXPECT_THAT(next.links, ElementsAre(present.LinkBetween({1}, {2})));
  EXPECT_EQ(next.regions[0].filled_from, RegionId{});
}

TEST(LinksTest, ARollBackKeepsTheLinksOfTheRegionsThatItKeeps) {
  const Topology former = TopologyWithLinks("- {between: [us, ap], mbit: 1}");
  Topology next = *WithRegion(*WithoutRegion(former, "ap", true), {"sa", "us", {}});
  next.links = {{{1}, {2}, 0, true}, {{1}, {4}, kBitsInMbit}};
  View view = FirstView(next, {});
  view.stage = Stage::kStaging;
  view.former = FirstView(former, {}).layout;
  EXPECT_THAT(PresentLayout(view).topology.links, ElementsAre(next.links[1]));
}

TEST(LinksTest, ASourceMustHoldAllThatTheRegionGets) {
  const Topology present = TopologyWithLinks("", ", filled_from: ap");
  EXPECT_THAT(Compare(present, present).refusals, IsEmpty()) << "It is filled already.";
  EXPECT_THAT(WithRegion(present, {"sa", "us", {}, "ap"}).error().message,
              HasSubstr("does not hold placement west"));
  EXPECT_FALSE(WithRegion(present, {"sa", "us", {}, "moon"}));
  Topology next = *WithRegion(present, {"sa", "us", {}});
  EXPECT_EQ(next.regions[3].filled_from, RegionId{}) << "That of its template is not copied.";
  next.regions[3].filled_from = {3};
  EXPECT_THAT(Compare(present, next).refusals, ElementsAre(HasSubstr("placement west")));
}

TEST(LinksTest, TheNamedSourceFillsUnlessItsLinkIsPaused) {
  const Topology present = TopologyWithLinks("");
  Topology next = *WithRegion(present, {"sa", "ap", {}, "eu"});
  EXPECT_THAT(SourcesOfFill(present, next, next.regions[3]), ElementsAre(RegionId{2}));
  next.links = {{{2}, {4}, 0, true}};
  EXPECT_THAT(SourcesOfFill(present, next, next.regions[3]), ElementsAre(RegionId{1}, RegionId{3}));
  EXPECT_THAT(Compare(present, next).notes, Contains(HasSubstr("sa may not finish joining")));
}

}  // namespace
}  // namespace meridian::topology
