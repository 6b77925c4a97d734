// Which keys a node is asked for most, as of the last ten to twenty seconds.
//
//     hot.Count(now, HotKeys::Use::kRead, row);            each request that this node coordinates
//     hot.Hottest(now, HotKeys::Use::kRead)                {{"default", "front-page"}, 812.5}, ...
//
// Nearly all calls of Count only count down to the next sample. A sample goes to the set of a few
// counters that its key's hash chooses. There a new key takes the place of the least one and
// inherits its count: so no key that is asked for often is missed, and what a count may be too high
// by is known (Metwally et al., "Efficient computation of frequent and top-k elements in data
// streams", 2005: Space-Saving). Counts that may be mostly inherited are not told: without hot keys
// the list is empty.

#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "base/random.h"
#include "base/time.h"
#include "crdt/row_key.h"

namespace meridian::node {

struct HotKey {
  NamespaceId space;
  Bytes key;
  double per_second = 0;
};

class HotKeys {
 public:
  enum class Use : std::uint8_t { kRead, kWrite };
  static constexpr std::size_t kCounters = 128;  // of each table
  static constexpr std::size_t kCountersOfASet = 16;
  static constexpr std::size_t kTold = 20;
  static constexpr Duration kWindow = std::chrono::seconds(10);

  void Count(Instant now, Use use, const crdt::RowKey& key) {
    if (to_skip_ != 0) {
      --to_skip_;
      return;
    }
    Sample(now, use, key);
  }

  // Most first, at most kTold.
  std::vector<HotKey> Hottest(Instant now, Use use) const;

 private:
  struct Counter {
    std::uint64_t token = 0;  // of namespace and key
    std::uint64_t count = 0;
    std::uint64_t inherited = 0;
    NamespaceId space;
    Bytes key;
  };
  using Table = std::vector<Counter>;
  struct Window {
    Instant began;
    std::uint64_t samples = 0;
    std::array<Table, 2> tables;  // by use
  };

  void Sample(Instant now, Use use, const crdt::RowKey& key);
  // A window ends when it is time, and both when nobody has asked for longer.
  void Turn(Instant now);
  static void Add(Table& table, const crdt::RowKey& key, std::uint64_t weight);

  Window present_;
  Window former_;
  std::uint64_t every_ = 1;    // about one in so many is looked at, and counts for so many
  std::uint64_t to_skip_ = 0;  // before the next sample
  Random chance_{1};           // which ones: a pattern of requests must not fit to ours
};

}  // namespace meridian::node
