#include "local/ordered/range_rows.h"

namespace meridian::local {

void RangeRows::Add(std::vector<OrderRange> told) {
  std::multimap<ByteView, ByteView> sorted;
  for (std::size_t i = 0; i < ranges_.size(); ++i) {
    ranges_[i].to = std::min(ranges_[i].to, told[i].to);
    sorted.emplace(ranges_[i].from, ranges_[i].to);
    for (StoredRow& one : told[i].rows) {
      crdt::Row& row = rows_[std::move(one.key)];
      row = crdt::Join(row, std::move(one.row));
    }
  }
  known_.clear();
  for (const auto& [from, to] : sorted) {
    if (known_.empty() || known_.rbegin()->second < from) known_.emplace(from, to);
    if (known_.rbegin()->second < to) known_.rbegin()->second = to;
  }
}

void RangeRows::Cover(Bytes from, Bytes to) {
  auto at = known_.upper_bound(from);
  if (at != known_.begin() && std::prev(at)->second >= from) from = (--at)->first;
  for (; at != known_.end() && at->first <= to; at = known_.erase(at))
    to = std::max(to, at->second);
  known_.emplace(std::move(from), std::move(to));
}

Bytes RangeRows::KnownUntil(const Bytes& from) const {
  const auto after = known_.upper_bound(from);
  return after == known_.begin() ? from : std::max(from, std::prev(after)->second);
}

}  // namespace meridian::local
