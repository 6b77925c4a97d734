#include "local/admin/backup_age.h"

#include "api/backup_note.h"
#include "unit/local/admin/admin_fixture.h"

namespace meridian::local {
namespace {

class BackupAgeTest : public AdminFixture {};

TEST_F(BackupAgeTest, ItCountsFromTheLatestNoteOfTheRegionAlone) {
  Act(0, api::NoteRestore{api::kBackupCompleteAction});
  EXPECT_EQ(BackupAgeOf(log_, "eu", At(9000).wall), std::nullopt);
  Act(1000, api::BackupNoteOf("eu"));
  Act(2000, api::BackupNoteOf("eu"));
  Act(3000, api::BackupNoteOf("us"));
  Act(4000, api::AdmitClients{});
  EXPECT_EQ(BackupAgeOf(log_, "eu", At(9000).wall), std::chrono::seconds(7));
  EXPECT_EQ(BackupAgeOf(log_, "us", At(9000).wall), std::chrono::seconds(6));
  EXPECT_EQ(BackupAgeOf(log_, "us", At(0).wall), Duration{});
}

}  // namespace
}  // namespace meridian::local
