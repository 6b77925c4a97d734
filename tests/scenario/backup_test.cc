// A region that is restored from a backup which is older than all logs.

#include <gmock/gmock.h>

#include "api/backup.h"
#include "base/fail_stop.h"
#include "base/hash.h"
#include "sim/scenario.h"

namespace meridian::sim {
namespace {

using api::Status;
using std::chrono::seconds;
using testing::ElementsAre;

class BackupTest : public testing::Test {
 protected:
  Bytes Save() { return s.Ask(kWest, api::ReadBackup{{{1}, {0}}}).values.at(0); }
  void Wipe() {
    for (const auto act : {&Scenario::Crash, &Scenario::LoseDisk, &Scenario::Restart}) {
      for (std::uint32_t node = 1; node <= 3; ++node) (s.*act)(Scenario::Node(2, node));
    }
    s.RunFor(seconds(5));
  }
  void Restore(const Bytes& page) {
    for (std::uint32_t node = 1; node <= 2; ++node) {
      const auto send = [&](std::size_t at, std::size_t bytes) {
        return s
            .Ask(Scenario::Node(2, node),
                 api::RestoreBackup{HashOf(page), at, page.substr(at, bytes), at != 0})
            .status;
      };
      ASSERT_EQ(send(0, 10), Status::kOk);
      ASSERT_EQ(send(10, page.size()), Status::kOk);
    }
  }

  const ProcessId kEast = Scenario::Node(1, 1);
  const ProcessId kWest = Scenario::Node(2, 1);
  Scenario s{{3, 1, 1, 3, 0, 2}};
};

TEST_F(BackupTest, WhatOnlyItHasIsShippedAndWhatWasCollectedSinceStaysDeleted) {
  for (const char* const key : {"kept", "deleted"}) s.Put(kWest, key, "old");
  s.RunFor(seconds(2));
  s.Crash(Scenario::Gateway(2));
  s.Put(kWest, "unshipped", "second", {.context = s.Put(kWest, "unshipped", "first").context});
  const Bytes backup = Save();
  Wipe();
  s.Restart(Scenario::Gateway(2));
  s.Delete(kEast, "deleted");
  s.RunFor(seconds(40));
  ASSERT_FALSE(s.Stored(kEast, "deleted"));

  s.Crash(Scenario::Gateway(2));
  Wipe();
  Restore(backup);
  EXPECT_THAT(s.Get(kWest, "kept").values, ElementsAre("old"));
  s.Restart(Scenario::Gateway(2));
  s.RunFor(seconds(40));
  Restore(backup);  // once more, by mistake
  EXPECT_EQ(s.RunUntilQuiet(), "");
  for (const ProcessId node : {kEast, kWest}) {
    EXPECT_EQ(s.Get(node, "deleted").status, Status::kNotFound);
    EXPECT_THAT(s.Get(node, "unshipped").values, ElementsAre("second"));
  }
}

TEST_F(BackupTest, ANewerBackupOverAnOlderOneTakesAwayWhatWasDeletedBetween) {
  s.Put(kWest, "deleted", "old");
  const Bytes older = Save();
  s.Delete(kWest, "deleted");
  s.RunFor(seconds(30));
  const Bytes newer = Save();
  s.Crash(Scenario::Gateway(2));
  Wipe();
  for (const Bytes& backup : {older, newer, older}) Restore(backup);
  EXPECT_EQ(s.Get(kWest, "deleted").status, Status::kNotFound);
}

}  // namespace
}  // namespace meridian::sim
