// tests/scenario/marked_counters_test.cc has the races between regions.

#include "local/collection/marked_counters.h"

#include <gtest/gtest.h>

#include "crdt/types/counter.h"
#include "crdt/types/header.h"
#include "support/local_node.h"

namespace meridian::local {
namespace {

// Returns whether replacing a cell's version A:1 stores a note, under a mark of this dot.
bool LeavesANote(const crdt::Dot& marked) {
  LocalNode node(1);
  Coordinator coordinator(node.ring, node.turn, node.replica, node.hints, node.liveness, {});
  SlotVoter slots(node.ring, node.turn, node.replica);
  const PartitionVoter voter(node.ring, node.turn, node.replica, slots);
  const Moment now = At(0);
  MarkedCounters counters(node.turn, node.replica, coordinator, voter, now);
  const crdt::RowKey cell = kMilk.With(crdt::FieldElement("n") + "r300.2");
  const crdt::Row twelve = Written({}, {kA, 1}, crdt::EncodeCell({3, 12}));
  crdt::Header header;
  header.deleted.Add(marked);
  crdt::Row life = Written({}, {kB, 1}, Encode(header));
  life.versions.front().is_header = true;
  node.replica.Apply({cell, twelve, {}});
  node.replica.Apply({kMilk.With(crdt::LifeElement(crdt::Kind::kMap)), life, {}});
  node.replica.Apply(
      {cell, Written(twelve, {kA, 2}, crdt::EncodeCell({4, 13}), twelve.context), {}});
  const Output output = node.End();
  return std::ranges::any_of(output.writes.writes, [](const Write& write) {
    return write.column == Column::kMeta && write.key.starts_with("cover");
  });
}

TEST(MarkedCounterNotesTest, OnlyAMarkedVersionIsNotedInTheBatchThatReplacesIt) {
  EXPECT_TRUE(LeavesANote({kA, 1}));
  EXPECT_FALSE(LeavesANote({kB, 9}));
}

}  // namespace
}  // namespace meridian::local
