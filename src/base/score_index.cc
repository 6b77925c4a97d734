#include "base/score_index.h"

#include <algorithm>
#include <cstring>
#include <numeric>

namespace meridian {
namespace {

constexpr std::uint8_t kEntriesOfABlock = 128;
// An entry is its score, the length of its name, and the name.
constexpr std::size_t kEntryHeadBytes = sizeof(double) + sizeof(std::uint32_t);

ScoredName EntryIn(const Bytes& block, std::size_t offset) {
  double score = 0;
  std::uint32_t length = 0;
  std::memcpy(&score, &block[offset], sizeof score);
  std::memcpy(&length, &block[offset + sizeof score], sizeof length);
  return {score, {block.data() + offset + kEntryHeadBytes, length}};
}

std::size_t PackedBytesOf(ScoredName entry) {
  return kEntryHeadBytes + entry.name.size();
}

template <class T>
auto IteratorAt(T& items, std::size_t place) {
  return items.begin() + static_cast<std::ptrdiff_t>(place);
}

}  // namespace

ScoredName ScoreIndex::Cursor::Get() const {
  return EntryIn(index_->blocks_[block_], offset_);
}

void ScoreIndex::Cursor::Next() {
  offset_ += PackedBytesOf(Get());
  if (offset_ < index_->blocks_[block_].size()) return;
  ++block_;
  offset_ = 0;
}

ScoreIndex::Place ScoreIndex::Find(ScoredName entry) const {
  const auto begins_in_time = [&](const Bytes& block) { return EntryIn(block, 0) <= entry; };
  const auto after = std::partition_point(blocks_.begin() + 1, blocks_.end(), begins_in_time);
  Place place{static_cast<std::size_t>(after - blocks_.begin()) - 1};
  for (const Bytes& block = blocks_[place.block]; place.offset < block.size(); ++place.rank) {
    const ScoredName here = EntryIn(block, place.offset);
    if (here >= entry) break;
    place.offset += PackedBytesOf(here);
  }
  return place;
}

void ScoreIndex::Insert(ScoredName entry) {
  Place place;
  if (size_++ == 0) {
    capacity_ = blocks_.emplace_back().capacity();
    counts_.push_back(0);
  } else {
    place = Find(entry);
  }
  Bytes& block = blocks_[place.block];
  capacity_ -= block.capacity();
  block.insert(place.offset, PackedBytesOf(entry), '\0');
  capacity_ += block.capacity();
  const auto length = static_cast<std::uint32_t>(entry.name.size());
  std::memcpy(&block[place.offset], &entry.score, sizeof entry.score);
  std::memcpy(&block[place.offset + sizeof entry.score], &length, sizeof length);
  std::ranges::copy(entry.name, IteratorAt(block, place.offset + kEntryHeadBytes));
  if (++counts_[place.block] == kEntriesOfABlock) Split(place.block);
}

void ScoreIndex::Split(std::size_t block) {
  Bytes& lower = blocks_[block];
  std::size_t middle = 0;
  for (int i = 0; i < kEntriesOfABlock / 2; ++i) middle += PackedBytesOf(EntryIn(lower, middle));
  Bytes upper = lower.substr(middle);
  capacity_ -= lower.capacity();
  lower.resize(middle);
  lower.shrink_to_fit();
  capacity_ += lower.capacity() + upper.capacity();
  counts_[block] = kEntriesOfABlock / 2;
  blocks_.insert(IteratorAt(blocks_, block + 1), std::move(upper));
  counts_.insert(IteratorAt(counts_, block + 1), kEntriesOfABlock / 2);
}

bool ScoreIndex::Erase(ScoredName entry) {
  if (size_ == 0) return false;
  const Place place = Find(entry);
  Bytes& block = blocks_[place.block];
  if (place.offset == block.size() || EntryIn(block, place.offset) != entry) return false;
  --size_;
  capacity_ -= block.capacity();
  if (--counts_[place.block] == 0) {
    blocks_.erase(IteratorAt(blocks_, place.block));
    counts_.erase(IteratorAt(counts_, place.block));
    return true;
  }
  block.erase(place.offset, PackedBytesOf(entry));
  if (block.capacity() > 3 * block.size()) block.shrink_to_fit();
  capacity_ += block.capacity();
  return true;
}

// Both searches begin at the nearer end, because the top of a ranking is what is asked for most.
std::size_t ScoreIndex::RankOf(ScoredName entry) const {
  if (size_ == 0) return 0;
  const Place place = Find(entry);
  const auto block = IteratorAt(counts_, place.block);
  if (place.block < counts_.size() / 2) return std::accumulate(counts_.begin(), block, place.rank);
  return size_ - std::accumulate(block, counts_.end(), std::size_t{0}) + place.rank;
}

ScoreIndex::Cursor ScoreIndex::At(std::size_t rank) const {
  if (rank >= size_) return {this, blocks_.size()};
  std::size_t block = 0;
  std::size_t before = 0;
  if (rank < size_ / 2) {
    while (before + counts_[block] <= rank) before += counts_[block++];
  } else {
    for (block = blocks_.size(), before = size_; before > rank;) before -= counts_[--block];
  }
  Cursor cursor(this, block);
  for (; before < rank; ++before) cursor.Next();
  return cursor;
}

}  // namespace meridian
