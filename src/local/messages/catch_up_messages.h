// How replicas find out each second that one of them missed something, and bring it.
//
//     SeenProbe   ─>     equal: silence. Else CatchUpRequest ─> CatchUpRows, while there is more

#pragma once

#include <cstdint>
#include <vector>

#include "base/codec.h"
#include "crdt/partition_key.h"
#include "crdt/row_update.h"
#include "local/messages/message.h"

namespace meridian::local {

// Digests of the seen vectors of every partition that both hold, in ascending order.
struct SeenProbe {
  static constexpr std::uint8_t kNumber = 6;
  static constexpr Needs kNeeds{.room = true, .incarnation = true, .same_view = true};

  std::vector<Fixed64> digests;
  std::uint64_t incarnation = 0;  // of the sender, for Forward

  template <class Archive>
  void serialize(Archive& archive) {
    archive(digests, incarnation);
  }
};

// "This is what I have seen of these partitions; send me what I lack."
struct CatchUpRequest {
  static constexpr std::uint8_t kNumber = 7;
  static constexpr Needs kNeeds{.incarnation = true};

  std::uint64_t id = 0;
  std::vector<crdt::PartitionSeen> partitions;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, partitions);
  }
};

// A seen vector that may leave out its sender's floor, which holds most of its entries.
struct AbridgedSeen {
  crdt::PartitionSeen partition;
  Fixed64 floor;  // This is a digest.
  bool omits_floor = false;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(partition, floor, omits_floor);
  }
};

// This takes the place of CatchUpRequest from format 3 on.
struct AbridgedCatchUpRequest {
  static constexpr std::uint8_t kNumber = 128;
  static constexpr Needs kNeeds{.incarnation = true};

  std::uint64_t id = 0;
  std::vector<AbridgedSeen> partitions;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, partitions);
  }
};

struct CatchUpRows {
  static constexpr std::uint8_t kNumber = 8;
  static constexpr Needs kNeeds{.room = true};

  std::uint64_t id = 0;
  std::vector<crdt::RowUpdate> rows;
  bool more = false;  // cut at the byte limit: ask again

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, rows, more);
  }
};

}  // namespace meridian::local
