#include "local/replica/tree_journal.h"

#include <algorithm>
#include <utility>

#include "base/big_endian.h"
#include "base/fail_stop.h"

namespace meridian::local {
namespace {

constexpr std::uint8_t kTreeJournalVersion = 1;

Bytes TreeJournalKey(std::uint64_t number) {
  Bytes key(kTreeJournalPrefix);
  AppendBigEndian(key, number);
  return key;
}

}  // namespace

TreeJournal::TreeJournal(Turn& turn) : turn_(turn) {
  bool is_first = true;
  const auto load = [&](const Entry& entry) {
    const auto number = ReadBigEndian<std::uint64_t>(entry.key.substr(kTreeJournalPrefix.size()));
    if (std::exchange(is_first, false)) first_ = open_ = number;
    const auto changes = DecodeVersioned<std::vector<LeafChange>>(kTreeJournalVersion, entry.value);
    may_replay_ = may_replay_ && changes && number == open_;
    open_ = number + 1;
    if (!changes) return true;
    for (const LeafChange& change : *changes) {
      may_replay_ = may_replay_ && change.leaf < crdt::MerkleTree::kLeaves;
      stored_[change.partition].push_back({number, change});
    }
    return true;
  };
  OrStop(turn_.Scan(Column::kTree, TreeJournalKey(0), TreeJournalKey(UINT64_MAX), load));
}

std::optional<std::vector<LeafChange>> TreeJournal::Replay(crdt::PartitionKey partition,
                                                           std::uint64_t from) {
  if (!may_replay_ || from > open_) return std::nullopt;
  std::vector<LeafChange> changes;
  if (const auto of_partition = stored_.extract(partition)) {
    for (const Stored& stored : of_partition.mapped()) {
      if (stored.number >= from) changes.push_back(stored.change);
    }
  }
  return changes;
}

std::vector<crdt::PartitionKey> TreeJournal::EndReplay() {
  may_replay_ = false;
  std::vector<crdt::PartitionKey> partitions;
  for (const auto& [partition, changes] : std::exchange(stored_, {})) {
    partitions.push_back(partition);
  }
  return partitions;
}

void TreeJournal::DropOpen(crdt::PartitionKey partition) {
  std::erase_if(changes_, [&](const LeafChange& one) { return one.partition == partition; });
}

void TreeJournal::EraseBelow(std::uint64_t number) {
  for (; first_ < std::min(number, open_ - 1); ++first_) {
    turn_.Erase(Column::kTree, TreeJournalKey(first_));
  }
}

void TreeJournal::Flush() {
  if (changes_.empty()) return;
  turn_.Put(Column::kTree, TreeJournalKey(open_++), EncodeVersioned(kTreeJournalVersion, changes_));
  changes_.clear();
}

}  // namespace meridian::local
