// Lists the rows of a home that have changed on this node's disk while the home is backed up.
//
// A journal is told of each change by the replica, so it does not matter who has been the sequencer
// meanwhile. It lives in memory, and a backup whose journal is gone begins again.

#pragma once

#include <cstdint>
#include <map>
#include <memory>

#include "local/replica/replica.h"

namespace meridian::node {

class RowJournal {
 public:
  static constexpr std::size_t kBytesMax = std::size_t{8} << 20;

  explicit RowJournal(std::uint64_t id) : id_(id) {}

  // A change is numbered by the bytes that it and all earlier ones have taken here.
  void Note(ByteView storage_key);
  // Nothing is noted from now on, so it must not be relied on.
  void Close() { is_closed_ = true; }
  bool is_closed() const { return is_closed_; }
  std::uint64_t id() const { return id_; }
  std::uint64_t last() const { return last_; }
  bool HasAllAfter(std::uint64_t number) const { return number >= floor_; }
  // It has the storage keys by the number of their last change.
  const std::map<std::uint64_t, ByteView>& changes() const { return changes_; }

 private:
  const std::uint64_t id_;
  std::map<Bytes, std::uint64_t, std::less<>> numbers_;
  std::map<std::uint64_t, ByteView> changes_;
  std::uint64_t floor_ = 0;
  std::uint64_t last_ = 0;
  std::size_t bytes_ = 0;
  bool is_closed_ = false;
};

class RowJournals {
 public:
  // The replica outlives this object. `chance` differs at each start, and between nodes.
  RowJournals(local::Replica& replica, std::uint64_t chance);

  // Begins the home's journal if it has none, and keeps it for another minute.
  std::shared_ptr<const RowJournal> Open(Instant now, PlacementId placement);
  // A partition that was given up and filled again may have lost rows unnoticed.
  void FollowView() { Tick(kNever); }
  void Tick(Instant now);

 private:
  struct Kept {
    std::shared_ptr<RowJournal> journal;
    Instant until;
  };

  std::uint64_t last_id_;
  std::map<PlacementId, Kept> kept_;
};

}  // namespace meridian::node
