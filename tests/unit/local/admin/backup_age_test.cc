#include "local/admin/backup_age.h"

#include "api/backup_note.h"
#include "unit/local/admin/admin_fixture.h"

namespace meridian::local {
namespace {

class BackupAgeTest : public AdminFixture {};

TEST_F(BackupAgeTest, ItCountsFromTheLatestNoteOfTheRegionAlone) {
  Act(0, api::NoteRestore{api::kBackupCompleteAction});
  EXPECT_EQ(BackupAgesOf(log_, "eu", At(9000).wall).latest, std::nullopt);
  Act(1000, api::BackupNoteOf("eu"));
  Act(2000, api::BackupNoteOf("eu"));
  Act(3000, api::BackupNoteOf("us"));
  Act(4000, api::AdmitClients{});
  EXPECT_EQ(BackupAgesOf(log_, "eu", At(9000).wall).latest, std::chrono::seconds(7));
  EXPECT_EQ(BackupAgesOf(log_, "us", At(9000).wall).latest, std::chrono::seconds(6));
  EXPECT_EQ(BackupAgesOf(log_, "us", At(0).wall).latest, Duration{});
}

TEST_F(BackupAgeTest, ABackupWithoutHomesCountsOnlyForTheOtherPlacements) {
  const std::string partial = std::string("eu") + api::kWithoutHomes;
  Act(1000, api::BackupNoteOf(partial));
  EXPECT_EQ(BackupAgesOf(log_, "eu", At(9000).wall).with_homes, std::nullopt);
  Act(2000, api::BackupNoteOf("eu"));
  Act(3000, api::BackupNoteOf(partial));
  Act(4000, api::BackupNoteOf(partial));
  const BackupAges ages = BackupAgesOf(log_, "eu", At(9000).wall);
  EXPECT_EQ(ages.latest, std::chrono::seconds(5));
  EXPECT_EQ(ages.with_homes, std::chrono::seconds(7));
}

}  // namespace
}  // namespace meridian::local
