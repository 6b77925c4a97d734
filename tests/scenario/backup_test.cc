// A region that is restored from a backup which is older than all logs.

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "api/backup.h"
#include "base/fail_stop.h"
#include "base/hash.h"
#include "sim/scenario.h"
#include "support/end_of_loading.h"
#include "support/fourth_region.h"

namespace meridian::sim {
namespace {

using api::Status;
using std::chrono::seconds;
using testing::ElementsAre;

api::ClientAnswer ReadPage(Scenario& s, ProcessId node, const api::ReadBackup& read) {
  api::ClientAnswer answer = s.Ask(node, api::ReadRootedBackup{read});
  for (Bytes& value : answer.values) value = Encode(Decode<api::RootedPage>(value).value().page);
  return answer;
}

class BackupTest : public testing::Test {
 protected:
  Bytes Save() { return ReadPage(s, kWest, {{{1}, {0}}}).values.at(0); }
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
  ForceEndOfLoading(s, {2});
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
  ForceEndOfLoading(s, {2});
  EXPECT_EQ(s.Get(kWest, "deleted").status, Status::kNotFound);
}

TEST_F(BackupTest, ANodeThatHasDrawnASavedIncarnationAgainRefusesTheBackupUntilItRestarts) {
  s.Put(kWest, "kept", "old");
  api::BackupPage page = Decode<api::BackupPage>(Save()).value();
  s.Crash(Scenario::Gateway(2));
  Wipe();
  const auto incarnation = nlohmann::json::parse(s.Status(kWest)).at("incarnation");
  page.seen.Add({Actor::Of(kWest.region, {kWest.number}, incarnation.get<std::uint32_t>()), 1});
  const Bytes bytes = Encode(page);
  const api::RestoreBackup restore{HashOf(bytes), 0, bytes, true};
  EXPECT_THAT(s.Ask(kWest, restore).message, testing::HasSubstr("restart it"));
  s.Crash(kWest);
  s.Restart(kWest);
  s.RunFor(seconds(5));
  EXPECT_EQ(s.Ask(kWest, restore).status, Status::kOk);
}

// A partition of several pages.
class WholeBackupTest : public BackupTest {
 protected:
  WholeBackupTest() {
    for (int i = 0; i < kRows; ++i) s.Put(kWest, Key(i), Bytes(60'000, 'v'));
    s.RunFor(seconds(1));
  }
  static Bytes Key(int i) { return "key" + std::to_string(i); }
  api::ClientAnswer PageAt(ProcessId node, const Bytes& after) {
    return ReadPage(s, node, {{{1}, {0}}, true, after});
  }
  static Bytes EndOfPage(const api::ClientAnswer& answer) {
    return Decode<api::BackupPage>(answer.values.at(0)).value().to;
  }
  // Reads to the end, and returns the answer for the last page or the first refusal.
  api::ClientAnswer ReadOn(ProcessId node, const Bytes& after = {}) {
    api::ClientAnswer answer = PageAt(node, after);
    while (answer.status == Status::kOk && !EndOfPage(answer).empty())
      answer = PageAt(node, EndOfPage(answer));
    return answer;
  }

  static constexpr int kRows = 12;
};

TEST_F(WholeBackupTest, ACopyThatHasLostARowIsRefusedUntilItIsRepaired) {
  s.AlterRow(kWest, Key(3), [](const Bytes&) { return Bytes(); });
  const api::ClientAnswer refused = ReadOn(kWest);
  EXPECT_EQ(refused.status, Status::kUnavailable);
  EXPECT_THAT(refused.message, testing::HasSubstr("Merkle tree"));
  EXPECT_EQ(ReadOn(Scenario::Node(2, 2)).status, Status::kOk);
  s.Audit(2);
  EXPECT_EQ(ReadOn(kWest).status, Status::kOk);
}

TEST_F(WholeBackupTest, AnAlteredValueIsRefusedEvenIfTheBackupKnowsItsVersion) {
  s.AlterRow(kWest, Key(3), [](const Bytes& stored) {
    crdt::Row row = crdt::DecodeRow(stored).value();
    row.versions.at(0).value->back() = '!';
    return crdt::EncodeRow(row);
  });
  const crdt::SeenVector known = Decode<api::BackupPage>(Save()).value().seen;
  const auto status_at = [&](ProcessId node) {
    api::ReadBackup read{{{1}, {0}}, true, {}, known};
    for (;;) {
      const api::ClientAnswer answer = ReadPage(s, node, read);
      if (answer.status != Status::kOk || (read.after = EndOfPage(answer)).empty())
        return answer.status;
    }
  };
  EXPECT_EQ(status_at(kWest), Status::kUnavailable);
  EXPECT_EQ(status_at(Scenario::Node(2, 2)), Status::kOk);
}

TEST_F(WholeBackupTest, WritesBetweenThePagesOfTwoBackupsAreNoDamage) {
  const Bytes one = EndOfPage(PageAt(kWest, {}));
  const Bytes other = EndOfPage(PageAt(kWest, {}));
  ASSERT_FALSE(one.empty());
  for (int i = 0; i < 2 * kRows; ++i) s.Put(kWest, Key(i), "more");
  EXPECT_EQ(ReadOn(kWest, one).status, Status::kOk);
  for (int i = 0; i < kRows; ++i) s.Delete(kWest, Key(i));
  s.RunFor(seconds(70));
  EXPECT_EQ(ReadOn(kWest, other).status, Status::kOk);
}

TEST_F(WholeBackupTest, ThePagesAddUpToTheRootAlsoWithoutTheirValues) {
  s.Ask(kWest, api::Put{{"default", "login"}, "brief", {}, 3'600'000});
  s.RunFor(seconds(1));
  std::uint64_t of_rows = 0;
  const auto root_with = [&](const crdt::SeenVector& known) {
    api::ReadRootedBackup read{{{{1}, {0}}, true, {}, known}};
    std::uint64_t root = 0;
    do {
      const auto rooted = Decode<api::RootedPage>(s.Ask(kWest, read).values.at(0)).value();
      root += rooted.root_share;
      for (const crdt::RowUpdate& one : rooted.page.rows)
        of_rows += known.empty() ? api::RootShareOf(StorageKey(one.key), one.row) : 0;
      read.after = rooted.page.to;
    } while (!read.after.empty());
    return root;
  };
  const std::uint64_t root = root_with({});
  EXPECT_EQ(root, of_rows);
  EXPECT_EQ(root_with(Decode<api::BackupPage>(Save()).value().seen), root);
  s.Ask(kWest, api::Put{{"default", "other login"}, "brief", {}, 3'600'000});
  EXPECT_NE(root_with({}), root) << "values with a TTL count";
}

TEST_F(WholeBackupTest, AfterARestartThePartitionIsReadFromItsBeginning) {
  const Bytes after = EndOfPage(PageAt(kWest, {}));
  s.Crash(kWest);
  s.Restart(kWest);
  s.RunFor(seconds(5));
  EXPECT_THAT(PageAt(kWest, after).message, testing::HasSubstr("read the partition again"));
  EXPECT_EQ(ReadOn(kWest).status, Status::kOk);
}

// The fourth region's processes start with the file of epoch 2, so empty disks wait for a view.
class LaterEpochBackupTest : public FourthRegion {
 protected:
  void SetUp() override {
    Fill(kKeys);
    Join();
    ASSERT_TRUE(BecomesComplete(kComer));
    ASSERT_EQ(s.RunUntilQuiet(), "");
  }
  // Each partition is one page.
  std::vector<Bytes> Save(std::uint16_t region) {
    std::vector<Bytes> pages;
    for (std::uint16_t partition = 0; partition < 16; ++partition) {
      pages.push_back(ReadPage(s, Scenario::Node(region, 1), {{{1}, {partition}}}).values.at(0));
    }
    return pages;
  }
  void Destroy(std::uint16_t region) {
    s.Crash(Scenario::Gateway(region));
    for (const auto act : {&Scenario::Crash, &Scenario::LoseDisk}) {
      for (std::uint32_t node = 1; node <= 3; ++node) (s.*act)(Scenario::Node(region, node));
    }
  }
  void StartNodes(std::uint16_t region, std::uint32_t first = 1, std::uint32_t last = 3) {
    for (std::uint32_t node = first; node <= last; ++node) s.Restart(Scenario::Node(region, node));
    s.RunFor(seconds(3));
  }
  Status Hand(ProcessId node, const topology::Topology& topology, bool is_in_force = true) {
    const Bytes bytes = Encode(
        api::RestoredLayout{topology::FirstView(topology, {}).layout, kNewestFormat, is_in_force});
    const Status status = s.Ask(node, api::RestoreLayout{{HashOf(bytes), 0, bytes, true}}).status;
    s.RunFor(seconds(3));
    return status;
  }
  void Restore(std::uint16_t region, const std::vector<Bytes>& pages) {
    for (std::uint32_t node = 1; node <= 3; ++node) {
      for (const Bytes& page : pages) {
        const api::ClientAnswer answer =
            s.Ask(Scenario::Node(region, node), api::RestoreBackup{HashOf(page), 0, page, true});
        ASSERT_EQ(answer.status, Status::kOk) << answer.message;
      }
    }
  }
  void ExpectKeysIn(std::uint16_t region, int first = 0) {
    for (int i = first; i < kKeys; ++i) {
      EXPECT_THAT(s.Get(Scenario::Node(region, 2), Key(i)).values,
                  ElementsAre("v" + std::to_string(i)))
          << "region " << region;
    }
  }

  static constexpr int kKeys = 24;
  static constexpr ProcessId kFirst{kComer, Role::kNode, 1};
};

TEST_F(LaterEpochBackupTest, EmptyNodesAreHandedOneFirstViewAndServeTheBackupWithoutAGateway) {
  const std::vector<Bytes> backup = Save(4);
  Destroy(4);
  s.Put(Scenario::Node(1, 1), "since", "new");
  StartNodes(4, 1, 2);
  EXPECT_EQ(Hand(kFirst, four), Status::kUnavailable) << "the third may have a view";
  StartNodes(4, 3, 3);
  EXPECT_EQ(Hand(Scenario::Node(4, 2), four), Status::kUnavailable) << "only the first may";
  topology::Topology other = four;
  other.system = "another";
  EXPECT_EQ(Hand(kFirst, other), Status::kBadRequest);
  ASSERT_EQ(Hand(kFirst, four), Status::kOk);
  other = four;
  other.epoch = {3};
  Hand(kFirst, other, false);
  EXPECT_EQ(s.cluster().ring(kComer).topology().epoch, Epoch{2}) << "a file changes no view";
  EXPECT_EQ(s.cluster().ring(kComer).format(), kNewestFormat);

  Restore(4, backup);
  ForceEndOfLoading(s, {4});
  ExpectKeysIn(4);
  s.Restart(Scenario::Gateway(4));
  EXPECT_EQ(s.RunUntilQuiet(), "");
  EXPECT_THAT(s.Get(kFirst, "since").values, ElementsAre("new"));
}

TEST_F(LaterEpochBackupTest, BackupsOfTwoAgesBringAllRegionsBackFromNothing) {
  const std::vector<Bytes> older = Save(1);
  s.Delete(kFirst, Key(0));
  s.Put(Scenario::Node(2, 1), "between", "new");
  s.RunFor(seconds(40));
  ASSERT_FALSE(s.Stored(kFirst, Key(0)));
  const std::vector<Bytes> newer = Save(4);
  for (std::uint16_t region = 1; region <= 4; ++region) Destroy(region);
  for (std::uint16_t region = 1; region <= 4; ++region) StartNodes(region);

  ASSERT_EQ(Hand(kFirst, four, false), Status::kOk);
  Restore(4, newer);
  ASSERT_EQ(Hand(Scenario::Node(1, 1), four), Status::kOk);
  EXPECT_EQ(s.cluster().ring({1}).topology().epoch, Epoch{2}) << "it began with the first file";
  Restore(1, older);
  for (std::uint16_t region = 1; region <= 4; ++region) s.Restart(Scenario::Gateway(region));
  s.RunFor(seconds(30));
  EXPECT_EQ(s.RunUntilQuiet(), "");
  for (std::uint16_t region = 1; region <= 4; ++region) {
    ExpectKeysIn(region, 1);
    EXPECT_EQ(s.Get(Scenario::Node(region, 1), Key(0)).status, Status::kNotFound);
    EXPECT_THAT(s.Get(Scenario::Node(region, 1), "between").values, ElementsAre("new"));
  }
}

}  // namespace
}  // namespace meridian::sim
