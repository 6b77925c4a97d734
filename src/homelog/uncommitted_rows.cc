#include "homelog/uncommitted_rows.h"

#include <algorithm>

#include "base/hash.h"

namespace meridian::homelog {

void UncommittedRows::Note(std::uint64_t index, const std::vector<Change>& changes) {
  if (changes.size() > kRowsOfAnEntryMax) return NoteAll(index);
  for (const Change& change : changes) {
    const std::uint64_t hash = HashOf(change.row.key, change.row.space.value);
    std::uint64_t& last = indexes_[hash];
    last = std::max(last, index);
    noted_.emplace_back(index, hash);
  }
}

void UncommittedRows::Forget(std::uint64_t committed) {
  for (; !noted_.empty() && noted_.front().first <= committed; noted_.pop_front()) {
    const auto at = indexes_.find(noted_.front().second);
    if (at != indexes_.end() && at->second <= committed) indexes_.erase(at);
  }
}

std::uint64_t UncommittedRows::LastWriteOf(NamespaceId space, ByteView row) const {
  const auto at = indexes_.find(HashOf(row, space.value));
  return at == indexes_.end() ? all_ : std::max(all_, at->second);
}

}  // namespace meridian::homelog
