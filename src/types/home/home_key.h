// A key of a home. It has one type, and one row with the roots of up to two trees.
//
//     type          head          entries                       index
//     string        the value     the value instead, if it is large
//     hash                        hash of the name, name        deadline, name: fields with a TTL
//     set                         the same
//     sorted set                  the same                      score, name
//     list          these two types say in their own files (types/keys)
//     stream
//
// Names follow their hashes, so that a number can say where HSCAN goes on. A key that has expired
// or was flushed seems absent, and its rows go when it is next written or swept.
//
// The index of a sorted set says which members it has. A long range is removed only from there, and
// leaves stale entries, which no command sees. The head holds the rank where their sweep resumes.

#pragma once

#include <cstdint>
#include <vector>

#include "types/home/tree.h"
#include "types/slot.h"

namespace meridian::types {

class HomeDatabase;

// What one command has done to a key, for keyspace notifications.
struct KeyChange {
  bool had_expired = false;  // It was removed for that first.
  bool existed = false;
  bool has_new_contents = false;
  bool has_new_deadline = false;
  bool was_erased = false;
  Kind kind = Kind::kRegister;     // This is the last kind that it has had.
  std::vector<ByteView> events{};  // Its type has named these itself.
};

// As in Redis, WATCH ignores what changes only a stream's groups or its last ID.
enum class Watch : std::uint8_t { kSees, kIgnores };

class HomeKey final : public OpenKey, private RankedNames {
 public:
  // A page of entries in the order of their hashes. Its cursor is 0 at the end.
  struct EntryPage {
    std::vector<Item> entries{};
    std::uint64_t cursor = 0;
  };

  // `database` must outlive this object.
  HomeKey(HomeDatabase& database, ByteView name);
  HomeKey(const HomeKey&) = delete;
  HomeKey& operator=(const HomeKey&) = delete;

  bool Shows(Kind kind) override { return kind == kind_ && Exists(); }
  std::uint64_t TtlMsOf(Kind kind) override;
  std::uint64_t WrittenMsOf(Kind) override { return 0; }
  std::optional<Item> Find(Kind kind, ByteView name) override;
  std::vector<Item> ReadAll(Kind kind) override;
  std::uint64_t SizeOf(Kind kind) override;
  std::optional<std::vector<Bytes>> Draw(Kind kind, std::int64_t count) override;
  Ranking RankingOf() override;
  void Put(Kind kind, ByteView name, ByteView value, std::uint64_t ttl_ms) override;
  Incremented Add(Kind kind, ByteView name, const Increment& increment) override;
  void AddToScore(ByteView name, double by) override;
  std::uint64_t Remove(Kind kind, std::span<const Bytes> names) override;
  void Clear(Kind kind) override;
  bool Expire(Kind kind, std::uint64_t ttl_ms, EndRule rule) override;
  void Replace(ByteView value, std::uint64_t ttl_ms) override;
  void Erase() override;
  bool Exists() override;
  bool Has(Shape shape) override { return ShapeOf(kind_) == shape && Exists(); }
  bool HasOnlyOther(Shape own) override { return ShapeOf(kind_) != own && Exists(); }
  KeyState State() override;
  HomeKey* home() override { return this; }

  // These are for the types that only homes have. All three are empty if the key does not exist.
  Bytes& head() { return head_; }
  Tree& entries() { return entries_; }
  Tree& index() { return index_; }
  // Call one of these two before each change, and make it only if that returns true. The first is
  // for adding a value of so many bytes, and creates the key if it does not exist.
  bool Grow(Kind kind, std::size_t value_bytes, Watch watch = Watch::kSees);
  bool Change(Watch watch = Watch::kSees);
  // Names the keyspace event of the last change. It must be a literal. An empty one sends nothing.
  void Note(ByteView event);
  // The same, in the place of those that were named for this command so far.
  void NoteInstead(ByteView event) {
    if (change_) change_->events = {event};
  }
  // Wakes so many clients of each group that wait for this key, and all that have no group.
  void Signal(std::uint32_t waiters = 1) { signals_ += waiters; }

  // Removes so many members of a sorted set, from this rank on. It reads only the two ends.
  void RemoveRanks(std::uint64_t rank, std::uint64_t count);
  // Whether these members are so large that removing them one by one would be too much work.
  bool AreRanksLarge(std::uint64_t rank, std::uint64_t count);
  EntryPage ScanEntries(std::uint64_t cursor, std::uint64_t count);
  // This is an estimate from some of its entries.
  std::uint64_t StoredBytes();
  // Replaces what this key holds by the other one's contents and TTL. Requires that it exists.
  void CopyFrom(HomeKey& other);
  // The same, but the other key is deleted. Within one database, no entry is read.
  void MoveFrom(HomeKey& other);

  // Returns a number for WATCH, and says whether the key is still as it was then.
  std::uint64_t Digest();
  bool IsUnchangedSince(std::uint64_t digest);

  // Removes the key if it has expired or was flushed, or else some expired or stale entries.
  void Sweep();
  void Save();

  const Bytes& name() const { return name_; }
  HomeDatabase& database() const { return database_; }
  KeyChange TakeChange();

 private:
  // This is Grow for what is stored already, which limits that were lowered do not bind.
  bool Rewrite(Kind kind, Watch watch = Watch::kSees);
  // How the control row counts the key's row.
  enum class Stored : std::uint8_t { kNone, kFlushed, kKey, kTimedKey };
  struct Record;

  void SwapContents(Record& record);
  void Load();
  // Returns the earliest deadline of the key or its fields, or 0.
  std::uint64_t NextDeadline();
  bool IsTimed() const;
  std::uint64_t CountExpiredFields();
  std::uint64_t CountStaleEntries() const;
  // Returns the number of entries that are not stale.
  std::uint64_t CountEntries() const { return entries_.size() - CountStaleEntries(); }
  bool IsStale(ByteView name, ByteView stored_value);
  void SweepStaleEntries();
  // Drops whatever is stored. This begins a new life of the key.
  void Reset();
  void NoteChange();
  void SetContentsChanged();
  // Returns nothing for a field that has expired, and for a stale entry.
  std::optional<Item> ItemOf(ByteView name, ByteView stored_value);
  // Returns the name of the entry's counterpart in the index, if it has one.
  std::optional<Bytes> IndexNameOf(ByteView name, ByteView stored_value) const;
  // Returns whether it was visible.
  bool RemoveEntry(ByteView name);
  std::uint64_t DigestOfLiveKey() const;
  void Recount(Stored now);
  void ReportToWaiters();

  std::size_t CountNames() override { return index_.size(); }
  std::size_t RankOf(ScoredName entry) override;
  std::vector<ScoredName> Slice(std::size_t rank, std::size_t count) override;

  HomeDatabase& database_;
  const Bytes name_;
  const Bytes row_;
  bool has_type_ = false;  // Otherwise the rest is empty.
  Kind kind_ = Kind::kRegister;
  std::uint64_t id_ = 0;  // It is new in each life of the key.
  std::uint64_t version_ = 0;
  std::uint64_t deadline_ms_ = 0;
  Bytes head_;
  Tree entries_;
  Tree index_;

  Stored stored_ = Stored::kNone;
  std::vector<Tree> dead_trees_;  // These are of a key that has expired or was flushed.
  bool is_dead_ = false;
  bool is_changed_ = false;
  bool needs_new_version_ = false;
  bool is_created_ = false;  // It has begun a life since the last Save, which may be over.
  // These three are as of the last Save.
  Kind saved_kind_ = Kind::kRegister;
  std::uint64_t saved_size_ = 0;
  std::uint64_t saved_id_ = 0;
  std::uint64_t signals_ = 0;
  bool has_new_deadline_ = false;
  std::optional<KeyChange> change_;
};

}  // namespace meridian::types
