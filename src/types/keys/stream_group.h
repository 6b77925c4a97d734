// A consumer group of a stream. All groups share the key's index, under these names:
//
//     g, its name                         its number and how far it has read
//     m, number, c, a consumer's name     the consumer's number and times
//     m, number, o, that number, id       nothing: the consumer owns this pending entry
//     m, number, p, id                    the pending entry: its owner and its deliveries
//
// So every count is a difference of two ranks, and a group is erased as one range. Only a new group
// needs room on the disk. A full home can still be drained by the groups that it has.

#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "types/keys/stream_key.h"

namespace meridian::types {

struct GroupPosition {
  StreamId last_id{};
  std::optional<std::uint64_t> entries_read{};  // Deletions can make this unknown.
};

struct StreamConsumer {
  Bytes name{};
  std::uint64_t number = 0;
  std::uint64_t seen_ms = 0;
  std::optional<std::uint64_t> active_ms{};  // It was last given an entry then.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(number, seen_ms, active_ms);
  }
};

// An entry that was delivered and is not acknowledged. The stream may have lost it since.
struct PendingEntry {
  StreamId id{};
  Bytes owner{};
  std::uint64_t owner_number = 0;  // This is 0 until it is first assigned.
  std::uint64_t delivered_ms = 0;
  std::uint64_t deliveries = 0;

  std::uint64_t IdleMs(std::uint64_t now_ms) const {
    return now_ms > delivered_ms ? now_ms - delivered_ms : 0;
  }

  template <class Archive>
  void serialize(Archive& archive) {
    archive(owner, owner_number, delivered_ms, deliveries);
  }
};

struct PendingQuery {
  StreamRange range{};
  std::uint64_t count = UINT64_MAX;
  const StreamConsumer* owner = nullptr;
  std::uint64_t min_idle_ms = 0;
  Direction direction = Direction::kForward;
};

// The stream must outlive its groups. Lists of groups and consumers are in the order of names.
class StreamGroup {
 public:
  static std::optional<StreamGroup> Open(Stream& stream, ByteView name);
  static std::vector<StreamGroup> AllOf(Stream& stream);
  static std::uint64_t CountOf(Stream& stream);
  // Creates the stream too, if it does not exist. Requires that the name is new.
  static void Create(Stream& stream, ByteView name, GroupPosition position);

  const Bytes& name() const { return name_; }
  const GroupPosition& position() const { return record_.position; }
  // Returns how many entries it has yet to read, unless deletions have made that unknown.
  std::optional<std::int64_t> Lag() const;
  // An empty event sends none.
  void MoveTo(GroupPosition position, ByteView event);
  void Destroy();

  std::uint64_t CountConsumers();
  std::vector<StreamConsumer> Consumers();
  std::optional<StreamConsumer> FindConsumer(ByteView name);
  // Notes that the consumer was seen, and creates it if it is new.
  StreamConsumer Meet(ByteView name);
  void NoteActivity(StreamConsumer consumer);
  // Returns how many pending entries it had.
  std::uint64_t RemoveConsumer(const StreamConsumer& consumer);

  std::uint64_t CountPending(const StreamConsumer* owner = nullptr);
  // Returns the names and counts of only those consumers that have pending entries.
  std::vector<std::pair<Bytes, std::uint64_t>> CountPendingByOwner();
  std::vector<PendingEntry> Pending(const PendingQuery& query);
  std::optional<PendingEntry> FindPending(StreamId id);
  // Stores the entry for this owner, and takes it from the one that it names.
  void Assign(PendingEntry entry, const StreamConsumer& owner);
  void Acknowledge(const PendingEntry& entry);
  // Moves past the entries that are next in the stream. With an owner they become pending.
  void Deliver(std::span<const StreamEntry> entries, const StreamConsumer* owner);

 private:
  struct Record {
    std::uint64_t number = 0;
    GroupPosition position{};
    std::uint64_t last_consumer = 0;

    template <class Archive>
    void serialize(Archive& archive) {
      archive(number, position.last_id, position.entries_read, last_consumer);
    }
  };

  StreamGroup(Stream& stream, ByteView name, Record record);

  HomeKey& key() const { return *stream_->key_; }
  Tree& index() const { return key().index(); }
  std::uint64_t now_ms() const { return stream_->slot_->now_ms(); }
  // Returns whether so many bytes may be written, and counts them as work.
  bool Change(std::size_t bytes = 0);
  void Save();
  Bytes PendingPrefix(const StreamConsumer* owner) const;
  Bytes OwnerPrefix(std::uint64_t number) const;
  StreamConsumer ConsumerIn(ByteView name, ByteView stored);
  PendingEntry PendingIn(StreamId id, ByteView stored);
  // Whether its count of entries read has skipped none, and will skip none.
  bool HasExactCount() const;
  // Returns how many entries were added up to this id, if that can be known.
  std::optional<std::uint64_t> CountAddedUpTo(StreamId id) const;

  Stream* stream_;
  Bytes name_;
  Record record_;
  Bytes prefix_;
};

}  // namespace meridian::types
