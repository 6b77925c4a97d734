#include "cli/migrate/migration.h"

#include <gmock/gmock.h>

#include "base/random.h"
#include "sim/scenario.h"
#include "unit/cli/migrate/old_disks.h"

namespace meridian::cli {
namespace {

using sim::Scenario;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::UnorderedElementsAreArray;

// Migrates `old` into three simulated regions. The journal survives between runs as bytes.
class SimulatedMigration final : public MigrationPorts {
 public:
  Result<MigrationFigures> Start() {
    reports.clear();
    const OldSystem system = *SurveyOldSystem(old.Directories(), false);
    return Migrate(old.Directories(), system, *CountOldContents(old.Directories(), system), target,
                   {{1}, api::Level::kEachQuorum, 4}, *MigrationJournal::Parse(journal), *this);
  }

  std::vector<api::ClientAnswer> Run(RegionId region,
                                     std::vector<api::KeyCommand> commands) override {
    std::vector<api::ClientAnswer> answers;
    answers.reserve(commands.size());
    for (const api::KeyCommand& command : commands) {
      const auto send = [&] { return world.Ask(Scenario::Node(region.value, 1), command, 5000); };
      answers.push_back(intercept ? intercept(command, send) : send());
    }
    return answers;
  }
  Result<Done> Checkpoint(const MigrationJournal& saved, std::uint64_t) override {
    journal = saved.Serialize();
    return Done{};
  }
  void Report(const std::string& line) override { reports.push_back(line); }

  api::ClientAnswer Read(const Bytes& key, const std::string& space = "default",
                         std::uint16_t region = 2) {
    sim::Asking asking;
    asking.space = space;
    return world.Get(Scenario::Node(region, 2), key, asking);
  }
  // A client in another region replaces what it reads. Without a value it deletes.
  void Replace(const Bytes& key, const std::optional<Bytes>& value,
               const std::string& space = "default") {
    world.RunFor(std::chrono::milliseconds(200));
    sim::Asking asking;
    asking.space = space;
    asking.context = Read(key, space).context;
    const ProcessId node = Scenario::Node(2, 2);
    EXPECT_EQ(
        (value ? world.Put(node, key, *value, asking) : world.Delete(node, key, asking)).status,
        api::Status::kOk);
  }
  void StoreSiblings(const Bytes& key, const std::vector<Bytes>& values) {
    for (std::size_t i = 0; i < values.size(); ++i) {
      old.Store(i, kOldDefault, key, Overwritten({}, i, 1, values[i]));
    }
  }

  using Send = std::function<api::ClientAnswer()>;
  std::function<api::ClientAnswer(const api::KeyCommand&, const Send&)> intercept;
  OldDisks old;
  Scenario world;
  topology::Topology target = world.topology();
  Bytes journal = MigrationJournal().Serialize();
  std::vector<std::string> reports;
};

api::ClientAnswer AnswerWithStatus(api::Status status) {
  api::ClientAnswer answer;
  answer.status = status;
  return answer;
}

// Gives a key a random history of writes, deletes and partial replication. Returns its live values,
// which are derived from the history and not from a join.
std::vector<Bytes> WriteOldHistory(OldDisks& old, NamespaceId space, const Bytes& key,
                                   Random& random) {
  std::array<crdt::Row, OldDisks::kCount> rows;
  std::map<std::uint64_t, Bytes> live;
  for (std::uint64_t time = 1; time <= 5; ++time) {
    const std::size_t disk = random.Below(rows.size());
    if (random.OneIn(2)) rows[disk] = crdt::Join(rows[random.Below(rows.size())], rows[disk]);
    for (const crdt::Version& version : rows[disk].versions) live.erase(version.dot.sequence);
    if (space == kOldLast) live.clear();
    std::optional<Bytes> value;
    if (!random.OneIn(4)) value = live[time] = key + '@' + std::to_string(time);
    rows[disk] = Overwritten(rows[disk], disk, time, value);
    if (random.OneIn(3)) {
      old.StoreHint(disk, space, key, rows[disk]);
    } else {
      old.Store(disk, space, key, rows[disk]);
    }
  }
  std::vector<Bytes> values;
  values.reserve(live.size());
  for (const auto& [time, value] : live) values.push_back(value);
  return values;
}

void MigrateThroughFailures(std::uint64_t seed) {
  Random random(seed);
  SimulatedMigration m;
  std::map<std::pair<std::string, Bytes>, std::vector<Bytes>> expected;
  for (int i = 0; i < 10; ++i) {
    const Bytes key = "key" + std::to_string(i);
    expected[{"default", key}] = WriteOldHistory(m.old, kOldDefault, key, random);
    expected[{"last", key}] = WriteOldHistory(m.old, kOldLast, key, random);
  }
  // A request is lost, or its answer is, or a conditional write is retried after it succeeded.
  m.intercept = [&](const api::KeyCommand& command, const SimulatedMigration::Send& send) {
    if (random.OneIn(25)) {
      if (random.OneIn(2)) send();
      return AnswerWithStatus(api::Status::kTimeout);
    }
    if (api::WriteIn<api::WriteIf>(command) != nullptr && random.OneIn(4)) send();
    return send();
  };
  for (int run = 0; run < 5; ++run) {
    if (random.OneIn(3)) m.journal = MigrationJournal().Serialize();
    const ProcessId crashed = Scenario::Node(1, 3);
    const bool crashes = random.OneIn(3);
    if (crashes) m.world.Crash(crashed);
    const auto figures = m.Start();
    EXPECT_TRUE(figures ? figures->IsComplete() : figures.error().code == ErrorCode::kIo);
    if (crashes) m.world.Restart(crashed);
    ASSERT_EQ(m.world.RunUntilQuiet(), "");
    auto& [name, values] = *std::next(expected.begin(), static_cast<int>(random.Below(20)));
    values = {"client's"};
    m.Replace(name.second, values.front(), name.first);
  }
  m.intercept = nullptr;
  m.world.RunFor(std::chrono::seconds(2));
  ASSERT_TRUE(m.Start()->IsComplete());
  EXPECT_EQ(m.Start()->written, 0);
  ASSERT_EQ(m.world.RunUntilQuiet(), "");
  for (const auto& [name, values] : expected) {
    for (std::uint16_t region = 1; region <= 3; ++region) {
      EXPECT_THAT(m.Read(name.second, name.first, region).values,
                  UnorderedElementsAreArray(values));
    }
    if (name.first != "default" || values.empty()) continue;
    const Bytes stored = *m.world.Stored(Scenario::Node(1, 1), name.second);
    EXPECT_EQ(crdt::DecodeRow(stored)->versions.size(), values.size()) << name.second;
  }
  EXPECT_EQ(m.world.Violated(), "");
}

TEST(MigrationTest, InterruptedRunsEndWithEachLiveValueOnceAndKeepClientsWrites) {
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    MigrateThroughFailures(seed);
  }
}

TEST(MigrationTest, ARepeatUndoesNeitherACollectedDeleteNorAChoiceAmongSiblings) {
  SimulatedMigration m;
  for (const char* key : {"deleted", "resolved", "kept"}) m.StoreSiblings(key, {"a", "b"});
  EXPECT_EQ(m.Start()->written, 3);
  m.Replace("deleted", std::nullopt);
  m.Replace("resolved", "a");
  m.world.RunFor(std::chrono::seconds(40));
  ASSERT_EQ(m.Read("deleted").context, "") << "the tombstone is not collected yet";

  const auto again = m.Start();
  EXPECT_TRUE(again->IsComplete());
  EXPECT_EQ(again->superseded, 2);
  EXPECT_THAT(m.Read("deleted", "default", 1).values, IsEmpty());
  EXPECT_THAT(m.Read("resolved", "default", 1).values, ElementsAre("a"));
}

TEST(MigrationTest, ATombstoneIsRespectedWithoutAJournal) {
  SimulatedMigration m;
  m.StoreSiblings("cart", {"old"});
  m.Replace("cart", "new");
  m.Replace("cart", std::nullopt);
  EXPECT_EQ(m.Start()->superseded, 1);
  EXPECT_THAT(m.reports, ElementsAre(HasSubstr("deleted in the running system")));
}

TEST(MigrationTest, AWriteBetweenTheReadAndTheMigrationsWriteStays) {
  SimulatedMigration m;
  m.old.Store(0, kOldLast, "cart", Overwritten({}, 0, 1, "old"));
  m.intercept = [&](const api::KeyCommand& command, const SimulatedMigration::Send& send) {
    if (api::IsWrite(command)) {
      m.Replace("cart", "new", "last");
      m.world.RunFor(std::chrono::seconds(1));
    }
    return send();
  };
  EXPECT_EQ(m.Start()->superseded, 1);
  EXPECT_THAT(m.Read("cart", "last", 1).values, ElementsAre("new"));
}

TEST(MigrationTest, AnAcknowledgedWriteThatIsMissingIsAMismatchAndIsWrittenByTheNextRun) {
  SimulatedMigration m;
  m.StoreSiblings("one", {"a"});
  m.StoreSiblings("two", {"a", "b"});
  m.intercept = [](const api::KeyCommand& command, const SimulatedMigration::Send& send) {
    const bool is_lost = api::WriteIn<api::Put>(command) != nullptr ||
                         (api::IsWrite(command) && api::OnKeyOf(command).key == "one");
    return is_lost ? AnswerWithStatus(api::Status::kOk) : send();
  };
  const auto first = m.Start();
  EXPECT_EQ(first->mismatches, 2);
  EXPECT_FALSE(first->IsComplete());
  m.intercept = nullptr;
  EXPECT_EQ(m.Start()->written, 2);
}

TEST(MigrationTest, WhatDoesNotFitIsNamedAndMigratedOnceItFits) {
  SimulatedMigration m;
  m.StoreSiblings("siblings", {"a", "b"});
  m.StoreSiblings("large", {"12345"});
  m.StoreSiblings("small", {"1234"});
  m.old.Store(0, kOldLast, "elsewhere", Overwritten({}, 0, 1, "x"));
  m.target.limits.value_bytes = 4;
  std::erase_if(m.target.namespaces, [](const auto& space) { return space.name != "default"; });
  m.target.namespaces.front().policy = topology::Policy::kLww;
  const auto first = m.Start();
  EXPECT_EQ(first->written, 1);
  EXPECT_EQ(first->refused, 3);
  EXPECT_THAT(m.reports, Contains(HasSubstr("namespace 'last' with 1 keys")));
  EXPECT_THAT(m.reports, Contains(HasSubstr("'large' of namespace 'default': a value has 5")));
  EXPECT_THAT(m.reports, Contains(HasSubstr("it has 2 siblings")));

  m.target = m.world.topology();
  const auto second = m.Start();
  EXPECT_EQ(second->written, 3);
  EXPECT_TRUE(second->IsComplete());
}

TEST(MigrationTest, ANamespaceInAHomeIsNamedAndNotWritten) {
  SimulatedMigration run;
  run.StoreSiblings("cart", {"milk"});
  run.target.placements[0].home = {1};
  const auto figures = run.Start();
  EXPECT_EQ(figures->refused, 1);
  EXPECT_EQ(figures->written, 0);
  EXPECT_THAT(run.reports, ElementsAre(HasSubstr("it is in a home")));
}

TEST(MigrationTest, TheJournalOfAnotherSystemNeverLetsARunSucceed) {
  SimulatedMigration first;
  SimulatedMigration second;
  for (int i = 0; i < 10; ++i) first.StoreSiblings(std::to_string(i), {"value"});
  int commands = 0;
  first.intercept = [&](const api::KeyCommand&, const SimulatedMigration::Send& send) {
    return ++commands > 12 ? AnswerWithStatus(api::Status::kUnavailable) : send();
  };
  ASSERT_FALSE(first.Start());
  second.old = first.old;
  second.journal = first.journal;
  EXPECT_TRUE(second.Start()->journal_is_foreign);
  EXPECT_TRUE(second.Start()->journal_is_foreign);
  second.journal = MigrationJournal().Serialize();
  EXPECT_EQ(second.Start()->written, 4);
}

TEST(MigrationJournalTest, StaysBoundedAndRefusesDamagedBytes) {
  MigrationJournal journal;
  journal.Record(1, "a", true);
  for (std::size_t i = 0; i <= MigrationJournal::kFailedMax; ++i) {
    journal.Record(1, "b" + std::to_string(100'000 + i), false);
  }
  journal.Record(1, "c", true);
  Bytes bytes = journal.Serialize();
  journal = *MigrationJournal::Parse(bytes);
  EXPECT_TRUE(journal.IsFinished(1, "a"));
  EXPECT_FALSE(journal.IsFinished(2, "a"));
  EXPECT_FALSE(journal.IsFinished(1, "b100000"));
  EXPECT_FALSE(journal.IsFinished(1, "b110000"));
  bytes[20] ^= 1;
  EXPECT_FALSE(MigrationJournal::Parse(bytes));
  EXPECT_FALSE(MigrationJournal::Parse(""));
}

}  // namespace
}  // namespace meridian::cli
