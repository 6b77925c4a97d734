#include "api/home_backup.h"

#include <gmock/gmock.h>
#include "api/request_rules.h"

namespace meridian::api {
namespace {

using namespace std::string_literals;

TEST(HomeBackupTest, TheRowsOfASnapshotKeepTheirStoredBytes) {
  const std::vector<HomeRow> rows{{{3}, "k", "v"}, {{300}, "gone", std::nullopt}};
  EXPECT_EQ(Encode(rows), "\x02\x03\x01k\x00\x01v\xac\x02\x04gone\x01"s);
}

TEST(HomeBackupTest, ASnapshotThatNeverCatchesUpIsGivenUp) {
  const auto ask = [](const HomeBackupStep&) -> Result<HomeBackupResult> {
    return HomeBackupResult{.reading = {1, 1, std::nullopt}};
  };
  const auto end = ReadHomeSnapshot(ask, {3}, [](const auto&) { return Result<Done>(Done{}); });
  ASSERT_FALSE(end);
  EXPECT_THAT(end.error().message, testing::HasSubstr("change faster"));
}

TEST(HomeBackupTest, ARestoreSendsALargeRowByItself) {
  std::vector<std::size_t> counts;
  const auto ask = [&](const HomeBackupStep& step) -> Result<HomeBackupResult> {
    if (step.kind == HomeBackupStep::Kind::kWrite) counts.push_back(step.rows.size());
    const Transact transact = HomeStepOf("jobs", step);
    EXPECT_FALSE(BudgetObjection({}, WriteCommand(transact)));
    return HomeBackupResult{.is_done = true};
  };
  HomeRestore restore(ask, {{3}}, {{2}, 4});
  std::vector<HomeRow> rows(2001, HomeRow{{3}, "k", "v"});
  rows.push_back({{3}, "large", Bytes(std::size_t{16} << 20, 'v')});
  rows.push_back(rows.front());
  ASSERT_TRUE(restore.Look() && restore.Begin(1, false) && restore.Write(rows) && restore.End());
  EXPECT_THAT(counts, testing::ElementsAre(2000, 1, 1, 1));
}

}  // namespace
}  // namespace meridian::api
