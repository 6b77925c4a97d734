// Two copies of a partition. Both had B:1; the source has deleted it by B:2, and collected both.
//
//     stale    B:1 "deleted since"
//     source   30 rows of A, in several pages

#pragma once

#include <gtest/gtest.h>

#include "local/transfer/partition_sender.h"
#include "support/local_node.h"

namespace meridian::local {

class BelowFloorFixture : public testing::Test {
 protected:
  BelowFloorFixture() {
    std::ranges::sort(keys, {}, [](const crdt::RowKey& row) { return crdt::StorageKey(row); });
    stale.replica.Apply({keys[0], Written({}, {kB, 1}, "deleted since"), {}});
    stale.Sync();
    for (std::size_t i = 1; i <= 30; ++i) {
      source.replica.Apply({keys[i + 1], Written({}, {kA, i}, Bytes(100, 'v')), {}});
    }
    CollectUpTo(2);
  }
  void CollectUpTo(std::uint64_t last) {
    collected.Add(kB, crdt::IntervalSet({1, last}));
    source.replica.log().TakeTrimmed(key, collected);
    source.replica.log().RaiseCut(key, collected, 0);
    source.Sync();
  }
  FillRows AnswerTo(const FillRequest& request) {
    sender.OnAsk(stale.ring.self(), request, true);
    sender.Tick(At(0));
    return SentOf<FillRows>(source.End()).at(0).message;
  }

  LocalNode stale{1};
  LocalNode source{2};
  PartitionSender sender{source.ring, source.turn, source.replica, 1000};
  std::vector<crdt::RowKey> keys = KeysOfOnePartition(stale.ring, 32);
  crdt::PartitionKey key = stale.PartitionOf(keys[0]);
  crdt::SeenVector collected;
};

}  // namespace meridian::local
