// What listings of keys read, in stores of different sizes.

#include <set>

#include "support/many_keys.h"

namespace meridian::sim {
namespace {

TEST(ListingCostTest, AScanCallReadsWhatItReturnsWhateverTheStoreHolds) {
  for (const int size : {300, 3000}) {
    ManyKeys store(1);
    store.Fill("SET", size, "v");
    std::multiset<Bytes> listed;
    Bytes cursor = "0";
    do {
      EXPECT_LE(store.RowsReadBy([&] { cursor = store.Scan(cursor, listed); }), 40U) << size;
    } while (cursor != "0");
    EXPECT_EQ(std::ssize(listed), size);
    EXPECT_EQ(std::ssize(std::set(listed.begin(), listed.end())), size);
  }
}

TEST(ListingCostTest, AScanCallPassesOverABoundedNumberOfDeadKeys) {
  ManyKeys store(1);
  store.Fill("SET", 7000, "v PX 60000");
  store.Say(1, "SET lasting v");
  store.s.StepClock(ManyKeys::NodeOf(1), std::chrono::minutes(2));
  store.s.RunFor(std::chrono::seconds(1));
  std::multiset<Bytes> listed;
  Bytes cursor = "0";
  do {
    EXPECT_LE(store.RowsReadBy([&] { cursor = store.Scan(cursor, listed); }), 4000U);
  } while (cursor != "0");
  EXPECT_THAT(listed, testing::ElementsAre("lasting"));
}

}  // namespace
}  // namespace meridian::sim
