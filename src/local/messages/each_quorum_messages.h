// What a coordinator asks the gateways of its region for requests at `each_quorum` and
// `global_quorum`, which need a quorum in every region, or in most.
//
//     HeldRequest            ─>  HeldEverywhere, once all other regions hold the dot
//     MajorityRequest        ─>  HeldEverywhere, once a majority of the regions holds the dots
//     ReadElsewhere          ─>  RowElsewhere, one for each region
//     ReadCompleteElsewhere  ─>  the same, from those that are neither joining nor away

#pragma once

#include <cstdint>
#include <vector>

#include "base/codec.h"
#include "crdt/partition_key.h"
#include "crdt/row.h"
#include "crdt/row_key.h"
#include "crdt/seen_vector.h"
#include "local/messages/message.h"

namespace meridian::local {

// A coordinator's question for each_quorum, and the gateway's answer when every other region of the
// placement holds the dot by quorum.
struct HeldRequest {
  static constexpr std::uint8_t kNumber = 14;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;
  crdt::PartitionKey key;
  crdt::Dot dot;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, key, dot);
  }
};

// Only from format 3 on.
struct MajorityRequest {
  static constexpr std::uint8_t kNumber = 121;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;
  crdt::PartitionKey key;
  crdt::SeenVector dots;  // The asker's region holds them by quorum.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, key, dots);
  }
};

struct HeldEverywhere {
  static constexpr std::uint8_t kNumber = 15;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id);
  }
};

// A coordinator's question for an each_quorum get, and one region's answer: the row as a quorum of
// its primaries knows it. Regions answer one by one.
struct ReadElsewhere {
  static constexpr std::uint8_t kNumber = 17;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;
  crdt::RowKey key;
  std::vector<RegionId> regions;
  std::uint32_t timeout_ms = 0;  // the asker gives up after this

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, key, regions, timeout_ms);
  }
};

// Only from format 3 on.
struct ReadCompleteElsewhere : ReadElsewhere {
  static constexpr std::uint8_t kNumber = 122;
};

struct RowElsewhere {
  static constexpr std::uint8_t kNumber = 18;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;
  RegionId region;
  crdt::Row row;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, region, row);
  }
};

}  // namespace meridian::local
