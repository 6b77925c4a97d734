// Chooses by cost whether a backlog is sent from the log or in pages.
//
// A scanned row is about fifteen times cheaper than one that is looked up. But pages also name the
// rows that the asker has, and leave overwritten dots to the log. So the choice samples both the
// partition and the backlog. It only steers: either way brings everything.

#pragma once

#include <cstddef>

#include "local/replica/replica.h"

namespace meridian::local {

inline constexpr std::size_t kUsualPageBytes = std::size_t{128} << 10;

// Makes the choices of one answer. They may be rehearsed.
class PageChoice {
 public:
  // The replica must outlive this object.
  PageChoice(const Replica& replica, std::size_t page_bytes)
      : replica_(replica), page_bytes_(page_bytes) {}

  // Whether enough of the partition's rows have one of these dots to make a scan worthwhile.
  bool IsDense(crdt::PartitionKey key, const crdt::SeenVector& missing);
  // If pages are the better way, this names some of the dots as trimmed and returns true. It also
  // does so, and only sets `slice.more`, once this object has sampled enough for one turn.
  bool Offer(crdt::PartitionKey key, const crdt::SeenVector& wanted, PartitionLog::Slice& slice);

 private:
  bool FillsAPage(crdt::PartitionKey key, const std::vector<crdt::Dot>& probes, std::uint64_t dots);

  const Replica& replica_;
  std::size_t page_bytes_;
  std::size_t reads_ = 0;
};

}  // namespace meridian::local
