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

TEST(ListingCostTest, AFewKeysAreListedWithoutReadingTheirNeighbours) {
  ManyKeys store(3);
  store.FillNeighbour(2000);
  EXPECT_EQ(store.Say(1, "MSET a 1 b 2 c 3"), "OK");
  EXPECT_EQ(store.Say(1, "SADD d x y"), "2");
  EXPECT_EQ(store.Say(1, "INCR e"), "1");
  store.s.RunFor(std::chrono::seconds(1));
  std::multiset<Bytes> listed;
  EXPECT_LE(store.RowsReadBy([&] { EXPECT_EQ(store.Scan("0", listed), "0"); }), 30U);
  EXPECT_THAT(listed, testing::ElementsAre("a", "b", "c", "d", "e"));
  EXPECT_LE(store.RowsReadBy([&] { EXPECT_EQ(store.Say(1, "KEYS [a]"), "a"); }), 30U);
  EXPECT_LE(store.RowsReadBy([&] { EXPECT_EQ(store.Say(1, "RANDOMKEY").size(), 1U); }), 60U);
}

TEST(ListingCostTest, AListingIsCompleteWhileTheIndexIsNot) {
  ManyKeys store(1);
  store.FillNeighbour(3000);
  store.Fill("SET", 300, "v");
  store.Restart(ManyKeys::NodeOf(1));
  std::multiset<Bytes> listed;
  for (Bytes cursor = store.Scan("0", listed); cursor != "0";) cursor = store.Scan(cursor, listed);
  EXPECT_EQ(listed.size(), 300U);
  EXPECT_EQ(std::set(listed.begin(), listed.end()).size(), 300U);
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
