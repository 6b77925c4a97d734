// A region's copy of a home, as one transaction sees it: the clients' rows, the log that has
// written them, and what the region has promised. All of it is rows (docs/storage.md).
//
//     blank ──> clearing ──> copying ──> complete ──> doubtful
//                  ^            │           │            │
//                  └────────────┴───────────┴────────────┘    under a new id if its disks were lost
//
// A blank, doubtful or complete copy may also become the home, which is always complete.

#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "homelog/entry.h"

namespace meridian::homelog {

// A transaction's reads may find nothing because they would wait for the disk. It is then run
// again, and its first run counts for nothing.
class Rows {
 public:
  struct Listing {
    std::vector<Change> rows{};  // These are clients' rows, and all have values.
    Bytes until{};               // The next listing begins at this place. It is `to` at the end.
  };

  virtual std::optional<Bytes> Read(const RowName& row) = 0;
  virtual void Write(const RowName& row, std::optional<Bytes> value) = 0;
  // Looks at about `rows_max` rows before `to`, and need not show the transaction's own writes. An
  // empty `from` is the first place, and an empty `to` is behind the last.
  virtual Listing List(const Bytes& from, const Bytes& to, std::size_t rows_max) = 0;
  // Places order the rows, in the same way in every region.
  virtual Bytes PlaceOf(const RowName& row) const = 0;

 protected:
  ~Rows() = default;
};

// While this row has a value, the region may have lost some of its rows. Any node may write it.
RowName DoubtRow();
RowName StateRow();

enum class Condition : std::uint8_t {
  kBlank,     // It has never had a log.
  kDoubtful,  // It was complete, and then too many of its replicas lost their disks.
  kClearing,  // It erases its log, to be copied anew.
  kCopying,
  kComplete,
};

struct State {
  CopyId id{};
  std::uint64_t serial = 0;  // This rises with each change.
  std::uint64_t reign = 0;   // Each sequencer puts a number of its own here before it acts.
  Condition condition = Condition::kBlank;
  Term promised{};
  bool is_home = false;
  EntryHeader last{};
  History history{};
  std::uint64_t floor = 0;  // The entries after this index are stored.
  std::uint64_t committed = 0;
  std::uint64_t log_bytes = 0;
  std::optional<Bytes> cursor{};  // While it lacks pages, the next one begins here.
  std::uint64_t complete_at = 0;  // It lacks something until its log has reached this index.
  std::uint64_t sourced_at = 0;   // This is the last entry that was run here for a client.
  std::uint64_t first_discard = 0;
  std::uint64_t next_discard = 0;
  // These two are of the last entry before the term in which this copy was last the home.
  RegionId inherited_from{};
  std::uint64_t inherited_ms = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, serial, reign, condition, promised, is_home, last, history, floor, committed,
            log_bytes, cursor, complete_at, sourced_at, first_discard, next_discard, inherited_from,
            inherited_ms);
    codec::Require(condition <= Condition::kComplete, "unknown condition of a copy");
  }
};

// Returns nothing if the value of the state's row is of no known format.
std::optional<State> StateIn(ByteView stored);

// Only the home that has run a request keeps this beside its entry.
struct Source {
  Bytes commands{};            // The operator is shown these if the entry is undone.
  bool awaits_commit = false;  // The request is answered only once its entry is committed.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(commands, awaits_commit);
  }
};

// A write that was undone although its client may have been answered.
struct Discard {
  std::uint64_t undone_ms = 0;
  std::uint64_t time_ms = 0;
  std::uint64_t index = 0;
  Bytes commands{};  // Without any, it stands for writes up to that time that cannot be listed.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(undone_ms, time_ms, index, commands);
  }
};

// Bounds one kind of work in a transaction. The first piece is always allowed, whatever its size.
class Budget {
 public:
  static constexpr std::size_t kRowsMax = 2000;

  explicit Budget(std::size_t bytes_max = std::size_t{1} << 20) : bytes_max_(bytes_max) {}

  void Spend(std::size_t rows, std::size_t bytes) {
    rows_ += rows;
    bytes_ += bytes;
  }
  bool HasBegun() const { return rows_ != 0; }
  bool IsSpent() const { return rows_ >= kRowsMax || bytes_ >= bytes_max_; }

 private:
  std::size_t bytes_max_;
  std::size_t rows_ = 0;
  std::size_t bytes_ = 0;
};

class Copy {
 public:
  static constexpr std::uint64_t kDiscardsKeptMs = std::uint64_t{7} * 24 * 3600 * 1000;

  // `rows` must outlive this object.
  explicit Copy(Rows& rows);

  // If this is false, the stored state is of no known format, and nothing may be done.
  bool is_readable() const { return is_readable_; }
  State& state() { return state_; }
  Rows& rows() { return rows_; }
  // Writes the state if it has changed.
  void Save();

  // Returns the header of the entry that the home writes next.
  EntryHeader NextHeader(std::uint64_t now_ms) const;
  // Requires the entry after the last. Only a complete copy stores it.
  void Apply(const Entry& entry, Source source = {});
  // Returns nothing if it is not stored.
  std::optional<Entry> ReadEntry(std::uint64_t index);
  // Takes the last entry back for a home of the promised term. Returns false if it cannot.
  bool Undo(std::uint64_t now_ms, Budget& budget);
  // Erases the oldest stored entry. Requires that there is one.
  void TrimOne(Budget& budget);

  void AddDiscard(const Discard& discard);
  std::optional<Discard> ReadDiscard(std::uint64_t number);
  void ExpireDiscards(std::uint64_t now_ms);

 private:
  struct Record;

  std::optional<Record> ReadRecord(std::uint64_t index);
  std::size_t EraseRecord(std::uint64_t index);

  Rows& rows_;
  State state_;
  Bytes stored_;  // This is the state as it was read or last saved.
  bool is_readable_ = true;
};

}  // namespace meridian::homelog
