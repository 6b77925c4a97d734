// Random histories of backups are pruned by random retentions, and interrupted at random.

#include "cli/backup/retention.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/fail_stop.h"
#include "base/random.h"
#include "cli/home.h"

namespace meridian::cli {
namespace {

class MemoryStore final : public BackupStore {
 public:
  Result<std::vector<StoredFile>> List(const std::string& directory) override {
    std::vector<StoredFile> found;
    for (const auto& [name, content] : files) {
      const std::string parent = name.substr(0, name.find('/'));
      if (directory.empty()) found.push_back({parent});
      if (directory == parent) found.push_back({name.substr(parent.size() + 1), content.size()});
    }
    return found;
  }
  Result<io::SharedFile> Get(const std::string& name) override {
    if (!files.contains(name)) return io::SharedFile();
    io::SharedFile file = OrStop(Draft(name));
    OrStop(file->Append(files.at(name)));
    return file;
  }
  Result<io::SharedFile> Draft(const std::string&) override { return io::OpenFile::Scratch(); }
  Result<Done> Put(const std::string& name, io::OpenFile& draft) override {
    files[name] = OrStop(draft.ReadAt(0, draft.size()));
    return Done{};
  }
  Result<Done> Remove(const std::vector<std::string>& names) override {
    for (const std::string& name : names) {
      if (removals_left-- == 0) return Fail(ErrorCode::kIo, "killed");
      files.erase(name);
    }
    return Done{};
  }

  std::map<std::string, Bytes> files;
  std::uint64_t removals_left = UINT64_MAX;
};

class RetentionTest : public testing::Test {
 protected:
  // Any partition may stay as it is, gain a file, or be cut back to its first.
  void BackUp(Duration after) {
    now_ += after;
    next_.began_ms = EpochMilliseconds(now_);
    ++next_.number;
    Manifest manifest = next_;
    if (random_.OneIn(8)) manifest.files.clear();
    for (std::uint16_t p = 0; p < 3; ++p) {
      const BackupFile file{manifest.number, {{1}, {p}}};
      const std::vector<BackupFile> chain = manifest.FilesOf(file.partition);
      if (!chain.empty() && random_.OneIn(2)) continue;
      if (!chain.empty() && random_.OneIn(3)) {
        std::erase_if(manifest.files, [&](const BackupFile& old) {
          return old.partition == file.partition && old.backup != chain.front().backup;
        });
      }
      manifest.files.push_back(file);
      store_->files[NameOfFile(file)] = "rows";
    }
    store_->files[NameOfSnapshot(manifest.number, {2})] = "keys";
    if (!completes_) return;
    OrStop(folder_.Complete(manifest));
    next_ = made_[manifest.number] = manifest;
  }
  // Returns what the backups that are listed consist of.
  std::set<std::string> NeededFiles() const {
    std::set<std::string> names;
    for (const std::uint64_t number : Numbers()) {
      for (const BackupFile& file : made_.at(number).files) names.insert(NameOfFile(file));
      names.insert(
          {NameIn(number, "manifest"), NameIn(number, "description"), NameOfSnapshot(number, {2})});
    }
    return names;
  }
  std::vector<std::uint64_t> Numbers() const { return OrStop(folder_.Numbers()); }

  std::unique_ptr<MemoryStore> owned_ = std::make_unique<MemoryStore>();
  MemoryStore* const store_ = owned_.get();
  const BackupFolder folder_{"memory", std::move(owned_), std::make_shared<io::RateCap>(), false};
  Random random_{7};
  WallTime now_{std::chrono::days(20'000)};
  bool completes_ = true;
  std::map<std::uint64_t, Manifest> made_;
  Manifest next_{.description = BackupDescription{
                     OrStop(LoadTopology(MERIDIAN_SOURCE_DIR "/config/topologies/one-node.yaml"))}};
};

TEST_F(RetentionTest, NoChainBreaksAndNothingElseStays) {
  for (int round = 0; round < 150; ++round) {
    for (std::uint64_t left = random_.Below(4) + 1; left-- > 0;) {
      completes_ = left == 0 || !random_.OneIn(3);
      BackUp(std::chrono::hours(random_.Below(30)));
    }
    const Retention retention{static_cast<std::uint32_t>(random_.Below(6)),
                              static_cast<std::uint32_t>(random_.Below(4))};
    store_->removals_left = random_.OneIn(2) ? random_.Below(20) : UINT64_MAX;
    const bool has_ended = PruneBackups(folder_, retention, now_).has_value();
    ASSERT_EQ(Numbers().back(), next_.number);
    const std::set<std::string> needed = NeededFiles();
    for (const std::string& name : needed) ASSERT_TRUE(store_->files.contains(name)) << name;
    ASSERT_TRUE(!has_ended || store_->files.size() == needed.size()) << round;
  }
}

TEST_F(RetentionTest, EitherRuleKeepsABackup) {
  using testing::ElementsAre;
  for (int day = 0; day < 9; ++day) BackUp(std::chrono::days(1));
  now_ += std::chrono::hours(1);
  EXPECT_EQ(OrStop(PruneBackups(folder_, {5, 1}, now_)).backups, 4U);
  EXPECT_THAT(Numbers(), ElementsAre(5, 6, 7, 8, 9));
  OrStop(PruneBackups(folder_, {1, 2}, now_));
  EXPECT_THAT(Numbers(), ElementsAre(7, 8, 9));
  OrStop(PruneBackups(folder_, {0, 2}, now_ + std::chrono::days(100)));
  EXPECT_THAT(Numbers(), ElementsAre(9));
}

TEST_F(RetentionTest, BackupsWithoutAHomeDoNotPushOutTheLastOneThatHasIt) {
  next_.description->topology =
      OrStop(LoadTopology(MERIDIAN_SOURCE_DIR "/config/topologies/one-region.yaml"));
  const auto& placements = next_.description->topology.placements;
  const SavedHome home{std::ranges::find_if(placements, &topology::Placement::IsHome)->id};
  const auto back_up = [&](int times, const std::vector<SavedHome>& homes) {
    next_.description->homes = homes;
    while (times-- > 0) BackUp(std::chrono::days(1));
  };
  back_up(2, {home});
  back_up(4, {});
  OrStop(PruneBackups(folder_, {2, 0}, now_));
  EXPECT_THAT(Numbers(), testing::ElementsAre(2, 5, 6));
  for (const std::string& name : NeededFiles()) EXPECT_TRUE(store_->files.contains(name)) << name;
  back_up(1, {home});
  OrStop(PruneBackups(folder_, {2, 0}, now_));
  EXPECT_THAT(Numbers(), testing::ElementsAre(6, 7));
}

TEST_F(RetentionTest, ItSparesARunningBackupAndTheFilesOfOthers) {
  for (int day = 0; day < 2; ++day) BackUp(std::chrono::days(1));
  const std::vector<std::string> spared = {"1/notes.txt", "1/dump.zst", "01/manifest", "3/1-0.zst"};
  for (const std::string& name : spared) store_->files[name] = "spared";
  EXPECT_EQ(OrStop(PruneBackups(folder_, {1, 0}, now_)).backups, 1U);
  for (const std::string& name : spared) EXPECT_TRUE(store_->files.contains(name)) << name;
}

TEST_F(RetentionTest, NothingGoesWhileAKeptManifestIsDamaged) {
  for (int day = 0; day < 3; ++day) BackUp(std::chrono::days(1));
  store_->files["2/manifest"] += '!';
  const auto before = store_->files;
  EXPECT_EQ(PruneBackups(folder_, {2, 0}, now_).error().code, ErrorCode::kCorrupt);
  EXPECT_EQ(store_->files, before);
  EXPECT_EQ(OrStop(PruneBackups(folder_, {1, 0}, now_)).backups, 2U);
}

TEST_F(RetentionTest, NoBackupIsCompletedOnFilesThatWerePrunedMeanwhile) {
  BackUp({});
  store_->files.erase(NameOfFile(next_.files.front()));
  ++next_.number;
  EXPECT_THAT(folder_.Complete(next_).error().message, testing::HasSubstr("is missing"));
  EXPECT_EQ(OrStop(folder_.Latest()), 1U);
}

}  // namespace
}  // namespace meridian::cli
