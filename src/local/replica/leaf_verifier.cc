#include "local/replica/leaf_verifier.h"

#include <algorithm>

#include "base/big_endian.h"
#include "base/fail_stop.h"

namespace meridian::local {

LeafVerifier::LeafVerifier(const topology::Ring& ring, Turn& turn, PartitionTrees& trees,
                           LeafVerifierOptions options)
    : ring_(ring), turn_(turn), trees_(trees), options_(options) {
  // A change to a row that has been read goes into the sum, so the comparison is exact under load.
  trees.WatchSums(
      [this](crdt::PartitionKey key, std::size_t leaf, ByteView storage_key, crdt::Sums change) {
        const bool was_read =
            cursor_ && cursor_->leaf == Leaf{key, leaf} && storage_key < cursor_->position;
        if (was_read) cursor_->sums += change;
      });
}

LeafVerifier::Cursor LeafVerifier::CursorOf(Leaf leaf) const {
  return {leaf, crdt::LeafBegin(leaf.first, leaf.second, ring_.topology().partition_bits), {}};
}

RowAbsence LeafVerifier::WhyAbsent(crdt::PartitionKey key, ByteView storage_key) {
  const Token token{ReadBigEndian<std::uint64_t>(storage_key.substr(2))};
  const Leaf leaf{key, crdt::LeafOf(token, ring_.topology().partition_bits)};
  if (const auto known = verdicts_.find(leaf); known != verdicts_.end()) return known->second;
  if (spare_rows_ == 0 || turn_.HasMissed()) return RowAbsence::kUnknown;
  Cursor cursor = CursorOf(leaf);
  std::size_t budget = options_.small_leaf_rows;
  bool has_ended = false;
  ReadGate().Try(turn_, [&] { has_ended = Advance(cursor, budget); });
  if (!has_ended) {
    verdicts_[leaf] = RowAbsence::kUnknown;
    large_.push_back(leaf);
  }
  spare_rows_ -= std::min(spare_rows_, options_.small_leaf_rows - budget);
  return verdicts_.at(leaf);
}

bool LeafVerifier::Advance(Cursor& cursor, std::size_t& budget) {
  const auto [key, leaf] = cursor.leaf;
  const Bytes from = cursor.position;
  const Bytes end = crdt::LeafBegin(key, leaf + 1, ring_.topology().partition_bits);
  bool has_ended = true;
  OrStop(turn_.Scan(Column::kData, from, end, [&](const Entry& entry) {
    if (budget == 0) {
      cursor.position = entry.key;
      return has_ended = false;
    }
    --budget;
    if (const auto row = crdt::DecodeRow(entry.value)) cursor.sums += crdt::SumsOf(entry.key, *row);
    return true;
  }));
  if (!has_ended || turn_.HasMissed()) return false;
  budget -= std::min<std::size_t>(budget, 1);  // An empty leaf costs a seek.
  const bool adds_up = trees_.LeafMatches(key, leaf, cursor.sums);
  verdicts_[cursor.leaf] = adds_up ? RowAbsence::kCollected : RowAbsence::kLost;
  judged_.push_back(cursor.leaf);
  return true;
}

void LeafVerifier::Tick(Moment now) {
  if (now.monotonic < NextDeadline()) return;
  next_step_ = now.monotonic + options_.interval;
  spare_rows_ = options_.rows_per_interval;
  for (; !expiries_.empty() && expiries_.front().first <= now.monotonic; expiries_.pop_front()) {
    verdicts_.erase(expiries_.front().second);
  }
  for (std::size_t budget = options_.rows_per_interval; budget != 0 && !large_.empty();) {
    if (!cursor_) cursor_ = CursorOf(large_.front());
    const auto [key, leaf] = cursor_->leaf;
    const ReadAhead rest{Column::kData, cursor_->position,
                         crdt::LeafBegin(key, leaf + 1, ring_.topology().partition_bits), budget};
    if (!gate_.Try(
            turn_, [&] { OrStop(Skim(turn_, rest)); }, budget))
      break;
    if (!Advance(*cursor_, budget)) break;
    cursor_.reset();
    large_.pop_front();
  }
  for (const Leaf& leaf : std::exchange(judged_, {})) {
    expiries_.emplace_back(now.monotonic + options_.verdict_lifetime, leaf);
  }
}

Instant LeafVerifier::NextDeadline() const {
  if (!large_.empty() || !judged_.empty()) return next_step_;
  return expiries_.empty() ? kNever : std::max(next_step_, expiries_.front().first);
}

}  // namespace meridian::local
