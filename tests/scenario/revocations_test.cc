// How soon a revocation reaches each process.

#include <gtest/gtest.h>

#include <set>
#include <vector>

#include "api/token_id.h"
#include "sim/scenario.h"

namespace meridian::sim {
namespace {

class RevocationsTest : public testing::Test {
 protected:
  RevocationsTest() { s_.RunFor(std::chrono::seconds(3)); }

  void Revoke() { ASSERT_EQ(s_.Ask(origin_, api::RevokeToken{id_}).status, api::Status::kOk); }
  bool Knows(ProcessId process) { return s_.cluster().admin_log(process).revoked().contains(id_); }
  std::ptrdiff_t KnowingAfter(int milliseconds) {
    s_.RunFor(std::chrono::milliseconds(milliseconds));
    const auto knows = [this](ProcessId one) { return s_.cluster().IsUp(one) && Knows(one); };
    return std::ranges::count_if(s_.cluster().nodes(), knows) +
           std::ranges::count_if(s_.cluster().gateways(), knows);
  }

  Scenario s_;
  ProcessId origin_ = Scenario::Node(2, 1);
  std::string id_ = api::TokenIdFrom("leaked");
};

TEST_F(RevocationsTest, NeedsNoQuorumAndGoesAroundACutLink) {
  s_.Crash(Scenario::Node(2, 2));
  s_.Crash(Scenario::Node(2, 3));
  s_.CutRegions(1, 2);
  Revoke();
  EXPECT_EQ(KnowingAfter(500), 10);
}

TEST_F(RevocationsTest, AnIsolatedRegionLearnsWithinSecondsOfItsReturn) {
  s_.CutRegions(3, 1);
  s_.CutRegions(3, 2);
  Revoke();
  EXPECT_EQ(KnowingAfter(20'000), 8);
  s_.Heal();
  EXPECT_EQ(KnowingAfter(4000), 12);
}

TEST_F(RevocationsTest, ANodeThatWasDownKnowsBeforeItServes) {
  const ProcessId late = Scenario::Node(1, 3);
  s_.Crash(late);
  Revoke();
  EXPECT_EQ(KnowingAfter(2000), 11);
  s_.Restart(late);
  for (int ms = 0; ms < 5000 && !s_.cluster().ring_node(late).replica().HasStarted(); ++ms) {
    s_.RunFor(std::chrono::milliseconds(1));
  }
  EXPECT_TRUE(Knows(late));
}

TEST_F(RevocationsTest, ARestartedGatewayNeverActsForARevokedToken) {
  Revoke();
  EXPECT_EQ(KnowingAfter(1300), 12);
  const ProcessId gateway = Scenario::Gateway(1);
  s_.Crash(gateway);
  s_.Restart(gateway);
  const api::Attributed request{{"ops", id_, ""},
                                api::EncodeCommand(api::RevokeToken{api::TokenIdFrom("other")})};
  for (int i = 0; i < 1000; ++i) {
    ASSERT_NE(s_.Ask(gateway, request).status, api::Status::kOk) << i;
    s_.RunFor(std::chrono::milliseconds(1));
  }
  EXPECT_EQ(s_.Ask(gateway, request).status, api::Status::kForbidden);
}

TEST_F(RevocationsTest, SurvivesAPowerCutEverywhereRightAfterItsAnswer) {
  Revoke();
  for (const auto& all : {s_.cluster().nodes(), s_.cluster().gateways()}) {
    for (const ProcessId process : all) {
      s_.Crash(process);
      s_.Restart(process);
    }
  }
  EXPECT_TRUE(Knows(origin_));
  EXPECT_EQ(KnowingAfter(5000), 12);
}

// The servers let tokens in once their process knows the format (api/token_hold.h).
TEST(RevocationsAtAStartTest, EachProcessOfAWipedRegionHasThemOnceItKnowsTheFormat) {
  ClusterOptions options;
  options.topology = MakeTopology({.partition_bits = 4});
  options.origin = Origin::kNew;
  Scenario s(options);
  const std::string id = api::TokenIdFrom("leaked");
  s.RunFor(std::chrono::seconds(10));
  ASSERT_EQ(s.Ask(Scenario::Node(2, 1), api::RevokeToken{id}).status, api::Status::kOk);
  s.RunFor(std::chrono::seconds(2));
  const std::vector<ProcessId> region = {Scenario::Node(1, 1), Scenario::Node(1, 2),
                                         Scenario::Node(1, 3), Scenario::Gateway(1)};
  for (const ProcessId process : region) s.Crash(process);
  for (const ProcessId process : region) {
    if (process.role == Role::kNode) s.LoseDisk(process);
    s.Restart(process);
  }
  std::set<ProcessId> informed;
  for (int ms = 0; ms < 20'000 && informed.size() < region.size(); ++ms) {
    for (const ProcessId process : region) {
      const Format known = process.role == Role::kNode
                               ? s.cluster().ring_node(process).formats().known()
                               : s.cluster().gateway(process).formats().known();
      if (known == kNoFormat) continue;
      ASSERT_TRUE(s.cluster().admin_log(process).revoked().contains(id)) << ToString(process);
      informed.insert(process);
    }
    s.RunFor(std::chrono::milliseconds(1));
  }
  EXPECT_EQ(informed.size(), region.size());
}

}  // namespace
}  // namespace meridian::sim
