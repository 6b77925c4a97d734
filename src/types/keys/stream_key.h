// A key's stream with its consumer groups, which only homes have.
//
//     head       a StreamHead
//     entries    id -> its step, fields and values
//     index      its consumer groups, under these names:
//
//     g, its name                         its number and how far it has read
//     m, number, c, a consumer's name     the consumer's number and times
//     m, number, o, that number, id       nothing: the consumer owns this pending entry
//     m, number, p, id                    the pending entry: its owner and its deliveries
//
// Every 100 entries that are added form a step. Approximate trimming removes only whole steps, as
// Redis removes whole nodes, so most additions to a capped stream leave its first page alone.
//
// Every count of a group is a difference of two ranks, and a group is erased as one range. Only a
// new group needs room on the disk. A full home can still be drained by the groups that it has.

#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "types/home/home_slot.h"

namespace meridian::types {

struct StreamId {
  std::uint64_t ms = 0;
  std::uint64_t sequence = 0;

  // These two return nothing at the ends of the range.
  std::optional<StreamId> Next() const;
  std::optional<StreamId> Previous() const;
  Bytes Text() const;
  // Names sort as their ids do.
  Bytes Name() const;
  // Reads the end of a name. A name that is too short, as in a spoiled run, gives 0-0.
  static StreamId AtEndOf(ByteView name);

  friend auto operator<=>(const StreamId&, const StreamId&) = default;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(ms, sequence);
  }
};

inline constexpr StreamId kHighestStreamId{UINT64_MAX, UINT64_MAX};

// Both ends are included.
struct StreamRange {
  StreamId first{};
  StreamId last = kHighestStreamId;

  // The range is empty if the id is the highest.
  static StreamRange After(StreamId id);
};

struct StreamEntry {
  StreamId id;
  ByteView stored;  // This is valid until entries are added or removed.
};

struct StreamHead {
  StreamId last_id{};
  StreamId first_id{};        // This is 0-0 while there is no entry.
  StreamId max_deleted_id{};  // Trimming does not count.
  std::uint64_t added = 0;
  std::uint64_t step = 0;
  std::uint64_t room_in_step = 0;
  std::uint64_t last_group = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(last_id, first_id, max_deleted_id, added, step, room_in_step, last_group);
  }
};

struct StreamTrim {
  std::uint64_t max_size = UINT64_MAX;
  StreamId min_id{};
  bool is_approximate = false;
  std::uint64_t limit = UINT64_MAX;  // No more entries than this are removed.
};

class Stream {
 public:
  static constexpr std::uint64_t kEntriesOfAStep = 100;

  // Returns nothing if the key holds another type. Outside a home, no key is a stream.
  static std::optional<Stream> Open(Slot& slot, ByteView name);

  // A stream exists even without entries.
  bool Exists() const { return key_->Exists(); }
  std::uint64_t Size() const { return key_->entries().size(); }
  const StreamHead& head() const { return head_; }
  std::uint64_t CountSteps();
  std::vector<StreamEntry> Read(StreamRange range, std::uint64_t count,
                                Direction direction = Direction::kForward);
  std::optional<StreamEntry> Find(StreamId id);
  // Fields and values alternate.
  std::vector<Bytes> FieldsOf(const StreamEntry& entry);

  // Requires an id above the last.
  void Add(StreamId id, std::span<const Bytes> fields);
  // These two return how many entries they have removed.
  std::uint64_t Remove(std::span<const StreamId> ids);
  std::uint64_t Trim(const StreamTrim& trim);
  void SetHistory(StreamId last_id, std::uint64_t added, StreamId max_deleted_id);

 private:
  friend class StreamGroup;

  Stream(HomeSlot& slot, HomeKey& key);

  // Creates the stream if it does not exist. Returns whether it may be changed.
  bool Grow(std::size_t bytes, Watch watch);
  std::uint64_t StepAt(std::uint64_t rank);
  // Returns the rank of the first entry that shares a step with this one.
  std::uint64_t StartOfStepAt(std::uint64_t rank);
  void NoteRemoval(ByteView event);
  void SaveHead() { key_->head() = Encode(head_); }

  template <class Record>
  Record Decoded(ByteView stored) {
    Result<Record> record = Decode<Record>(stored);
    if (!record) key_->database().ReportDamage();
    return record ? std::move(*record) : Record{};
  }

  HomeSlot* slot_;
  HomeKey* key_;
  StreamHead head_;
};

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
