#include "types/home/tree.h"

#include <gtest/gtest.h>

#include <deque>
#include <map>

#include "base/random.h"

namespace meridian::types {
namespace {

struct CountedPages final : PageStore {
  const Bytes* ReadPage(std::uint64_t page) override {
    ++reads;
    const auto at = pages.find(page);
    has_missed |= at == pages.end();
    return at == pages.end() ? nullptr : &at->second;
  }
  std::uint64_t NewPage() override { return ++last; }
  void WritePage(std::uint64_t page, Bytes bytes) override {
    ++writes;
    pages[page] = std::move(bytes);
  }
  void ErasePage(std::uint64_t page) override {
    ++writes;
    EXPECT_EQ(pages.erase(page), 1U);
  }
  void AbandonPage(std::uint64_t page, std::uint8_t height) override {
    abandoned.emplace_back(page, height);
  }
  void ReportDamage() override { has_missed = true; }
  bool Afford(std::size_t) override { return true; }

  std::map<std::uint64_t, Bytes> pages;
  std::deque<std::pair<std::uint64_t, std::uint8_t>> abandoned;
  std::uint64_t last = 0;
  std::size_t reads = 0;
  std::size_t writes = 0;
  bool has_missed = false;
};

class TreeTest : public testing::Test {
 protected:
  // Saves the tree and forgets its pages, as the end of a request does.
  void Reopen() {
    tree_.Save();
    const Bytes root = Encode(tree_.root());
    tree_ = Tree(store_);
    tree_.root() = std::move(*Decode<TreeNode>(root));
  }
  void CollectGarbage() {
    for (; !store_.abandoned.empty(); store_.abandoned.pop_front()) {
      Tree::Shred(store_, store_.abandoned.front().first, store_.abandoned.front().second);
    }
  }
  void Fill(std::uint64_t count) {
    for (std::uint64_t i = 0; i < count; ++i) tree_.Insert(i, {{}, std::to_string(i)});
    Reopen();
    store_.reads = store_.writes = 0;
  }
  void ExpectNothingLeft() {
    tree_.Clear();
    Reopen();
    CollectGarbage();
    EXPECT_TRUE(tree_.empty());
    EXPECT_TRUE(store_.pages.empty());
    EXPECT_FALSE(store_.has_missed);
  }

  CountedPages store_;
  Tree tree_{store_};
  Random random_{7};
};

TEST_F(TreeTest, ByRankItIsAVectorOfValuesOfAnySize) {
  std::deque<Bytes> model;
  for (int step = 0; step < 6000; ++step) {
    const Bytes value =
        std::to_string(step) + Bytes(random_.OneIn(2) ? random_.Below(12'000) : 0, 'x');
    const std::uint64_t rank =
        random_.OneIn(3) ? random_.Below(2) * model.size() : random_.Below(model.size() + 1);
    const auto at = model.begin() + static_cast<std::ptrdiff_t>(rank);
    if (random_.OneIn(10) && rank < model.size()) {
      tree_.Replace(rank, *at = value);
    } else if (random_.OneIn(10)) {
      const std::uint64_t count =
          std::min(random_.Below(random_.OneIn(100) ? 600 : 3), model.size() - rank);
      tree_.Erase(rank, count);
      model.erase(at, at + static_cast<std::ptrdiff_t>(count));
    } else {
      tree_.Insert(rank, {{}, value});
      model.insert(at, value);
    }
    if (random_.OneIn(5)) Reopen();
    ASSERT_EQ(tree_.size(), model.size());
  }
  EXPECT_GE(tree_.root().height, 2);
  std::deque<Bytes> backwards;
  tree_.Visit(0, tree_.size(), Direction::kBackward,
              [&](std::uint64_t rank, const TreeEntry& entry) {
                backwards.push_front(entry.value);
                return rank == model.size() - backwards.size();
              });
  EXPECT_TRUE(backwards == model);
  ExpectNothingLeft();
}

TEST_F(TreeTest, ByNameItIsAMapEvenIfNamesShareLongPrefixes) {
  std::map<Bytes, Bytes> model;
  for (int step = 0; step < 6000; ++step) {
    const std::uint64_t number = random_.Below(2000);
    const Bytes name = Bytes(number % 3 * 700, 'p') + std::to_string(number);
    if (random_.OneIn(3)) {
      ASSERT_EQ(tree_.Remove(name), model.erase(name) == 1);
    } else {
      const Bytes value = std::to_string(step).append(step % 5 == 0 ? 9000 : 0, 'x');
      ASSERT_EQ(tree_.Put(name, value), model.contains(name));
      model[name] = value;
    }
    if (random_.OneIn(5)) Reopen();
  }
  EXPECT_GE(tree_.root().height, 3);
  ASSERT_EQ(tree_.size(), model.size());
  std::uint64_t rank = 0;
  for (const auto& [name, value] : model) {
    ASSERT_EQ(tree_.RankOf(name), rank);
    ASSERT_EQ(tree_.RankOf(name + '\0'), rank + 1);
    ASSERT_EQ(*tree_.Find(name), value);
    ASSERT_EQ(tree_.At(rank++).name, name);
  }
  ExpectNothingLeft();
}

TEST_F(TreeTest, AQueueLeavesFullPagesAndAPopTouchesOnePageALevel) {
  Fill(20'000);
  EXPECT_LE(store_.pages.size(), 20'000 / Tree::kLeafEntriesMax + 5);
  ASSERT_EQ(tree_.root().height, 2);
  EXPECT_EQ(tree_.At(0).value, "0");
  tree_.Erase(0, 1);
  Reopen();
  EXPECT_EQ(store_.reads, 2U);
  EXPECT_EQ(store_.writes, 2U);
}

TEST_F(TreeTest, ErasingARangeReadsOnlyItsEnds) {
  Fill(20'000);
  tree_.Erase(10, 19'980);
  Reopen();
  EXPECT_LE(store_.reads, 4U);
  EXPECT_EQ(tree_.At(9).value, "9");
  EXPECT_EQ(tree_.At(10).value, "19990");
  ExpectNothingLeft();
}

TEST_F(TreeTest, AMissingPageShowsEmptyEntriesAndTakesNoWrite) {
  Fill(200);
  store_.pages.erase(store_.pages.begin());
  EXPECT_EQ(tree_.Slice(0, 200).size(), 200U);
  EXPECT_EQ(tree_.At(0).value, "");
  tree_.Insert(0, {{}, "new"});
  tree_.Erase(0, 1);
  EXPECT_EQ(tree_.size(), 200U);
  EXPECT_TRUE(store_.has_missed);
}

}  // namespace
}  // namespace meridian::types
