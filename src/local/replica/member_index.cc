#include "local/replica/member_index.h"

#include <algorithm>
#include <iterator>

#include "base/check.h"
#include "types/tally.h"

namespace meridian::local {

std::size_t MemberIndex::PlaceOf(ByteView element) const {
  const auto after = std::upper_bound(buckets_.begin() + 1, buckets_.end(), element,
                                      [](ByteView one, const Bucket& in) { return one < in.from; });
  return static_cast<std::size_t>(after - buckets_.begin()) - 1;
}

types::ElementRange MemberIndex::RangeOf(std::size_t place) const {
  return {buckets_[place].from, place + 1 < buckets_.size() ? buckets_[place + 1].from : end_};
}

void MemberIndex::Append(ByteView element, bool counts) {
  const ByteView entry = types::EntryOf(element);
  const bool is_full = buckets_.back().rows >= static_cast<std::int64_t>(bucket_rows_);
  if (is_full && entry != last_entry_) buckets_.push_back({Bytes(entry)});
  last_entry_ = entry;
  buckets_.back().rows_at_split = ++buckets_.back().rows;
  if (!counts) return;
  ++buckets_.back().visible;
  ++visible_;
}

void MemberIndex::Change(ByteView element, int rows, int visible) {
  const std::size_t place = PlaceOf(element);
  buckets_[place].rows += rows;
  buckets_[place].rows_at_split = std::min(buckets_[place].rows_at_split, buckets_[place].rows);
  buckets_[place].visible += visible;
  visible_ += static_cast<std::uint64_t>(visible);
  if (buckets_[place].rows == 0 && place != 0) {
    buckets_.erase(buckets_.begin() + static_cast<std::ptrdiff_t>(place));
  }
}

void MemberIndex::HideAll() {
  if (visible_ == 0) return;
  for (Bucket& bucket : buckets_) bucket.visible = 0;
  visible_ = 0;
}

std::optional<types::ElementRange> MemberIndex::OverfullAt(ByteView element) const {
  const std::size_t place = PlaceOf(element);
  const Bucket& bucket = buckets_[place];
  const auto usual_rows = static_cast<std::int64_t>(bucket_rows_);
  if (bucket.rows < 2 * std::max(usual_rows, bucket.rows_at_split)) return std::nullopt;
  return RangeOf(place);
}

void MemberIndex::Split(MemberIndex parts) {
  const std::size_t place = PlaceOf(parts.buckets_.front().from);
  visible_ += parts.visible_ - static_cast<std::uint64_t>(buckets_[place].visible);
  buckets_[place] = std::move(parts.buckets_.front());
  buckets_.insert(buckets_.begin() + static_cast<std::ptrdiff_t>(place) + 1,
                  std::move_iterator(parts.buckets_.begin() + 1),
                  std::move_iterator(parts.buckets_.end()));
}

MemberIndex::Place MemberIndex::Locate(std::uint64_t rank) const {
  MERIDIAN_CHECK(rank < visible_);
  std::size_t place = 0;
  for (; place + 1 < buckets_.size(); ++place) {
    const auto visible = static_cast<std::uint64_t>(buckets_[place].visible);
    if (rank < visible) break;
    rank -= visible;
  }
  return {RangeOf(place), rank};
}

std::optional<types::ElementRange> MemberIndex::NextVisible(ByteView from) const {
  for (std::size_t place = PlaceOf(from); place < buckets_.size(); ++place) {
    if (buckets_[place].visible == 0) continue;
    types::ElementRange range = RangeOf(place);
    range.from = std::max(range.from, Bytes(from));
    return range.from < range.to ? std::optional(std::move(range)) : std::nullopt;
  }
  return std::nullopt;
}

std::optional<Bytes> MemberIndex::EndOfHidden(ByteView element, bool backward) const {
  std::size_t place = PlaceOf(element);
  if (buckets_[place].visible != 0) return std::nullopt;
  if (backward) {
    while (place > 0 && buckets_[place - 1].visible == 0) --place;
    return RangeOf(place).from;
  }
  while (place + 1 < buckets_.size() && buckets_[place + 1].visible == 0) ++place;
  return RangeOf(place).to;
}

}  // namespace meridian::local
