#include "local/replica/counter_sums.h"

#include <gtest/gtest.h>

#include "crdt/types/cell.h"
#include "support/local_node.h"

namespace meridian::local {
namespace {

class CounterSumsTest : public testing::Test {
 protected:
  CounterSumsTest() {
    node_.replica.summaries().Configure({.rows_at_once = 2, .cached_max = 1}, nullptr);
  }

  static Bytes NameOf(const Bytes& counter) { return crdt::StorageKey(kMilk.With(counter)); }
  void Increase(const Bytes& counter, const Bytes& id, std::int64_t by) {
    const crdt::Row cell = Written({}, {kA, ++minted_}, crdt::EncodeCell({1, by, 0, 0}));
    node_.replica.Apply({kMilk.With(counter + "i0." + id), cell, {}});
    node_.Sync();
  }
  std::optional<crdt::Amount> SumOf(const Bytes& counter) {
    const types::CounterTally* const sum = sums_.Find(NameOf(counter));
    return sum == nullptr ? std::nullopt : sum->Value();
  }

  LocalNode node_{1};
  CounterSums& sums_ = node_.replica.sums();
  const Bytes own_ = crdt::CounterElement();
  std::uint64_t minted_ = 0;
};

TEST_F(CounterSumsTest, CellsThatArriveDuringTheCountingCountOnce) {
  for (const char* const id : {"b", "c", "d"}) Increase(own_, id, 1);
  EXPECT_EQ(sums_.Count(NameOf(own_)), 2U);
  EXPECT_EQ(SumOf(own_), std::nullopt);
  Increase(own_, "a", 10);
  Increase(own_, "e", 100);
  EXPECT_EQ(sums_.Count(NameOf(own_)), 2U);
  EXPECT_EQ(SumOf(own_), 113);
  Increase(own_, "f", 1000);
  EXPECT_EQ(sums_.Count(NameOf(own_)), 0U);
  EXPECT_EQ(SumOf(own_), 1113);
}

TEST_F(CounterSumsTest, EachFieldHasItsOwnSumAndAnErasureDropsIt) {
  const Bytes field = crdt::FieldElement("a");
  const Bytes longer = crdt::FieldElement("ab");
  for (const Bytes& counter : {field, longer}) {
    Increase(counter, "x", 1);
    sums_.Count(NameOf(counter));
  }
  Increase(field, "y", 5);
  EXPECT_EQ(SumOf(field), 6);
  node_.replica.Erase(NameOf(field + "i0.x"));
  EXPECT_EQ(SumOf(field), std::nullopt);
  EXPECT_EQ(SumOf(longer), 1);
}

TEST_F(CounterSumsTest, TheNumberOfSumsIsBounded) {
  for (int i = 0; i < 10; ++i) {
    const Bytes field = crdt::FieldElement(std::to_string(i));
    Increase(field, "x", 7);
    sums_.Count(NameOf(field));
    EXPECT_EQ(SumOf(field), 7);
  }
  std::size_t kept = 0;
  sums_.VisitAll([&](const Bytes&, const types::CounterTally&) { ++kept; });
  EXPECT_EQ(kept, 2U);
}

}  // namespace
}  // namespace meridian::local
