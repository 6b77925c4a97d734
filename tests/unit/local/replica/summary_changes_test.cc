#include <gtest/gtest.h>

#include <map>
#include <set>

#include "base/random.h"
#include "crdt/types/cell.h"
#include "support/local_node.h"

namespace meridian::local {
namespace {

// Counting takes many turns, and each of them changes a cell of some field.
TEST(SummaryChangesTest, APassEndsAndCountsRightWhileAHalfCountedFieldChanges) {
  constexpr std::uint64_t cells = 12;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    Random random(seed);
    LocalNode node{1};
    KeySummaries& summaries = node.replica.summaries();
    summaries.Configure({.small_rows = 2, .rows_at_once = 1}, nullptr);
    std::map<Bytes, std::set<std::uint64_t>> live;
    std::uint64_t minted = 0;
    const auto write = [&](const Bytes& field, std::uint64_t cell) {
      const crdt::RowKey key = kMilk.With(crdt::FieldElement(field) + "i0." + std::to_string(cell));
      const crdt::Row before = node.replica.Peek(crdt::StorageKey(key));
      const bool is_live = random.OneIn(cells);
      ++minted;
      const crdt::Cell value{minted, 1, is_live ? 0 : minted, is_live ? 0 : 1};
      node.replica.RehearseApply(key);
      node.replica.Apply({key, Written(before, {kA, minted}, crdt::EncodeCell(value)), {}});
      node.Sync();
      is_live ? void(live[field].insert(cell)) : void(live[field].erase(cell));
    };
    const std::vector<Bytes> fields = {"a", "b"};
    for (std::uint64_t i = 0; i < 2 * cells; ++i) write(fields[i % 2], i / 2);
    const Bytes map = CollectionOf(kMilk, crdt::Kind::kMap);
    for (std::uint64_t turns = 0; !summaries.TallyOf(map, SummaryNeed::kAny); ++turns) {
      ASSERT_LT(turns, 2 * cells) << "seed " << seed;
      for (int i = 0; i < 6; ++i) write(random.Pick(fields), random.Below(cells));
      summaries.Tick({});
    }
    const std::uint64_t expected = (live["a"].empty() ? 0U : 1U) + (live["b"].empty() ? 0U : 1U);
    ASSERT_EQ(summaries.TallyOf(map, SummaryNeed::kAny)->summary().count, expected) << seed;
  }
}

}  // namespace
}  // namespace meridian::local
