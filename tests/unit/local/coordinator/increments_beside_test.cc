#include "local/coordinator/increments_beside.h"

#include <gtest/gtest.h>

#include "crdt/types/cell.h"
#include "support/local_node.h"

namespace meridian::local {
namespace {

TEST(IncrementsBesideTest, OnlyLiveCellsOfTheSameValueOrFieldCount) {
  LocalNode node(1);
  std::uint64_t minted = 0;
  const auto store = [&](const Bytes& cell, const crdt::Cell& state) {
    node.replica.Apply(
        {kMilk.With(cell), Written({}, {kA, ++minted}, crdt::EncodeCell(state)), {}});
    node.Sync();
  };
  const crdt::RowKey field = kMilk.With(crdt::FieldElement("n"));
  EXPECT_FALSE(MayHoldIncrements(node.replica, kMilk));
  store(crdt::CounterElement() + "i0.deleted", {1, 5, 1, 5});
  store(field.element + "i0.live", {1, 5, 0, 0});
  EXPECT_FALSE(MayHoldIncrements(node.replica, kMilk));
  EXPECT_TRUE(MayHoldIncrements(node.replica, field));
  EXPECT_FALSE(MayHoldIncrements(node.replica, kMilk.With(crdt::FieldElement("m"))));
  store(crdt::CounterElement() + "i0.live", {1, 0, 0, 0});
  EXPECT_TRUE(MayHoldIncrements(node.replica, kMilk));
}

}  // namespace
}  // namespace meridian::local
