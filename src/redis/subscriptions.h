// Who of a node's clients listens to what is published (SUBSCRIBE and its kin).
//
//     subscriptions.Add(Topic::kPattern, "news.*", client)
//     subscriptions.Tell(Topic::kChannel, "news.art", "hello")     1: who was told
//
// Names of channels have nothing to do with keys. Databases matter only to confined tokens
// (api/channels.h). All nodes of a region are asked in one way: a Question, and what each has
// found.

#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "api/channels.h"
#include "base/bytes.h"

namespace meridian::redis {

using api::Topic;
using Question = api::ChannelQuestion;
using Finding = api::ChannelFinding;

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

// The database and the token with which a client has subscribed.
struct Audience {
  std::string space{};
  std::vector<std::string> granted{};  // This is empty unless the token is confined.

  bool Hears(const api::ChannelScope& scope, ByteView channel) const;
  friend auto operator<=>(const Audience&, const Audience&) = default;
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

  // Changes are kept from now on. `on_change` is called when the first of them is.
  void WatchChanges(std::function<void()> on_change) { on_change_ = std::move(on_change); }
  // Returns by how much the numbers of subscribers have changed, for at most so many subscriptions.
  std::vector<api::SubscriberCount> TakeChanges(std::size_t most);

  // A subscription that the client has already gets this audience.
  void Add(Topic topic, const Bytes& name, Subscriber& who, const Audience& audience = {});
  void Remove(Topic topic, const Bytes& name, const Subscriber& who);
  // All that it listens to.
  void Drop(const Subscriber& who);
  const Names& NamesOf(Topic topic, const Subscriber& who) const;
  // Whether it listens to anything.
  bool Has(const Subscriber& who) const;
  // Returns those with which it has subscribed since it last listened to nothing.
  const std::set<Audience>& AudiencesOf(const Subscriber& who) const;
  // These two return the memory of one subscription, and that of all of a client's.
  static std::size_t BytesOf(ByteView name);
  std::size_t BytesOf(const Subscriber& who) const;

  // Tells those who listen to the channel, or, unless it is a shard's, to a pattern that it
  // matches. How many messages that were.
  std::uint64_t Tell(Topic topic, ByteView channel, ByteView payload,
                     const api::ChannelScope& scope = {}) const;
  std::uint64_t CountOf(Topic topic, ByteView name, const api::ChannelScope& scope = {}) const;
  // What somebody listens to, and the pattern matches.
  std::vector<Bytes> Matching(Topic topic, ByteView pattern,
                              const api::ChannelScope& scope = {}) const;

 private:
  struct Listener {
    Subscriber* who = nullptr;
    const Audience* audience = nullptr;
  };
  struct Account {
    std::size_t bytes = 0;
    std::set<Audience> audiences;
  };

  static std::size_t At(Topic topic) { return static_cast<std::size_t>(topic); }
  void NoteChange(Topic topic, const Bytes& name, const Audience& audience, std::int64_t by);

  std::array<std::map<Bytes, std::map<std::uint64_t, Listener>, std::less<>>, kTopics> names_;
  std::array<std::map<std::uint64_t, Names>, kTopics> clients_;
  std::map<std::uint64_t, Account> accounts_;  // Each client that listens has one.
  std::size_t all_bytes_ = 0;
  Memory memory_;
  std::map<api::Subscription, std::int64_t> changes_;
  std::function<void()> on_change_;
};

Finding Find(const Subscriptions& subscriptions, const Question& question);
// Adds up the encoded findings of all servers for a message.
std::uint64_t ReceiversIn(const std::vector<Bytes>& findings);
// Adds what was found among other clients for the same question.
void Merge(const Finding& other, Finding& all);

}  // namespace meridian::redis
