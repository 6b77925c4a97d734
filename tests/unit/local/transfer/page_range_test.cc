#include "local/transfer/page_range.h"

#include <gtest/gtest.h>

#include "support/local_node.h"

namespace meridian::local {
namespace {

// Five rows of one partition, in the order of their keys: the i-th has the dot A:i+1.
class PageRangeTest : public testing::Test {
 protected:
  PageRangeTest() : keys_(KeysOfOnePartition(node_.ring, 5)) {
    std::ranges::sort(keys_, {}, [](const crdt::RowKey& key) { return crdt::StorageKey(key); });
    for (std::size_t i = 0; i < keys_.size(); ++i) {
      node_.replica.Apply({keys_[i], Written({}, {kA, i + 1}, "v"), {}});
    }
    node_.Sync();
    page_.seen.Add(kA, crdt::IntervalSet({1, 9}));
  }
  // The keys that still show something, by place.
  std::vector<std::size_t> LeftBy(const Bytes& after, const std::vector<crdt::RowUpdate>& rows) {
    const crdt::PartitionKey key = node_.PartitionOf(keys_[0]);
    FillRows answer{0, key, rows, page_};
    const LeafBaseline none;
    PageRange range(node_.replica, after, answer, none);
    range.Apply(answer.rows);
    range.HideUnshown();
    EXPECT_EQ(range.last_key(), page_.to);
    node_.Sync();
    std::vector<std::size_t> left;
    for (std::size_t i = 0; i < keys_.size(); ++i) {
      if (!node_.Read(keys_[i]).versions.empty()) left.push_back(i);
    }
    return left;
  }
  Bytes KeyAt(std::size_t place) const { return crdt::StorageKey(keys_[place]); }

  LocalNode node_{1};
  std::vector<crdt::RowKey> keys_;
  FillPage page_;
};

using Places = std::vector<std::size_t>;

TEST_F(PageRangeTest, OnlyItsOwnRangeIsReplaced) {
  page_.to = KeyAt(3);
  EXPECT_EQ(LeftBy(KeyAt(0), {}), (Places{0, 4}));
}

TEST_F(PageRangeTest, WhatIsSentOrKnownStays) {
  page_.known = {{{HashOf(KeyAt(1))}, {{kA, 2}}}};
  EXPECT_EQ(LeftBy({}, {{keys_[0], Written({}, {kA, 1}, "v"), {}}}), (Places{0, 1}));
}

TEST_F(PageRangeTest, WhatItsSenderHasNotSeenStays) {
  page_.seen = {};
  page_.seen.Add({kA, 3});
  EXPECT_EQ(LeftBy({}, {}), (Places{0, 1, 3, 4}));
}

TEST_F(PageRangeTest, APageWithARowThatCannotBeReadTellsNothingOfTheOthers) {
  page_.is_whole = false;
  EXPECT_EQ(LeftBy({}, {}), (Places{0, 1, 2, 3, 4}));
}

TEST_F(PageRangeTest, RowsAreJoinedEvenIfUnsortedRepeatedOrOutsideTheRange) {
  page_ = {KeyAt(3)};
  const auto sibling = [&](std::size_t place, Actor actor) {
    return crdt::RowUpdate{keys_[place], Written({}, {actor, place + 1}, "w"), {}};
  };
  LeftBy(KeyAt(0),
         {sibling(4, kB), sibling(2, kB), sibling(2, Actor::Of({2}, {3}, 1)), sibling(0, kB)});
  EXPECT_EQ(node_.Read(keys_[0]).versions.size(), 2U);
  EXPECT_EQ(node_.Read(keys_[2]).versions.size(), 3U);
  EXPECT_EQ(node_.Read(keys_[4]).versions.size(), 2U);
}

TEST_F(PageRangeTest, ARowThatWasCollectedAndWrittenAnewLosesItsOldValue) {
  LeftBy({}, {{keys_[0], Written({}, {kB, 1}, "anew"), {}}});
  EXPECT_EQ(ValuesOf(node_.Read(keys_[0])), std::vector<Bytes>{"anew"});
}

}  // namespace
}  // namespace meridian::local
