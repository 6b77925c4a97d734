// One cut link is routed around, through a third region.

#include <gmock/gmock.h>

#include "sim/scenario.h"

namespace meridian::sim {
namespace {

using api::Level;
using api::Status;
using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::ElementsAre;

// The parameter says whether the link is cut in both directions.
class RelayScenarioTest : public testing::TestWithParam<bool> {
 protected:
  RelayScenarioTest() : s_({3, 1, 1, 3, 4}) { s_.RunFor(seconds(2)); }

  void CutLink() {
    s_.Cut(Scenario::Gateway(1), Scenario::Gateway(2));
    if (GetParam()) s_.Cut(Scenario::Gateway(2), Scenario::Gateway(1));
    s_.RunFor(seconds(5));
  }
  const wan::Relay& RelayOf(std::uint16_t region) {
    return s_.cluster().gateway(Scenario::Gateway(region)).relay();
  }

  Scenario s_;
};

TEST_P(RelayScenarioTest, RowsAndBothLevelsTakeTheTimeOfTheDetour) {
  CutLink();
  EXPECT_EQ(RelayOf(1).Via({2}), RegionId{3});
  const Instant began = s_.now();
  EXPECT_EQ(s_.Put(Scenario::Node(1, 1), "a", "v", {.level = Level::kEachQuorum}).status,
            Status::kOk);
  EXPECT_LE(s_.now() - began, milliseconds(135)) << "Each of four hops takes 30 ms.";
  const Asking both{.space = "pair", .level = Level::kGlobalQuorum};
  EXPECT_EQ(s_.Put(Scenario::Node(1, 1), "b", "v", both).status, Status::kOk);
  EXPECT_THAT(s_.Get(Scenario::Node(2, 1), "b", both).values, ElementsAre("v"));
  EXPECT_EQ(s_.RunUntilQuiet(), "") << "Lags are known, and zero.";
  s_.Heal();
  s_.RunFor(seconds(3));
  EXPECT_EQ(RelayOf(1).Via({2}), std::nullopt);
  EXPECT_EQ(s_.Violated(), "");
}

// A list is not read from another region. It waits for the watermark.
TEST_P(RelayScenarioTest, ASessionMovesAcrossTheCut) {
  CutLink();
  api::OnKey on{"default", "cart", {}, api::MemberElement("milk")};
  on.options.session = api::kNewSession;
  const api::ClientAnswer added = s_.Ask(Scenario::Node(1, 1), api::Put{on, {}, {}});
  ASSERT_EQ(added.status, Status::kOk);
  on.options.session = added.session;
  EXPECT_EQ(s_.Ask(Scenario::Node(2, 1), api::Get{on}).status, Status::kOk);
  on.element.clear();
  EXPECT_EQ(s_.Ask(Scenario::Node(2, 1), api::List{on}, 5000).status, Status::kOk);
}

TEST_P(RelayScenarioTest, RestrictedRowsPassThroughNoOtherRegion) {
  topology::Topology next = s_.topology();
  next.epoch = {2};
  next.placements[1].restricted = true;
  ASSERT_EQ(s_.Apply(Scenario::Node(1, 1), next).status, Status::kOk);
  s_.RunFor(seconds(3));
  CutLink();
  ASSERT_EQ(s_.Put(Scenario::Node(1, 1), "patient", "v", {.space = "pair"}).status, Status::kOk);
  ASSERT_EQ(s_.Put(Scenario::Node(1, 1), "public", "v").status, Status::kOk);
  s_.RunFor(seconds(30));
  EXPECT_EQ(RelayOf(3).bytes_passed_on(), 0U);
  EXPECT_EQ(s_.Get(Scenario::Node(2, 1), "patient", {.space = "pair"}).status, Status::kNotFound);
  EXPECT_EQ(s_.Get(Scenario::Node(2, 1), "public").status, Status::kOk) << "from the third's logs";
}

TEST_P(RelayScenarioTest, ABacklogCrossesSlowLinks) {
  s_.cluster().network().SetRate(200'000);
  CutLink();
  for (int i = 0; i < 20; ++i) {
    const Bytes large(100'000, static_cast<char>('a' + i));
    ASSERT_EQ(
        s_.Put(Scenario::Node(1, 1), "key" + std::to_string(i), large, {.space = "pair"}).status,
        Status::kOk);
  }
  EXPECT_EQ(s_.RunUntilQuiet(), "");
  EXPECT_LT(RelayOf(3).bytes_passed_on(), 2'500'000U) << "Each row passes about once.";
}

INSTANTIATE_TEST_SUITE_P(BothWays, RelayScenarioTest, testing::Bool());

}  // namespace
}  // namespace meridian::sim
