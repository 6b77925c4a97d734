#include "local/repair/page_choice.h"

#include <gtest/gtest.h>

#include "support/local_node.h"

namespace meridian::local {
namespace {

class PageChoiceTest : public testing::Test {
 protected:
  // Writes so often to the first so many keys, and returns the dots.
  crdt::SeenVector Write(std::size_t writes, std::size_t rows, std::size_t bytes = 1000) {
    crdt::SeenVector dots;
    for (std::size_t i = 0; i < writes; ++i) {
      const crdt::Dot dot{kA, ++sequence_};
      node_.replica.Apply({keys_[i % rows], Written({}, dot, Bytes(bytes, 'v')), {}});
      dots.Add(dot);
    }
    node_.Sync();
    return dots;
  }
  bool IsPaged(const crdt::SeenVector& missing) {
    PartitionLog::Slice slice;
    const bool is_paged =
        PageChoice(node_.replica, 8000).Offer(node_.PartitionOf(keys_[0]), missing, slice);
    EXPECT_EQ(is_paged, slice.trimmed.size() == 1 && missing.Covers(slice.trimmed[0].seen));
    return is_paged;
  }

  LocalNode node_{1};
  std::vector<crdt::RowKey> keys_ = KeysOfOnePartition(node_.ring, 1000);
  std::uint64_t sequence_ = 0;
};

TEST_F(PageChoiceTest, TheShareOfRowsDecidesHoweverOftenTheyWereOverwritten) {
  Write(4000, 1000);
  EXPECT_FALSE(IsPaged(Write(20, 20)));
  EXPECT_TRUE(IsPaged(Write(300, 300)));
}

TEST_F(PageChoiceTest, LessThanAPageIsLeftToTheLog) {
  EXPECT_FALSE(IsPaged(Write(50, 50, 10)));
}

TEST_F(PageChoiceTest, HotKeysAreLeftToTheLog) {
  EXPECT_FALSE(IsPaged(Write(1000, 20)));
}

TEST_F(PageChoiceTest, LargeRowsAreLeftToTheLog) {
  EXPECT_FALSE(IsPaged(Write(20, 20, 100'000)));
}

}  // namespace
}  // namespace meridian::local
