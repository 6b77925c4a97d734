// What the node that drives a move of keys asks of all nodes, and what they report. Between regions
// the gateways pass both on. They need Capability::kPrefixes.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/codec.h"
#include "crdt/partition_key.h"
#include "local/messages/message.h"

namespace meridian::local {

struct KeyMoveCall {
  static constexpr std::uint8_t kNumber = 141;
  static constexpr Needs kNeeds{};

  ProcessId from;
  ProcessId to;
  std::uint64_t term = 0;
  std::uint64_t round = 0;
  std::vector<PlacementId> placements{};  // The report is to say what was seen of these.
  std::uint64_t batch = 0;                // The mover has this batch of changed keys.
  std::string progress{};                 // This is for operators, and names no key.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(from, to, term, round, placements, batch, progress);
  }
};

struct ChangedKey {
  std::uint16_t database = 0;
  Bytes key;

  friend auto operator<=>(const ChangedKey&, const ChangedKey&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(database, key);
  }
};

struct KeyMoveReport {
  static constexpr std::uint8_t kNumber = 142;
  static constexpr Needs kNeeds{};

  ProcessId from;
  ProcessId to;
  std::uint64_t term = 0;  // These two are those of the call.
  std::uint64_t round = 0;
  // If this is empty, the node is in that term for good, and has nothing left of an earlier one.
  std::string hindrance{};
  // The node has missed no change of a moving key since it first told this number. It is 0 for a
  // node whose changes the mover does not need.
  std::uint64_t tracking = 0;
  std::uint64_t batch = 0;  // Each tracking numbers its batches from a random start.
  std::vector<ChangedKey> changed{};
  bool has_more = false;
  std::vector<crdt::PartitionSeen> seen{};  // It has each partition that the node holds.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(from, to, term, round, hindrance, tracking, batch, changed, has_more, seen);
  }
};

}  // namespace meridian::local
