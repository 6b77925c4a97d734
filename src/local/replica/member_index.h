// Divides the rows of a large set or map into buckets, and counts what is visible in each.
//
//     from "s"      64 rows, 64 visible
//     from "sk"     64 rows,  0 visible      a listing steps over it
//     from "st"     20 rows,  5 visible      the member of rank 66 is the third in here
//
// It lives in memory only. No bucket begins within the rows of a field.

#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "types/element_range.h"

namespace meridian::local {

class MemberIndex {
 public:
  struct Place {
    types::ElementRange bucket;
    std::uint64_t rank = 0;  // This is the rank within the bucket.
  };

  MemberIndex(types::ElementRange all, std::size_t bucket_rows)
      : buckets_{{std::move(all.from)}}, end_(std::move(all.to)), bucket_rows_(bucket_rows) {}

  // Takes the next row in storage order. `counts` says that it is its entry's first visible one.
  void Append(ByteView element, bool counts);
  // Notes that a row has come or gone, and that its entry has appeared or disappeared.
  void Change(ByteView element, int rows, int visible);
  void HideAll();

  // Returns the bucket of this element if it has outgrown its size.
  std::optional<types::ElementRange> OverfullAt(ByteView element) const;
  // Replaces a bucket by an index of its rows.
  void Split(MemberIndex parts);

  // Requires rank < visible().
  Place Locate(std::uint64_t rank) const;
  // Returns the rest of the first bucket, from this element on, that has anything visible.
  std::optional<types::ElementRange> NextVisible(ByteView from) const;
  // If the bucket of this element has nothing visible, returns the far end of the run of such
  // buckets in the given direction.
  std::optional<Bytes> EndOfHidden(ByteView element, bool backward) const;

  std::uint64_t visible() const { return visible_; }
  std::size_t buckets() const { return buckets_.size(); }

 private:
  struct Bucket {
    Bytes from;
    std::int64_t rows = 0;
    std::int64_t visible = 0;
    // A bucket of one large entry cannot be split. It is tried again when it has doubled.
    std::int64_t rows_at_split = 0;
  };

  std::size_t PlaceOf(ByteView element) const;
  types::ElementRange RangeOf(std::size_t place) const;

  std::vector<Bucket> buckets_;
  Bytes end_;
  std::size_t bucket_rows_;
  std::uint64_t visible_ = 0;
  Bytes last_entry_;
};

}  // namespace meridian::local
