// A crash at each step of replacing a damaged store.

#include "io/rocksdb/store_directory.h"

#include <gmock/gmock.h>

#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "io/process/files.h"
#include "io/scratch_directory.h"
#include "support/flip_bit.h"

namespace meridian::io {
namespace {

class StoreDirectoryTest : public testing::Test {
 protected:
  using Files = std::map<std::string, Bytes>;

  static void Fill(const std::string& directory, const Files& files) {
    ASSERT_TRUE(MakeDirectories(directory));
    const std::string prefix = directory + '/';
    for (const auto& [name, content] : files) ASSERT_TRUE(WriteFile(prefix + name, content));
  }

  const Files old_{{"000004.log", "old"}, {"000009.sst", "old"}, {"CURRENT", "old"}};
  const Files new_{{"000004.log", "new"}, {"CURRENT", "new"}};
};

TEST_F(StoreDirectoryTest, AnInstallationGoesOnAfterAnyStep) {
  const std::vector<std::pair<std::string, std::string>> steps = {
      {"000004.log", "salvaged/damaged/000004.log"},
      {"000009.sst", "salvaged/damaged/000009.sst"},
      {"CURRENT", "salvaged/damaged/CURRENT"},
      {"salvaged", "installing"},
      {"installing/damaged", "damaged-11"},
      {"installing/000004.log", "000004.log"},
      {"installing/CURRENT", "CURRENT"}};
  for (std::size_t done = 0; done <= steps.size(); ++done) {
    SCOPED_TRACE(done);
    const test::ScratchDirectory scratch;
    Fill(scratch.path(), old_);
    Fill(scratch.path(), {{"notes.log", "an operator's"}});
    Fill(scratch / "salvaged", new_);
    for (const char* empty : {"salvaged/damaged", "damaged-9", "damaged-10"})
      Fill(scratch / empty, {});
    for (std::size_t i = 0; i < done; ++i) {
      ASSERT_TRUE(MoveFile(scratch / steps[i].first, scratch / steps[i].second));
    }
    ASSERT_TRUE(StoreDirectory(scratch.path()).Install());
    Files expected = new_;
    expected["notes.log"] = "an operator's";
    EXPECT_EQ(test::ContentsOfFiles(scratch.path()), expected);
    EXPECT_EQ(test::ContentsOfFiles(scratch / "damaged-11"), old_);
    EXPECT_EQ(FilesIn(scratch.path()).size(), expected.size() + 3);
  }
}

TEST_F(StoreDirectoryTest, AStoreThatWasNotCommittedIsDropped) {
  const test::ScratchDirectory scratch;
  const StoreDirectory directory(scratch.path());
  Fill(scratch.path(), old_);
  Fill(directory.BuildingPath(), new_);
  ASSERT_TRUE(directory.Install());
  EXPECT_EQ(test::ContentsOfFiles(scratch.path()), old_);
  EXPECT_FALSE(FileExists(directory.BuildingPath()));
  Fill(directory.BuildingPath(), new_);
  ASSERT_TRUE(directory.Commit());
  EXPECT_EQ(test::ContentsOfFiles(scratch.path()), new_);
  EXPECT_THAT(directory.DamagedStores(), testing::ElementsAre(scratch / "damaged-1"));
}

}  // namespace
}  // namespace meridian::io
