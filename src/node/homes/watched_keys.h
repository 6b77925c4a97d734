// The absent keys of homes that clients watch, as their sequencer remembers them.
//
// A key that is created and removed again leaves no trace once its row is collected. But each
// creation takes a new id of its database. So WATCH notes the last id, and EXEC asks here whether
// the key has been created since:
//
//     watched.Add(key, 70)             the key is absent, and the last id is 70
//     watched.IsAbsentSince(key, 70)   true, however many other keys are created
//     watched.Remove(key)              it is created; now the answer is false
//
// Forgetting is always safe, for it can only abort a transaction.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <utility>

#include "base/bytes.h"
#include "base/ids.h"

namespace meridian::node {

class WatchedKeys {
 public:
  // At least so many of the keys that were watched last are remembered.
  static constexpr std::size_t kKeysKept = 16'384;

  struct Key {
    NamespaceId space;
    ByteView row;
  };

  // `takeovers` counts how often this node may have missed the writes of another sequencer.
  explicit WatchedKeys(std::function<std::uint64_t()> takeovers)
      : takeovers_(std::move(takeovers)) {}

  void Add(Key key, std::uint64_t last_id);
  void Remove(Key key);
  bool IsAbsentSince(Key key, std::uint64_t last_id);
  // Call this when keys may have been created without a call of Remove.
  void Clear();

 private:
  // These map the hash of a key to the id since which it is absent. Keys with one hash share an
  // entry, which the creation of either ends.
  using Ids = std::map<std::uint64_t, std::uint64_t>;

  void FollowTakeovers();

  const std::function<std::uint64_t()> takeovers_;
  std::uint64_t known_takeovers_ = 0;
  Ids recent_;
  Ids older_;
};

}  // namespace meridian::node
