// A cursor that finds out which keys in a span of tokens are visible on this node.
//
// It reads a key up to its first visible row, and skips the rest. A large set, map or counter
// that begins with dead rows is judged by its summary or sum, if it has one.

#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/turn.h"
#include "local/replica/counter_sums.h"
#include "local/replica/key_buckets.h"
#include "local/replica/key_summaries.h"
#include "topology/topology.h"
#include "types/key_view.h"

namespace meridian::local {

// Returns the storage keys between which the rows of these tokens lie. An empty end is no end.
Bytes BeginOfSpan(PlacementId placement, TokenSpan span);
Bytes EndOfSpan(PlacementId placement, TokenSpan span);
// These two require the storage key of a row.
Token TokenOfRow(ByteView storage_key);
NamespaceId SpaceOfRow(ByteView storage_key);

// Adds the key's next row to the view, and returns what that row alone says of the key.
KeyFigures JudgeRow(types::KeyView& view, ByteView element, const crdt::Row& row);
types::KeyView ViewOfSpace(const topology::Topology& topology, NamespaceId space,
                           std::uint64_t now_ms);

class KeyWalk {
 public:
  struct Sources {
    const topology::Topology& topology;
    const Turn& turn;
    KeySummaries& summaries;
    CounterSums& sums;
    SummaryNeed need;
    std::uint64_t now_ms;
  };
  struct Key {
    NamespaceId space;
    Token token;
    KeyFigures figures{};
  };

  // With `only`, the keys of other namespaces are skipped.
  KeyWalk(PlacementId placement, TokenSpan span, std::optional<NamespaceId> only)
      : next_(BeginOfSpan(placement, span)), end_(EndOfSpan(placement, span)), only_(only) {}

  // Reads about so many rows, appends the keys that it has finished, and returns the work done.
  // After a rehearsal that has missed, the walk is worthless.
  std::size_t Advance(const Sources& sources, std::size_t rows_max, std::vector<Key>& keys);
  bool has_ended() const { return has_ended_; }
  // All keys with lower tokens are finished, and none with a higher one was read.
  Token position() const { return TokenOfRow(next_); }

 private:
  enum class Next : std::uint8_t { kRead, kSeek, kSummary };

  void Open(const Sources& sources, ByteView storage_key);
  void Close(std::vector<Key>& keys);
  Next Take(const Entry& entry);
  // Returns how many rows were counted for it.
  std::size_t AskSummary(const Sources& sources);
  void TakeSummary(const types::Summary& summary);
  bool IsWanted() const { return !only_ || *only_ == key_.space; }

  Bytes next_;
  Bytes end_;
  std::optional<NamespaceId> only_;
  bool has_ended_ = false;

  // The remaining members describe the open key.
  Bytes start_;  // Its rows begin with this. It is empty if no key is open.
  Key key_;
  types::KeyView view_;
  std::size_t dead_rows_ = 0;
  std::size_t idle_rows_ = 0;  // These came when there was nothing more to learn.
};

}  // namespace meridian::local
