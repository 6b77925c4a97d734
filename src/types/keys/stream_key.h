// A key's stream, which only homes have.
//
//     head       a StreamHead
//     entries    id -> its step, fields and values
//     index      its consumer groups (types/keys/stream_group.h)
//
// Every 100 entries that are added form a step. Approximate trimming removes only whole steps, as
// Redis removes whole nodes, so most additions to a capped stream leave its first page alone.

#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <span>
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
  bool Grow(std::size_t bytes);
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

}  // namespace meridian::types
