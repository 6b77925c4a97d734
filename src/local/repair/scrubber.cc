#include "local/repair/scrubber.h"

#include <algorithm>

#include "base/big_endian.h"
#include "base/fail_stop.h"
#include "crdt/types/header.h"

namespace meridian::local {
namespace {

constexpr ByteView kScrubPlaceKey = "scrub";
constexpr std::uint8_t kScrubPlaceVersion = 1;
constexpr std::size_t kRowsOfAChunk = 64;
constexpr std::size_t kBytesOfAChunk = std::size_t{64} << 10;

}  // namespace

using crdt::MerkleTree;

Scrubber::Scrubber(const topology::Ring& ring, Turn& turn, Replica& replica, RebuildOptions options)
    : ring_(ring), turn_(turn), replica_(replica), options_(options) {
  replica_.trees().WatchSums(
      [this](crdt::PartitionKey key, std::size_t leaf, ByteView storage_key, crdt::Sums change) {
        OnChange(key, leaf, storage_key, change);
      });
}

void Scrubber::Start(Moment now) {
  pass_began_ = next_step_ = now.monotonic + options_.interval;
  const auto stored = OrStop(turn_.Get(Column::kMeta, kScrubPlaceKey));
  if (!stored || rows_read_ != 0 || hurries_) return;
  has_saved_ = true;
  const auto place = DecodeVersioned<LeafName>(kScrubPlaceVersion, *stored);
  if (!place) return;
  reading_ = place->key;
  leaf_ = place->leaf;
  position_ = crdt::LeafBegin(place->key, leaf_, ring_.topology().partition_bits);
}

void Scrubber::SavePlace() {
  if (rows_read_ - saved_at_ < options_.rows_between_saves) return;
  if (!reading_ || replica_.IsReadOnly()) return;
  saved_at_ = rows_read_;
  has_saved_ = true;
  const LeafName place{*reading_, static_cast<std::uint16_t>(leaf_)};
  turn_.Put(Column::kMeta, Bytes(kScrubPlaceKey), EncodeVersioned(kScrubPlaceVersion, place));
}

void Scrubber::EndPass() {
  MoveTo(0);
  ++passes_;
  hurries_ = false;
  saved_at_ = rows_read_;
  if (!has_saved_ || replica_.IsReadOnly()) return;
  has_saved_ = false;
  turn_.Erase(Column::kMeta, Bytes(kScrubPlaceKey));
}

void Scrubber::Hurry(Moment now) {
  MoveTo(0);
  hurries_ = true;
  pass_began_ = next_step_ = now.monotonic;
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
  if (now.monotonic < NextDeadline()) return;
  FindPlace();
  const auto& keys = replica_.log().partitions();
  Step step = std::exchange(step_, {});
  while (!step.cut) {
    if (partition_ >= keys.size()) {
      EndPass();
      pass_began_ = next_step_ =
          std::max(now.monotonic + options_.interval, pass_began_ + options_.pass_interval);
      return;
    }
    if (!ReadSome(keys[partition_], step)) {
      step_ = step;
      return;
    }
    if (step.cut) break;
    CloseLeavesBelow(keys[partition_], MerkleTree::kLeaves);
    MoveTo(partition_ + 1);
    // Empty partitions cost a seek.
    step.rows += 8;
    step.cut = step.rows >= options_.rows_per_step;
  }
  SavePlace();
  next_step_ = hurries_ ? now.monotonic : now.monotonic + options_.interval;
}

// It takes the rows in chunks, because a small, busy cache may not keep those of a whole step.
bool Scrubber::ReadSome(crdt::PartitionKey key, Step& step) {
  const unsigned bits = ring_.topology().partition_bits;
  const Bytes end = crdt::LeafBegin(key, MerkleTree::kLeaves, bits);
  for (bool has_more = true; has_more && !step.cut;) {
    const ReadAhead chunk{Column::kData,
                          position_.empty() ? crdt::LeafBegin(key, 0, bits) : position_, end,
                          kRowsOfAChunk, kBytesOfAChunk};
    std::size_t rows = 0;
    const auto skim = [&] {
      OrStop(Skim(turn_, chunk, [&](const Entry& entry) {
        ++rows;
        replica_.RehearseHeader(entry.key);
      }));
    };
    if (!gate_.Try(turn_, skim, 2 * kRowsOfAChunk)) return false;
    has_more = rows != 0;
    OrStop(turn_.Scan(Column::kData, chunk.from, end, [&](const Entry& entry) {
      step.cut = step.rows >= options_.rows_per_step || step.bytes >= options_.bytes_per_step;
      if (step.cut) return false;
      ++step.rows;
      step.bytes += entry.key.size() + entry.value.size();
      ReadRow(key, entry);
      return --rows != 0;
    }));
  }
  return true;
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
  static constexpr std::size_t kBranch = MerkleTree::kLeavesPerBranch;
  std::optional<SummedTrees> trees;
  for (; leaf_ < leaf; ++leaf_) {
    // Most branches of a small store have no rows. Like an audit, this trusts their sums.
    if (leaf_ % kBranch == 0 && leaf - leaf_ >= kBranch && sums_ == crdt::Sums{} && !unreadable_) {
      if (!trees) trees = replica_.trees().Compared(key, crdt::TtlScope::StoredOnly());
      if (trees->branch(leaf_ / kBranch) == 0) {
        leaf_ += kBranch - 1;
        continue;
      }
    }
    if (unreadable_ || !replica_.trees().LeafMatches(key, leaf_, sums_)) {
      deviating_.push_back({key, static_cast<std::uint16_t>(leaf_)});
    }
    sums_ = {};
    unreadable_ = false;
  }
}

}  // namespace meridian::local
