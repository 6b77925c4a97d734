#include "local/transfer/leaf_skipping.h"

#include <algorithm>
#include <array>

#include "base/big_endian.h"
#include "base/check.h"
#include "base/fail_stop.h"
#include "local/replica/log_keys.h"
#include "local/replica/partition_range.h"

namespace meridian::local {
namespace {

constexpr std::size_t kLeafCount = crdt::MerkleTree::kLeaves;
// So many scattered changes leave few leaves to skip.
constexpr std::size_t kLogRowsExaminedMax = 2 * kLeafCount;

SummedTrees StoredSums(const Replica& replica, crdt::PartitionKey partition) {
  return replica.trees().Compared(partition, crdt::TtlScope::StoredOnly());
}

// Skipping nothing but empty leaves would cost a seek and save no row.
LeafSet WithoutEmptyRuns(const LeafSet& leaves, const SummedTrees& sums) {
  LeafSet kept;
  for (std::size_t leaf = 0; leaf < kLeafCount; ++leaf) {
    kept[leaf] = leaves[leaf] && ((leaf != 0 && kept[leaf - 1]) || sums.leaf(leaf) != 0);
  }
  return kept;
}

}  // namespace

std::size_t LeafOfKey(crdt::PartitionKey partition, ByteView storage_key, unsigned partition_bits) {
  const PartitionRange range = PartitionRange::Of(partition, partition_bits);
  if (storage_key.size() < range.begin.size() || storage_key < range.begin) return 0;
  if (!range.end.empty() && storage_key >= range.end) return kLeafCount - 1;
  const Token token{ReadBigEndian<std::uint64_t>(storage_key.substr(sizeof(PlacementId)))};
  return crdt::LeafOf(token, partition_bits);
}

std::vector<LeafRun> RunsToRead(crdt::PartitionKey partition, unsigned partition_bits,
                                const LeafSet& skipped, const Bytes& after, const Bytes& to) {
  const std::size_t end = to.empty() ? kLeafCount : LeafOfKey(partition, to, partition_bits) + 1;
  const Bytes lowest = after + '\0';
  const Bytes beyond = to + '\0';
  std::vector<LeafRun> runs;
  for (std::size_t leaf = LeafOfKey(partition, after, partition_bits); leaf < end; ++leaf) {
    if (skipped[leaf]) continue;
    LeafRun run{std::max(lowest, crdt::LeafBegin(partition, leaf, partition_bits)), {}};
    while (leaf < end && !skipped[leaf]) ++leaf;
    run.end = crdt::LeafBegin(partition, leaf, partition_bits);
    if (!to.empty() && (run.end.empty() || beyond < run.end)) run.end = beyond;
    if (run.end.empty() || run.begin < run.end) runs.push_back(std::move(run));
  }
  return runs;
}

LeafBaseline LeafBaseline::Of(const Replica& replica, crdt::PartitionKey partition) {
  if (!replica.trees().CoversTtl()) return {};
  LeafBaseline baseline{{}, replica.log().Seen(partition), replica.counters().rows_restored};
  const SummedTrees stored = StoredSums(replica, partition);
  for (std::size_t leaf = 0; leaf < kLeafCount; ++leaf) {
    const std::uint64_t sum = stored.leaf(leaf);
    if (sum != 0) baseline.sums.push_back({static_cast<std::uint16_t>(leaf), {sum}});
  }
  return baseline;
}

LeafSet LeavesWithSums(const Replica& replica, crdt::PartitionKey partition,
                       const std::vector<OfferedLeaf>& sums) {
  if (!replica.trees().CoversTtl()) return {};
  std::array<std::uint64_t, kLeafCount> given{};
  for (const OfferedLeaf& one : sums) {
    if (one.leaf >= kLeafCount) return {};
    given[one.leaf] = one.sum.value;
  }
  const SummedTrees stored = StoredSums(replica, partition);
  LeafSet equal;
  for (std::size_t leaf = 0; leaf < kLeafCount; ++leaf)
    equal[leaf] = stored.leaf(leaf) == given[leaf];
  return equal;
}

LeafSet LeafSkipper::Skippable(const Replica& replica, const FillRequest& ask) {
  if (ask.stream.leaves.empty() || logged_.all()) return {};
  const SummedTrees stored = StoredSums(replica, ask.key);
  const LeafSet equal = LeavesWithSums(replica, ask.key, ask.stream.leaves);
  if (WithoutEmptyRuns(equal, stored).none()) return {};
  ReadLog(replica, ask);
  const LeafSet skipped = WithoutEmptyRuns(equal & ~logged_, stored);
  // A skipped leaf has the asker's sum, and no log entry that the asker lacks.
  MERIDIAN_CHECK((skipped & ~equal).none() && (skipped & logged_).none());
  return skipped;
}

void LeafSkipper::ReadLog(const Replica& replica, const FillRequest& ask) {
  const Turn& turn = replica.turn();
  const unsigned bits = replica.ring().topology().partition_bits;
  const crdt::SeenVector& seen = replica.log().Seen(ask.key);
  const crdt::SeenVector lacking = seen.Without(examined_).Without(ask.seen);
  if (lacking.empty()) return;
  std::size_t reads = 0;
  const auto note = [&](const Entry& entry) {
    const Result<Bytes> row = StorageKeyOfLog(ask.key, entry.value);
    if (!row || ++reads > kLogRowsExaminedMax) logged_.set();
    if (row) logged_.set(LeafOfKey(ask.key, *row, bits));
    return !logged_.all();
  };
  for (const auto& [actor, sequences] : lacking.entries()) {
    for (const crdt::Interval& interval : sequences.intervals()) {
      if (++reads > kLogRowsExaminedMax) logged_.set();
      if (logged_.all()) return;
      OrStop(turn.Scan(Column::kLog, LogKey(ask.key, {actor, interval.first}),
                       LogKey(ask.key, {actor, interval.last + 1}), note));
    }
  }
  // A scan of the log does not see the open turn.
  for (const Write& write : turn.OpenWrites()) {
    if (write.column != Column::kLog || !write.value) continue;
    const crdt::Dot dot = DotOfLogKey(write.key);
    if (lacking.Contains(dot) && write.key == LogKey(ask.key, dot)) note({write.key, *write.value});
  }
  if (!turn.HasMissed()) examined_ = seen;
}

}  // namespace meridian::local
