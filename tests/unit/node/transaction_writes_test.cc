#include "node/transaction_writes.h"

#include <gtest/gtest.h>

#include "crdt/types/header.h"
#include "local/replica/local_rows.h"
#include "support/local_node.h"

namespace meridian::node {
namespace {

// Another region has finalized its upgrade first, and has written the counter's header.
TEST(TransactionWritesTest, ACounterWithErasGetsATtlInARegionOfFormat2) {
  local::LocalNode node(1);
  const crdt::RowKey key = local::KeyOf("visits", local::kLast);
  crdt::Change header{{local::kA, 1}, {1 << 16}, Encode(crdt::Header{}), {}, {}};
  header.is_header = true;
  node.replica.Apply({key.With(crdt::LifeElement(crdt::Kind::kCounter)),
                      crdt::Updated({}, std::move(header)),
                      {}});
  const WallTime now = local::At(0).wall;
  const std::uint64_t now_ms = EpochMilliseconds(now);
  local::LocalRows copy(node.replica, node.turn);
  TransactionRows rows(copy);
  TransactionKeys keys(crdt::Policy::kLww, now_ms, rows, false);
  TransactionWrites writes(now, node.ring, node.replica.minter(), crdt::Policy::kLww, rows, keys);
  writes.Increment(key.With(crdt::CounterElement()), 1);

  EXPECT_EQ(writes.Expire(key, crdt::Kind::kCounter, {now_ms + 5000}, false),
            types::ExpiryChange::kChanged);
  EXPECT_EQ(keys.ExtentOf(key, crdt::Kind::kCounter).deadline_ms, now_ms + 5000);
  EXPECT_FALSE(rows.OwnVersionOf(key).has_value());
}

}  // namespace
}  // namespace meridian::node
