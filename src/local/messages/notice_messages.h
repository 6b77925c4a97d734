// What nodes say to each other for Pub/Sub. All but the first line needs format 6.
//
//     Notify            ─>  Notified, with what the server for these clients has answered
//     SeenQuestion      ─>  SeenAnswer, from a primary of the same region
//     SubscriberCounts  ─>  a gateway ─> one of another region ─> all its nodes with a Redis port
//     ResendRequest     ─>  the same way back, to one node
//     WritesHeard       ─>  the other shards of the sender's node

#pragma once

#include <cstdint>
#include <vector>

#include "api/channels.h"
#include "base/bytes.h"
#include "base/codec.h"
#include "crdt/partition_key.h"
#include "local/messages/message.h"

namespace meridian::local {

// The writes that whoever hears a message must be able to read.
struct Dependencies {
  // Its connection has written to these merged placements. So it also depends on the dots of its
  // origin's earlier publications.
  std::vector<PlacementId> placements{};
  std::vector<crdt::PartitionSeen> dots{};
  std::vector<api::HomePosition> homes{};
  // This answers a ResendRequest: the dots cover those of all earlier publications.
  bool is_cumulative = false;

  bool empty() const {
    return placements.empty() && dots.empty() && homes.empty() && !is_cumulative;
  }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(placements, dots, homes, is_cumulative);
  }
};

struct Notify {
  static constexpr std::uint8_t kNumber = 108;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;
  Bytes body;                   // of api::Broadcast
  Dependencies dependencies{};  // These need Capability::kSystemWidePubSub.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, body);
    codec::Trailing(archive, dependencies);
  }
};

struct Notified {
  static constexpr std::uint8_t kNumber = 109;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;
  Bytes body;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, body);
  }
};

enum class SeenKind : std::uint8_t {
  kOwnWrites,  // What has this region written there that somebody may still lack?
  kArrivals,   // Which of the given dots does the copy hold durably?
};

struct SeenQuestion {
  static constexpr std::uint8_t kNumber = 150;
  static constexpr Needs kNeeds{.incarnation = true, .same_view = true};

  std::uint64_t id = 0;
  SeenKind kind = SeenKind::kOwnWrites;
  std::vector<crdt::PartitionSeen> partitions;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, kind, partitions);
    codec::Require(kind <= SeenKind::kArrivals, "unknown question");
  }
};

// It leaves out the partitions of which the node has no complete copy.
struct SeenAnswer : SeenQuestion {
  static constexpr std::uint8_t kNumber = 151;
};

// The subscriptions of a node that have changed, or the next ones of a pass over all of them.
struct SubscriberCounts {
  static constexpr std::uint8_t kNumber = 152;
  static constexpr Needs kNeeds{};

  ProcessId origin;
  std::uint64_t start = 0;  // This differs at each start of the origin.
  RegionId region;          // It is for this one.
  std::uint64_t number = 0;
  bool is_beat = false;          // It repeats the last number, and has no counts.
  std::uint64_t pass_began = 0;  // This is the first number of the latest pass.
  bool is_pass_complete = false;
  std::vector<api::SubscriberCount> counts{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(origin, start, region, number, is_beat, pass_began, is_pass_complete, counts);
  }
};

// A node has missed something up to that number, and asks its origin for all that still matters.
struct ResendRequest {
  static constexpr std::uint8_t kNumber = 153;
  static constexpr Needs kNeeds{.incarnation = true};

  ProcessId origin;
  // It wants the dependencies of this placement's publications, or with 0 the subscribers.
  PlacementId placement;
  std::uint64_t number = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(origin, placement, number);
  }
};

// The node's subscribers get a message with these dependencies, so nearest reads have to show them.
struct WritesHeard {
  static constexpr std::uint8_t kNumber = 154;
  static constexpr Needs kNeeds{};

  Dependencies dependencies{};
  bool are_some_unknown = false;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(dependencies, are_some_unknown);
  }
};

}  // namespace meridian::local
