// The keys of one namespace in one partition: where they lie, and how many of them are visible.
//
//     tokens    ──[ 1 key ]────────[ 0 keys ]───[ stale ]──────[ 1 key, due at 12:30 ]──
//
// Every row of the namespace lies in a bucket. A bucket covers one token at first. Halve widens all
// of them, which trades precision for memory. The figures of a stale bucket are out of date until
// its rows have been read again.

#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/ids.h"

namespace meridian::local {

// Both ends are included.
struct TokenSpan {
  bool Contains(Token token) const { return first <= token && token <= last; }

  Token first;
  Token last;
};

// What the rows of some keys show.
struct KeyFigures {
  void Merge(const KeyFigures& other) {
    due_ms = std::min(due_ms, other.due_ms);
    keys += other.keys;
    expiring += other.expiring;
    has_elements = has_elements || other.has_elements;
  }

  std::uint64_t due_ms = UINT64_MAX;  // The clock alone changes nothing before this instant.
  std::uint32_t keys = 0;             // These are visible.
  std::uint32_t expiring = 0;         // So many of them have a TTL.
  bool has_elements = false;          // If this is false, each key is one register row.
};

class KeyBuckets {
 public:
  struct Bucket : KeyFigures {
    bool is_stale = false;
    std::uint64_t first = 0;
  };

  // The tokens of a bucket differ only in the low bits that `mask` has.
  explicit KeyBuckets(std::uint64_t mask = 0) : mask_(mask) {}

  const std::vector<Bucket>& buckets() const { return buckets_; }
  std::uint64_t mask() const { return mask_; }
  std::size_t size() const { return buckets_.size(); }
  std::uint64_t keys() const { return keys_; }
  std::uint64_t expiring() const { return expiring_; }
  // No bucket is due before this instant.
  std::uint64_t due_ms() const { return due_ms_; }
  // Returns the first bucket that ends at the token or after it.
  std::optional<TokenSpan> NextSpan(Token from) const;

  // Counts a key that was not counted before.
  void Add(Token token, const KeyFigures& key);
  // Follows a change of a register. Returns false if that takes more than these two states.
  bool Replace(Token token, const KeyFigures& before, const KeyFigures& after,
               std::uint64_t now_ms);

  // These three return how many buckets have become stale. Only the first may make a bucket.
  std::size_t MarkStale(Token token);
  std::size_t MarkStaleIn(TokenSpan span);
  std::size_t MarkDue(std::uint64_t now_ms);
  // Whether TakeStale has anything to return.
  bool HasStale() const { return !stale_.empty(); }
  std::size_t stale() const { return stale_.size(); }
  // The bucket stays stale until Set is called for it.
  TokenSpan TakeStale();
  // Returns how many keys have expired by that instant, if the bucket's figures become these. In a
  // wide bucket that is an estimate.
  std::uint32_t ExpiredIn(TokenSpan span, const KeyFigures& figures, std::uint64_t now_ms);
  // No figures mean that the bucket has no rows. `is_stale`: one has changed while they were read.
  void Set(TokenSpan span, const std::optional<KeyFigures>& figures, bool is_stale);

  // Leaves at most half of the buckets, and voids the spans that were taken. Requires size() > 1.
  void Halve();

 private:
  // The bucket is made if there is none.
  Bucket& At(Token token);
  std::size_t MarkStale(Bucket& bucket);
  void Assign(Bucket& bucket, const KeyFigures& figures);
  TokenSpan SpanAt(std::uint64_t first) const { return {{first}, {first | mask_}}; }

  std::vector<Bucket> buckets_;       // They are in ascending order.
  std::vector<std::uint64_t> stale_;  // These are first tokens. The last one is taken next.
  std::uint64_t mask_;
  std::uint64_t keys_ = 0;
  std::uint64_t expiring_ = 0;
  std::uint64_t due_ms_ = UINT64_MAX;
};

}  // namespace meridian::local
