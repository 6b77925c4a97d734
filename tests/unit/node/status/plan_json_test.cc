#include "node/status/plan_json.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "support/view_change_ring.h"

namespace meridian::node {
namespace {

TEST(PlanJsonTest, SaysWhatWouldMoveAndChangesNothing) {
  test::ViewChangeRing ring(3);
  ring.Run();
  const topology::View& view = ring.members.at(1).view_change->view();
  const Bytes file = topology::WriteTopology(test::ViewChangeRing::WithNodes(4, 2));
  const api::ClientAnswer answer = PlanAnswer(view, file);
  ASSERT_EQ(answer.status, api::Status::kOk) << answer.message;
  const auto page = nlohmann::json::parse(answer.values.at(0));
  EXPECT_EQ(page["from_epoch"], 1);
  EXPECT_EQ(page["to_epoch"], 2);
  EXPECT_FALSE(page["changes"].empty());
  EXPECT_TRUE(page["refusals"].empty()) << page["refusals"];
  const nlohmann::json& region = page["regions"].front();
  ASSERT_FALSE(region["moves"].empty());
  for (const nlohmann::json& move : region["moves"]) EXPECT_EQ(move["to"], "r1-4");
  EXPECT_EQ(region["nodes"].size(), 4U);
  EXPECT_EQ(view.layout.epoch().value, 1U);
}

TEST(PlanJsonTest, SaysWhatWouldBeRefused) {
  test::ViewChangeRing ring(3);
  ring.Run();
  const topology::View& view = ring.members.at(1).view_change->view();
  topology::Topology next = test::ViewChangeRing::WithNodes(3, 2);
  next.partition_bits = 5;
  const auto page =
      nlohmann::json::parse(PlanAnswer(view, topology::WriteTopology(next)).values.at(0));
  EXPECT_FALSE(page["refusals"].empty());
  const api::ClientAnswer mistake = PlanAnswer(view, "epoch: none");
  EXPECT_EQ(mistake.status, api::Status::kBadRequest);
  EXPECT_NE(mistake.message.find("topology:1: "), std::string::npos) << mistake.message;
  EXPECT_EQ(PlanAnswer({}, "").status, api::Status::kUnavailable);
}

}  // namespace
}  // namespace meridian::node
