#include "local/admin/event_recorder.h"

#include "unit/local/admin/admin_fixture.h"

namespace meridian::local {
namespace {

class EventRecorderTest : public AdminFixture {};

TEST_F(EventRecorderTest, TellsOutcomesApartAndKeepsTheOrderWhenTheClockStepsBack) {
  Act(4000, api::FinalizeUpgrade{});
  Act(3000, api::BeginAudit{});
  Act(2000, api::ApplyTopology{}, {.status = api::Status::kConflict});
  Act(1000, api::ApplyTopology{}, {.status = api::Status::kUnavailable});
  Act(0, api::ApplyTopology{}, {.status = api::Status::kTimeout, .maybe = true});
  EXPECT_THAT(
      SettledEvents(),
      testing::ElementsAre("topology apply unknown", "topology apply failed",
                           "topology apply refused", "audit started", "upgrade finalize done"));
  EXPECT_THAT(lines_,
              testing::Contains("admin: upgrade finalize by ops with token t from h: done"));
  const api::EventPage first = log_.Events({3});
  EXPECT_TRUE(first.more);
  const api::EventPage rest = log_.Events({3, first.events.back().first});
  EXPECT_EQ(rest.events.size(), 2U);
  EXPECT_FALSE(rest.more);
}

TEST_F(EventRecorderTest, ThePagesOfABackupShareOneEvent) {
  for (const int ms : {0, 20'000, 40'000, 80'000}) Act(ms, api::ReadRootedBackup{});
  EXPECT_THAT(SettledEvents(), testing::ElementsAre("backup started", "backup started"));
  EXPECT_EQ(lines_.size(), 4U);
}

TEST_F(EventRecorderTest, AnActionIsNotDoneBeforeItIsDurable) {
  const Output output = Act(0, api::AdmitClients{});
  EXPECT_EQ(output.replies.at(0).after, output.writes.id);
  log_.Flush();
  EXPECT_EQ(log_.Events({}).events.at(0).second.outcome, api::ActionOutcome::kUnknown);
  EXPECT_THAT(SettledEvents(), testing::ElementsAre("region admit done"));
}

}  // namespace
}  // namespace meridian::local
