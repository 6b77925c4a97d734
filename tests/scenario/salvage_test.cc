// Nodes that start on a salvaged disk, on which rows are missing, outdated or back from the dead.

#include "local/salvage/salvage.h"

#include <gmock/gmock.h>

#include <chrono>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/fail_stop.h"
#include "base/random.h"
#include "sim/scenario.h"

namespace meridian::sim {
namespace {

using api::Status;
using std::chrono::seconds;
using testing::ElementsAre;

class SalvagedDisksTest : public testing::Test {
 protected:
  // Whether the row of this key is lost in the disk's newest state.
  using IsLost = std::function<bool(const Bytes& key)>;

  explicit SalvagedDisksTest(const TopologyShape& shape = Scenario::SmallShape()) : s_(shape) {}

  // As table files do that no compaction has replaced yet.
  void KeepOldRows() {
    for (const ProcessId node : s_.cluster().nodes()) {
      old_[node].push_back(s_.cluster().at(node).disk().Copy());
    }
  }

  void CrashAndSalvage(
      ProcessId node, const IsLost& is_lost = [](const Bytes&) { return false; }) {
    s_.Crash(node);
    SimStorage& disk = s_.cluster().at(node).disk();
    const auto each = [](const Storage& from, Column column, const auto& take) {
      OrStop(from.Scan(column, {}, {}, [&](const Entry& entry) { return take(entry), true; }));
    };
    local::DiskIdentity identity(local::DiskOwner::Of(s_.topology(), node));
    each(disk, Column::kMeta, [&](const Entry& entry) { identity.Offer(entry); });
    SimStorage fresh;
    local::Salvage salvage(s_.topology(), identity, fresh,
                           [&](const WriteBatch& batch) { return fresh.Apply(batch); });
    each(disk, Column::kData, [&](const Entry& entry) {
      if (!is_lost(crdt::ParseStorageKey(entry.key)->key)) salvage.TakeRow(entry);
    });
    for (const SimStorage& old : old_[node]) {
      each(old, Column::kData, [&](const Entry& entry) { salvage.TakeRow(entry); });
    }
    each(disk, Column::kHint, [&](const Entry& entry) { salvage.TakeHint(entry); });
    ASSERT_TRUE(salvage.Finish());
    // The checkers learn of it as of a restored copy.
    disk.Restore(fresh);
    s_.BackUp(node);
    s_.RestoreDisk(node);
  }

  void Overwrite(const Bytes& key, const Bytes& value) {
    const Asking asking{.context = s_.Get(one_, key).context};
    ASSERT_EQ(s_.Put(one_, key, value, asking).status, Status::kOk);
  }
  void ExpectQuiet() {
    EXPECT_EQ(s_.RunUntilQuiet(), "");
    EXPECT_EQ(s_.Violated(), "");
    EXPECT_EQ(s_.UnlikeTwin(), "");
  }
  api::ClientAnswer GetAtOne(ProcessId node, const Bytes& key) {
    return s_.Get(node, key, {.level = api::Level::kOne, .timeout_ms = 500});
  }

  Scenario s_;
  std::map<ProcessId, std::vector<SimStorage>> old_;
  const ProcessId one_ = Scenario::Node(1, 1);
  const ProcessId two_ = Scenario::Node(1, 2);
  const ProcessId three_ = Scenario::Node(1, 3);
};

TEST_F(SalvagedDisksTest, ItAnswersNothingUntilPeersHaveCorrectedIt) {
  for (const char* key : {"milk", "gone"}) Overwrite(key, "old");
  ASSERT_EQ(s_.RunUntilQuiet(), "");
  KeepOldRows();
  Overwrite("milk", "new");
  ASSERT_EQ(s_.Delete(one_, "gone").status, Status::kOk);
  s_.RunFor(seconds(30));
  ASSERT_FALSE(s_.Stored(one_, "gone")) << "the delete is collected";
  CrashAndSalvage(two_, [](const Bytes&) { return true; });
  ASSERT_TRUE(s_.Stored(two_, "gone"));
  for (const ProcessId peer : {one_, three_}) s_.Crash(peer);
  s_.Restart(two_);
  s_.RunFor(seconds(20));
  for (const char* key : {"milk", "gone", "never"}) {
    EXPECT_THAT(GetAtOne(two_, key).status, testing::AnyOf(Status::kUnavailable, Status::kTimeout));
  }
  for (const ProcessId peer : {one_, three_}) s_.Restart(peer);
  ExpectQuiet();
  EXPECT_THAT(GetAtOne(two_, "milk").values, ElementsAre("new"));
  for (const ProcessId node : s_.cluster().nodes()) {
    EXPECT_EQ(GetAtOne(node, "gone").status, Status::kNotFound);
  }
}

TEST_F(SalvagedDisksTest, ARowThatOnlyThisNodeHeldSurvives) {
  for (const ProcessId peer : {one_, three_, Scenario::Gateway(1)}) s_.Crash(peer);
  ASSERT_EQ(s_.Put(two_, "alone", "here", {.level = api::Level::kOne}).status, Status::kOk);
  CrashAndSalvage(two_);
  for (const ProcessId process : {one_, two_, three_, Scenario::Gateway(1)}) s_.Restart(process);
  ExpectQuiet();
  EXPECT_THAT(s_.Get(Scenario::Node(2, 1), "alone").values, ElementsAre("here"));
}

class SalvagedRegionTest : public SalvagedDisksTest {
 protected:
  SalvagedRegionTest() : SalvagedDisksTest({.nodes = 5, .regions = 1}) {}
};

TEST_F(SalvagedRegionTest, HintsSurviveAndAreDelivered) {
  const std::vector<ProcessId> primaries = s_.PrimariesOf(1, "milk");
  const std::vector<ProcessId> others = s_.NonPrimariesOf(1, "milk");
  for (const ProcessId node : primaries) s_.Crash(node);
  s_.RunFor(seconds(20));
  ASSERT_EQ(s_.Put(others[0], "milk", "hinted").status, Status::kOk);
  for (const ProcessId node : others) CrashAndSalvage(node);
  for (const auto& nodes : {primaries, others}) {
    for (const ProcessId node : nodes) s_.Restart(node);
  }
  ExpectQuiet();
  EXPECT_THAT(s_.Get(primaries[0], "milk").values, ElementsAre("hinted"));
}

TEST_F(SalvagedRegionTest, AllNodesAtOnceLoseNothingThatOneOfThemCanRead) {
  for (int i = 0; i < 30; ++i) Overwrite(std::to_string(i), "old");
  KeepOldRows();
  for (int i = 0; i < 30; ++i) Overwrite(std::to_string(i), "new");
  ASSERT_EQ(s_.RunUntilQuiet(), "");
  old_.erase(two_);
  for (const ProcessId node : s_.cluster().nodes()) {
    CrashAndSalvage(node, [&](const Bytes& key) {
      return s_.PrimariesOf(1, key)[std::stoul(key) % 3] != node;
    });
  }
  for (const ProcessId node : s_.cluster().nodes()) s_.Restart(node);
  EXPECT_EQ(s_.RunUntilQuiet(), "");
  for (int i = 0; i < 30; ++i) {
    EXPECT_THAT(s_.Get(two_, std::to_string(i)).values, ElementsAre("new")) << i;
  }
}

class SalvagedSoleCopyTest : public SalvagedDisksTest {
 protected:
  SalvagedSoleCopyTest() : SalvagedDisksTest({.nodes = 1, .pair_n = 1, .n = 1}) {}
};

TEST_F(SalvagedSoleCopyTest, OtherRegionsCorrectItsRows) {
  for (const char* key : {"milk", "gone"}) Overwrite(key, "old");
  KeepOldRows();
  for (const char* key : {"milk", "bread"}) Overwrite(key, "new");
  ASSERT_EQ(s_.Delete(one_, "gone").status, Status::kOk);
  s_.RunFor(seconds(30));
  CrashAndSalvage(one_, [](const Bytes&) { return true; });
  s_.Restart(one_);
  ExpectQuiet();
  for (const ProcessId node : s_.cluster().nodes()) {
    for (const char* key : {"milk", "bread"}) {
      EXPECT_THAT(s_.Get(node, key).values, ElementsAre("new"));
    }
    EXPECT_EQ(s_.Get(node, "gone").status, Status::kNotFound);
  }
}

class SalvagedAtRandomTest : public SalvagedDisksTest,
                             public testing::WithParamInterface<std::uint64_t> {};

// One or two replicas at a time, at any stage of collection, and with a crash during the refill.
TEST_P(SalvagedAtRandomTest, NoReadIsWrongAndNothingComesBack) {
  Random random(GetParam());
  std::map<Bytes, std::vector<Bytes>> model;
  for (int round = 0; round < 4; ++round) {
    for (int i = 0; i < 20; ++i) {
      const Bytes key = std::to_string(random.Below(12));
      model[key].clear();
      if (random.OneIn(3)) {
        s_.Delete(one_, key);
      } else {
        Overwrite(key, model[key].emplace_back(std::to_string(100 * round + i)));
      }
      if (random.OneIn(5)) KeepOldRows();
    }
    s_.RunFor(seconds(3 + static_cast<int>(random.Below(15))));
    std::vector<ProcessId> damaged{two_};
    if (random.OneIn(2)) damaged.push_back(random.OneIn(2) ? one_ : three_);
    for (const ProcessId node : damaged) {
      CrashAndSalvage(node, [&](const Bytes&) { return random.OneIn(2); });
    }
    for (const ProcessId node : damaged) s_.Restart(node);
    s_.RunFor(std::chrono::milliseconds(static_cast<int>(random.Below(30))));
    s_.Crash(two_);
    s_.Restart(two_);
    for (const bool is_filled : {false, true}) {
      if (is_filled) ExpectQuiet();
      for (const auto& [key, values] : model) {
        const api::ClientAnswer answer = GetAtOne(two_, key);
        const bool is_answer = answer.status == Status::kOk || answer.status == Status::kNotFound;
        EXPECT_TRUE(is_answer ? answer.values == values : !is_filled) << key;
      }
    }
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, SalvagedAtRandomTest, testing::Range<std::uint64_t>(1, 7));

}  // namespace
}  // namespace meridian::sim
