#include "wan/lifecycle/join_proof.h"

#include <gmock/gmock.h>

#include "support/two_regions.h"

namespace meridian::wan {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

class JoinProofTest : public ::testing::Test {
 protected:
  JoinProofTest() { both.Apply(milk); }
  // So many seconds go by; whether it was proven in one of them.
  bool IsProvenWithin(int seconds) {
    for (int i = 0; i < seconds; ++i) {
      both.now.monotonic += 1s;
      both.Beat(true);
      if (proof.Advance(both.now, {kEu})) return true;
      for (auto& [region, gateway] : both.gateways) {
        gateway->copies.Tick(both.now);
        gateway->audit.Tick(both.now);
      }
      both.Carry();
    }
    return false;
  }

  TwoRegions both;
  const crdt::RowUpdate milk = Written(Key("milk"), {kA, 1});
  JoinProof proof{both.us().audit};
};

TEST_F(JoinProofTest, EqualRegionsAreProvenByOneComparison) {
  EXPECT_FALSE(proof.Advance(both.now, {})) << "nobody to compare with";
  EXPECT_TRUE(IsProvenWithin(5));
}

TEST_F(JoinProofTest, WhatIsWrongHereIsMendedBeforeTheRegionOpens) {
  both.Alter(kUs, milk.key, std::nullopt);
  EXPECT_TRUE(IsProvenWithin(30));
  EXPECT_EQ(both.nodes.at(Node(2, kUs))->Stored(milk.key), milk.row);
}

TEST_F(JoinProofTest, WithoutAnAnswerThereIsNoProof) {
  both.cut = {Gateway(kEu)};
  EXPECT_FALSE(IsProvenWithin(3));
  both.cut = {};
  proof.Reset();
  EXPECT_TRUE(IsProvenWithin(60));
}

}  // namespace
}  // namespace meridian::wan
