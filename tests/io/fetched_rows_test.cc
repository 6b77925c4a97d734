#include "io/rocksdb/fetched_rows.h"

#include <gtest/gtest.h>

namespace meridian::io {
namespace {

class FetchedRowsTest : public testing::Test {
 protected:
  std::string Taken(const Bytes& key) {
    std::optional<Bytes> value;
    return rows_.Take(key, value) ? value.value_or("absent") : "not here";
  }
  void Overwrite(const Bytes& key) { rows_.Forget({{1}, {{Column::kData, key, "new"}}}); }

  FetchedRows rows_;
};

TEST_F(FetchedRowsTest, ARowIsHandedOverOnceItHasComeAndOnlyOnce) {
  const std::uint64_t ticket = rows_.Expect("a");
  EXPECT_EQ(Taken("a"), "not here");
  rows_.Put("a", ticket, "old");
  rows_.Put("b", rows_.Expect("b"), std::nullopt);
  EXPECT_EQ(Taken("a"), "old");
  EXPECT_EQ(Taken("a"), "not here");
  EXPECT_EQ(Taken("b"), "absent");
}

TEST_F(FetchedRowsTest, AWriteTakesBackWhatHasComeOrIsOnItsWay) {
  rows_.Put("a", rows_.Expect("a"), "old");
  Overwrite("a");
  EXPECT_EQ(Taken("a"), "not here");
  const std::uint64_t before = rows_.Expect("a");
  Overwrite("a");
  const std::uint64_t after = rows_.Expect("a");
  rows_.Put("a", before, "old");
  EXPECT_EQ(Taken("a"), "not here");
  rows_.Put("a", after, "new");
  EXPECT_EQ(Taken("a"), "new");
}

TEST_F(FetchedRowsTest, RowsThatNobodyTakesMakeRoomForLaterOnes) {
  for (const std::size_t bytes : {std::size_t{1}, FetchedRows::kRowBytesMax}) {
    const std::size_t most = std::min(FetchedRows::kRowsMax, FetchedRows::kBytesMax / bytes);
    for (std::size_t i = 0; i <= most; ++i)
      rows_.Put(std::to_string(i), rows_.Expect(std::to_string(i)), Bytes(bytes, 'v'));
    EXPECT_EQ(Taken("0"), "not here");
    EXPECT_EQ(Taken(std::to_string(most)).size(), bytes);
    for (std::size_t i = 0; i <= most; ++i) Taken(std::to_string(i));
  }
  rows_.Put("large", rows_.Expect("large"), Bytes(FetchedRows::kRowBytesMax + 1, 'v'));
  EXPECT_EQ(Taken("large"), "not here");
}

}  // namespace
}  // namespace meridian::io
