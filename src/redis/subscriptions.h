// Who of a node's clients listens to what is published (SUBSCRIBE and its kin).
//
//     subscriptions.Add(Topic::kPattern, "news.*", client)
//     subscriptions.Tell(Topic::kChannel, "news.art", "hello")     1: who was told
//
// Names of channels have nothing to do with keys or databases; those of shards (SSUBSCRIBE) are
// names of their own. All nodes of a region are asked in one way: a Question, and what each has
// found.

#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/codec.h"

namespace meridian::redis {

enum class Topic : std::uint8_t { kChannel, kPattern, kShard };
inline constexpr std::size_t kTopics = 3;

struct Heard {
  Topic topic = Topic::kChannel;
  ByteView name;  // that was subscribed to
  ByteView channel;
  ByteView payload;
};

class Subscriber {
 public:
  virtual std::uint64_t id() const = 0;
  // Must not subscribe or leave while it is told.
  virtual void Hear(const Heard& heard) = 0;

 protected:
  ~Subscriber() = default;
};

class Subscriptions {
 public:
  using Names = std::set<Bytes, std::less<>>;
  // This is the budget against which the subscriptions count.
  struct Memory {
    std::function<bool(std::size_t more_bytes)> has_room = [](std::size_t) { return true; };
    std::function<void(std::size_t all_bytes)> hold = [](std::size_t) {};
  };

  void Use(Memory memory) { memory_ = std::move(memory); }
  bool HasRoomFor(std::size_t bytes) const { return memory_.has_room(bytes); }

  void Add(Topic topic, const Bytes& name, Subscriber& who);
  void Remove(Topic topic, const Bytes& name, const Subscriber& who);
  // All that it listens to.
  void Drop(const Subscriber& who);
  const Names& NamesOf(Topic topic, const Subscriber& who) const;
  // Whether it listens to anything.
  bool Has(const Subscriber& who) const;
  // These two return the memory of one subscription, and that of all of a client's.
  static std::size_t BytesOf(ByteView name);
  std::size_t BytesOf(const Subscriber& who) const;

  // Tells those who listen to the channel, or, unless it is a shard's, to a pattern that it
  // matches. How many messages that were.
  std::uint64_t Tell(Topic topic, ByteView channel, ByteView payload) const;
  std::uint64_t CountOf(Topic topic, ByteView name) const;
  // What somebody listens to, and the pattern matches.
  std::vector<Bytes> Matching(Topic topic, ByteView pattern) const;

 private:
  static std::size_t At(Topic topic) { return static_cast<std::size_t>(topic); }

  std::array<std::map<Bytes, std::map<std::uint64_t, Subscriber*>, std::less<>>, kTopics> names_;
  std::array<std::map<std::uint64_t, Names>, kTopics> clients_;
  std::map<std::uint64_t, std::size_t> bytes_;  // Each client that listens has an entry.
  std::size_t all_bytes_ = 0;
  Memory memory_;
};

// What one node asks the servers of all.
struct Question {
  enum class Kind : std::uint8_t { kTell, kMatching, kCount };
  Kind kind = Kind::kTell;
  Topic topic = Topic::kChannel;
  std::vector<Bytes> words;  // channel and payload; a pattern; names

  template <class Archive>
  void serialize(Archive& archive) {
    archive(kind, topic, words);
    codec::Require(kind <= Kind::kCount && topic <= Topic::kShard, "unknown question");
    codec::Require(kind == Kind::kCount || words.size() == (kind == Kind::kTell ? 2U : 1U),
                   "a question of other words");
  }
};

struct Finding {
  std::vector<Bytes> names;           // to kMatching
  std::vector<std::uint64_t> counts;  // to kTell one, to kCount one a name

  template <class Archive>
  void serialize(Archive& archive) {
    archive(names, counts);
  }
};

Finding Find(const Subscriptions& subscriptions, const Question& question);
// Adds up the encoded findings of all servers for a message.
std::uint64_t ReceiversIn(const std::vector<Bytes>& findings);
// Adds what was found among other clients for the same question.
void Merge(const Finding& other, Finding& all);

}  // namespace meridian::redis
