#include "local/repair/scrubber.h"

#include <algorithm>

#include "base/big_endian.h"
#include "base/fail_stop.h"
#include "crdt/types/header.h"

namespace meridian::local {

using crdt::MerkleTree;

Scrubber::Scrubber(const topology::Ring& ring, Turn& turn, Replica& replica, RebuildOptions options)
    : ring_(ring), turn_(turn), replica_(replica), options_(options) {
  replica_.trees().WatchSums(
      [this](crdt::PartitionKey key, std::size_t leaf, ByteView storage_key, crdt::Sums change) {
        OnChange(key, leaf, storage_key, change);
      });
}

void Scrubber::Hurry(Moment now) {
  MoveTo(0);
  hurries_ = true;
  next_step_ = now.monotonic;
}

void Scrubber::OnChange(crdt::PartitionKey key, std::size_t leaf, ByteView storage_key,
                        crdt::Sums change) {
  if (reading_ == key && leaf == leaf_ && storage_key < position_) sums_ += change;
}

void Scrubber::MoveTo(std::size_t partition) {
  const auto& keys = replica_.log().partitions();
  partition_ = partition;
  reading_.reset();
  if (partition < keys.size()) reading_ = keys[partition];
  position_.clear();
  leaf_ = 0;
  sums_ = {};
  unreadable_ = false;
}

// Since the last step partitions may have come or gone.
void Scrubber::FindPlace() {
  if (!reading_) return MoveTo(partition_);
  const auto& keys = replica_.log().partitions();
  const auto at = std::ranges::lower_bound(keys, *reading_);
  partition_ = static_cast<std::size_t>(at - keys.begin());
  if (at == keys.end() || *at != *reading_) MoveTo(partition_);
}

void Scrubber::Tick(Moment now) {
  if (now.monotonic < next_step_) return;
  FindPlace();
  const auto& keys = replica_.log().partitions();
  Step step;
  while (!step.cut) {
    if (partition_ >= keys.size()) {
      MoveTo(0);
      ++passes_;
      hurries_ = false;
      break;
    }
    ReadSome(keys[partition_], step);
    if (step.cut) break;
    CloseLeavesBelow(keys[partition_], MerkleTree::kLeaves);
    MoveTo(partition_ + 1);
    // Empty partitions cost a seek.
    step.rows += 8;
    step.cut = step.rows >= options_.rows_per_step;
  }
  next_step_ = hurries_ ? now.monotonic : now.monotonic + options_.interval;
}

void Scrubber::ReadSome(crdt::PartitionKey key, Step& step) {
  const unsigned bits = ring_.topology().partition_bits;
  const Bytes from = position_.empty() ? crdt::LeafBegin(key, 0, bits) : position_;
  const Bytes end = crdt::LeafBegin(key, MerkleTree::kLeaves, bits);
  OrStop(turn_.Scan(Column::kData, from, end, [&](const Entry& entry) {
    if (step.rows >= options_.rows_per_step || step.bytes >= options_.bytes_per_step) {
      step.cut = true;
      return false;
    }
    ++step.rows;
    step.bytes += entry.key.size() + entry.value.size();
    ReadRow(key, entry);
    return true;
  }));
}

void Scrubber::ReadRow(crdt::PartitionKey key, const Entry& entry) {
  const Token token{ReadBigEndian<std::uint64_t>(entry.key.substr(2))};
  CloseLeavesBelow(key, crdt::LeafOf(token, ring_.topology().partition_bits));
  const Result<crdt::Row> row = crdt::DecodeRow(entry.value);
  if (row) {
    sums_ += crdt::SumsOf(entry.key, *row);
    const bool may_be_swept =
        row->versions.size() > 1 || crdt::HasTimers(*row) || !crdt::ElementOf(entry.key).empty();
    if (on_row_ && may_be_swept) on_row_(Bytes(entry.key), *row);
  } else {
    unreadable_ = true;
  }
  ++rows_read_;
  position_.assign(entry.key);
  position_.push_back('\0');
}

void Scrubber::CloseLeavesBelow(crdt::PartitionKey key, std::size_t leaf) {
  for (; leaf_ < leaf; ++leaf_) {
    if (unreadable_ || !replica_.trees().LeafMatches(key, leaf_, sums_)) {
      deviating_.push_back({key, static_cast<std::uint16_t>(leaf_)});
    }
    sums_ = {};
    unreadable_ = false;
  }
}

}  // namespace meridian::local
