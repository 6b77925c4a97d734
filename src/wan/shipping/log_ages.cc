#include "wan/shipping/log_ages.h"

#include <algorithm>

namespace meridian::wan {

void LogAges::OnRead(crdt::PartitionKey partition, const crdt::Dot& dot, WallTime minted) {
  const auto marks = marks_.find(partition);
  if (marks == marks_.end()) return;
  const auto mark = marks->second.find(dot.actor);
  if (mark == marks->second.end() || dot.sequence <= mark->second.read) return;
  mark->second.read = dot.sequence;
  mark->second.read_minted = minted;
}

void LogAges::Update(WallTime now, crdt::PartitionKey partition, const crdt::SeenVector& waiting) {
  if (waiting.empty()) {
    marks_.erase(partition);
    return;
  }
  std::map<Actor, Mark> marks;
  std::map<Actor, Mark>& before = marks_[partition];
  for (const crdt::SeenVector::Entry& entry : waiting.entries()) {
    const auto known = before.find(entry.actor);
    Mark mark{now};
    if (known != before.end()) mark.since = known->second.since;
    if (known != before.end() && known->second.read != 0) {
      // A hole before what was read is as old as it was.
      const bool all_behind = entry.sequences.intervals().front().first > known->second.read;
      const WallTime read = known->second.read_minted;
      mark.since = all_behind ? read : std::min(mark.since, read);
    }
    marks.emplace(entry.actor, mark);
  }
  before = std::move(marks);
}

std::optional<WallTime> LogAges::Oldest() const {
  std::optional<WallTime> oldest;
  for (const auto& [partition, marks] : marks_) {
    for (const auto& [actor, mark] : marks) {
      if (!oldest || mark.since < *oldest) oldest = mark.since;
    }
  }
  return oldest;
}

}  // namespace meridian::wan
