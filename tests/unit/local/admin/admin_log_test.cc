#include "local/admin/admin_log.h"

#include "unit/local/admin/admin_fixture.h"

namespace meridian::local {
namespace {

class AdminLogTest : public AdminFixture {};

TEST_F(AdminLogTest, AFullDiskPromisesNoRevocationAndHoldsUpNoOtherAction) {
  room_ = DiskRoom::kNone;
  EXPECT_EQ(api::StatusIn(Act(0, revoke_).replies.at(0).body), api::Status::kUnavailable);
  EXPECT_EQ(Act(0, api::AdmitClients{}).replies.at(0).after, BatchId{});
  room_ = DiskRoom::kPlenty;
  log_.Flush();
  EXPECT_EQ(node_.End().writes.writes.size(), 2U);
}

TEST_F(AdminLogTest, AtTheLimitItRefusesAndForgetsNoRevocation) {
  for (std::size_t i = 0; i <= AdminLog::kRevocationsMax; ++i) {
    log_.gossip().Of(AdminSet::kRevocations).Merge(std::to_string(i), "");
  }
  EXPECT_EQ(api::StatusIn(Act(0, revoke_).replies.at(0).body), api::Status::kConflict);
  EXPECT_EQ(log_.revoked().size(), AdminLog::kRevocationsMax + 1);
}

TEST_F(AdminLogTest, AnEmptyIdListsAllRevocations) {
  const std::string other = api::TokenIdFrom("lost");
  Act(0, revoke_);
  Act(0, api::RevokeToken{other});
  log_.Serve(At(0), RequestTag{9}, api::GetRevocation{}, {});
  const auto [first, second] = std::minmax(other, revoke_.token_id);
  EXPECT_EQ(api::DecodeAnswer(node_.End().replies.at(0).body)->values.at(0),
            R"({"revoked":[")" + first + R"(",")" + second + R"("]})");
}

TEST_F(AdminLogTest, ReadsTheStoredRowsOfFormat3) {
  const Bytes stored = "\1\4\5\1w\1t\1h\1p\1a\1d\1m";
  node_.disk.Apply({{1}, {{Column::kMeta, "event01", stored}, {Column::kMeta, "revoked02", ""}}});
  log_.Load();
  EXPECT_TRUE(log_.revoked().contains("02"));
  const api::AdminEvent event = log_.Events({}).events.at(0).second;
  EXPECT_EQ(event.outcome, api::ActionOutcome::kDone);
  EXPECT_EQ(event.time_ms, 5U);
  EXPECT_EQ(event.caller.subject + event.caller.token_id + event.caller.host + event.process +
                event.action + event.detail + event.message,
            "wthpadm");
}

}  // namespace
}  // namespace meridian::local
