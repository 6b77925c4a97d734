// A cursor over one partition, which finds the live size of each key and its last write.

#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "base/turn.h"
#include "crdt/row_key.h"
#include "local/replica/partition_range.h"
#include "types/key_view.h"

namespace meridian::node {

// Returns what a row counts toward the size of a cache, besides its key.
std::uint64_t LiveBytesOf(ByteView element, const crdt::Row& row);

class CacheScan {
 public:
  struct Key {
    crdt::RowKey name{};
    std::uint64_t bytes = 0;
    crdt::Stamp written{};
  };

  CacheScan(crdt::PartitionKey partition, unsigned partition_bits)
      : range_(local::PartitionRange::Of(partition, partition_bits)) {}

  // Reads about so many rows, appends the visible keys that it has finished, and returns the work
  // done. In a rehearsal it stops at the first row that is not in memory, and goes on there later.
  std::size_t Advance(const Turn& turn, const topology::Topology& topology, std::uint64_t now_ms,
                      std::size_t rows_max, std::vector<Key>& keys);
  bool has_ended() const { return has_ended_; }

 private:
  void Take(const Entry& entry);
  void Close(std::vector<Key>& keys);

  local::PartitionRange range_;  // This is what is left to read.
  bool has_ended_ = false;
  Bytes start_;  // The rows of the open key begin with this.
  Key key_;
  crdt::Stamp header_written_;  // A renewed TTL counts as a write.
  types::KeyView view_;
};

}  // namespace meridian::node
