#include <gmock/gmock.h>

#include "local/replica/change_journal.h"
#include "support/memory_disk.h"
#include "support/three_regions.h"

namespace meridian::local {
namespace {

TEST(ChangeJournalTest, AReaderIsNotLedPastWhatTheSameTurnHasWritten) {
  topology::Topology topology = test::ThreeRegions(3);
  topology.namespaces[0].changes_s = 60;
  const topology::Ring ring(topology, test::Node(1));
  MemoryDisk disk;
  Turn turn(test::Node(1), disk);
  Replica replica(ring, turn);
  replica.Start();
  ChangeJournal journal(turn, replica, 1);
  journal.Load(test::At({}));
  replica.Apply(test::Written(test::Key("milk"), {test::kA, 1}));
  const JournalPage early = journal.Read({1, {1}, {}, 10}).value();
  disk.Apply(turn.Take().writes);
  EXPECT_EQ(early.rows.size() + journal.Read({2, {1}, early.end, 10})->rows.size(), 1U);
  EXPECT_FALSE(journal.Read({3, {2}, {}, 10})) << "this namespace has no feed";
}

}  // namespace
}  // namespace meridian::local
