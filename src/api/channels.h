// What a node and its Redis server say to each other about Pub/Sub (docs/adr/0088-pub-sub.md).
//
// A token is confined if it is for some namespaces only. Other tokens share the channels of the
// whole system. A confined one meets only the clients of the database that it has selected.

#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/codec.h"
#include "base/ids.h"

namespace meridian::api {

// The names of shard channels (SSUBSCRIBE) are apart from those of other channels.
enum class Topic : std::uint8_t { kChannel, kPattern, kShard };

// Says who has published or asks. Without one, only tokens for all namespaces are concerned.
struct ChannelScope {
  enum class Kind : std::uint8_t { kOpen, kConfined, kEvent };

  Kind kind = Kind::kOpen;
  // This namespace stands for the client's database. For a keyspace event it is that of the key.
  std::string space{};

  bool empty() const { return space.empty(); }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(kind, space);
    codec::Require(kind <= Kind::kEvent, "unknown scope");
  }
};

// What one node asks the servers of all. It is the body of a Broadcast.
struct ChannelQuestion {
  enum class Kind : std::uint8_t { kTell, kMatching, kCount };

  Kind kind = Kind::kTell;
  Topic topic = Topic::kChannel;
  std::vector<Bytes> words;  // These are a channel and a payload, a pattern, or names.
  ChannelScope scope{};      // This needs Capability::kSystemWidePubSub.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(kind, topic, words);
    codec::Trailing(archive, scope);
    codec::Require(kind <= Kind::kCount && topic <= Topic::kShard, "unknown question");
    codec::Require(kind == Kind::kCount || words.size() == (kind == Kind::kTell ? 2U : 1U),
                   "a question of other words");
  }
};

// Whether the body of a broadcast is a message, and not a question that only this region answers.
inline bool IsPublished(ByteView body) {
  return body.starts_with(static_cast<char>(ChannelQuestion::Kind::kTell));
}

// Requires an encoded question without a scope.
inline Bytes WithScope(Bytes question, const ChannelScope& scope) {
  if (!scope.empty()) question += Encode(scope);
  return question;
}

struct ChannelFinding {
  std::vector<Bytes> names;           // These answer kMatching.
  std::vector<std::uint64_t> counts;  // There is one for kTell, and one a name for kCount.
  // The node that was asked adds a finding with these counts of the other regions.
  std::vector<std::uint64_t> remote_counts{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(names, counts);
    codec::Trailing(archive, remote_counts);
  }
};

// What clients listen to, and in which database.
struct Subscription {
  Topic topic = Topic::kChannel;
  Bytes name;
  std::string space;
  bool is_confined = false;

  friend auto operator<=>(const Subscription&, const Subscription&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(topic, name, space, is_confined);
    codec::Require(topic <= Topic::kShard, "unknown topic");
  }
};

struct SubscriberCount {
  Subscription subscription;
  std::int64_t count = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(subscription, count);
  }
};

// Such a name may contain a key of any database.
inline bool IsEventChannel(ByteView name) {
  return name.starts_with("__keyspace@") || name.starts_with("__keyevent@");
}

// Whether a client's message or question about the channel concerns a subscriber of that database.
// A confined client can neither forge keyspace events nor learn who listens to which.
inline bool Concerns(const ChannelScope& scope, ByteView channel, const std::string& space,
                     bool is_confined) {
  if (scope.kind == ChannelScope::Kind::kConfined)
    return scope.space == space && !IsEventChannel(channel);
  return !is_confined || (!scope.empty() && scope.space == space);
}

// The log of that home ended there after a write.
struct HomePosition {
  PlacementId placement;
  Bytes position;  // This is an encoded homelog::Position.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(placement, position);
  }
};

struct WrittenPartitions {
  std::string space;
  std::vector<PartitionId> partitions;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(space, partitions);
  }
};

// What a connection has written before a message.
struct EarlierWrites {
  // This has each merged namespace that it has ever written. The partitions that an earlier message
  // with the same Broadcast::space has named may be left out.
  std::vector<WrittenPartitions> merged{};
  std::vector<HomePosition> homes{};

  bool empty() const { return merged.empty() && homes.empty(); }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(merged, homes);
  }
};

}  // namespace meridian::api
