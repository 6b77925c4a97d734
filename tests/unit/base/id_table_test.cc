#include "base/id_table.h"

#include <gtest/gtest.h>

#include <memory>

namespace meridian {
namespace {

TEST(IdTableTest, ARecordStaysInItsPlaceWhileOthersComeAndItIsRenamed) {
  IdTable<int> table;
  const int& first = table.Add(1, 10);
  for (std::uint64_t id = 2; id < 1000; ++id) table.Add(id, 0);
  table.Rename(1, 5000);
  EXPECT_EQ(table.Find(1), nullptr);
  EXPECT_EQ(table.Find(5000), &first);
  EXPECT_EQ(first, 10);
  EXPECT_EQ(table.size(), 999U);
  EXPECT_TRUE(table.AnyOf([](int record) { return record == 10; }));
}

TEST(IdTableTest, ARecordIsDestroyedAtOnceAlthoughItsMemoryIsKept) {
  IdTable<std::shared_ptr<int>> table;
  const auto held = std::make_shared<int>();
  const void* const place = &table.Add(1, held);
  table.Erase(1);
  EXPECT_EQ(held.use_count(), 1);
  EXPECT_EQ(&table.Add(2), place);
  EXPECT_EQ(table.At(2), nullptr);
}

TEST(IdTableTest, IdsThatShareTheirLowestBitsAreKeptApart) {
  IdTable<std::uint64_t> table;
  for (std::uint64_t i = 0; i < 40; ++i) table.Add(i << 32, i);
  for (std::uint64_t i = 0; i < 40; i += 2) table.Erase(i << 32);
  for (std::uint64_t i = 0; i < 40; ++i) {
    const std::uint64_t* const found = table.Find(i << 32);
    EXPECT_TRUE(i % 2 == 0 ? found == nullptr : found != nullptr && *found == i) << i;
    EXPECT_EQ(table.AnyOf([i](std::uint64_t record) { return record == i; }), i % 2 == 1);
  }
}

}  // namespace
}  // namespace meridian
