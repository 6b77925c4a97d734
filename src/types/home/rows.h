// The rows of a home as one request sees them: what it has read, with its own writes on top.
//
//     rows.Write(space, row, value);
//     rows.Rollback();                 undoes what was written since the last Commit
//     rows.written()                   at the end, for the sequencer's batch
//
// It also keeps the request within its limits. Beyond them reads find nothing.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/time.h"
#include "types/home/layout.h"
#include "types/slot.h"

namespace meridian::types {

struct StoredValue {
  std::optional<Bytes> value{};
  std::uint64_t stamp = 0;  // A deleted row keeps this until it is collected.
};

struct RowListing {
  std::vector<Bytes> rows{};  // These are stored keys that have a value.
  std::uint64_t until = 0;    // The next listing begins at this position.
};

struct HomeDatabaseInfo {
  NamespaceId space{};
  std::uint16_t number = 0;
  std::string keyspace_events{};
  std::string_view name{};  // It points into the topology.
  bool allows_flush = false;
};

// This is the sequencer's copy. A read that has to wait for the disk finds nothing, and the request
// is then run again.
class HomeSource {
 public:
  virtual StoredValue Read(NamespaceId space, const Bytes& row) = 0;
  // Looks at about `rows_max` rows, also of other namespaces and deleted ones.
  virtual RowListing List(NamespaceId space, PositionRange range, std::size_t rows_max) = 0;
  // Returns nothing unless the database is in the same home.
  virtual std::optional<HomeDatabaseInfo> FindDatabase(std::uint64_t number) = 0;
  // Returns the numbers of all databases of the system, or none if one of them is elsewhere.
  virtual std::vector<std::uint64_t> NumbersOfAllDatabases() { return {}; }

 protected:
  ~HomeSource() = default;
};

class HomeRows {
 public:
  using Name = std::pair<NamespaceId, Bytes>;
  struct Cached : StoredValue {
    bool is_written = false;
  };

  static constexpr std::size_t kWorkMax = 500'000;  // The node does nothing else meanwhile.
  static constexpr std::size_t kReadBytesMax = std::size_t{32} << 20;
  static constexpr std::size_t kWrittenRowsMax = 20'000;
  static constexpr std::size_t kWrittenBytesMax = std::size_t{16} << 20;

  // `source` must outlive this object.
  HomeRows(HomeSource& source, WallTime now) : source_(source), now_(now) {}

  // The result is valid until the row is written.
  const StoredValue& Read(NamespaceId space, const Bytes& row);
  // Without a value, this deletes the row.
  void Write(NamespaceId space, const Bytes& row, std::optional<Bytes> value);
  RowListing List(NamespaceId space, PositionRange range, std::size_t rows_max);
  void Commit();
  void Rollback();

  bool Afford(std::size_t work);
  // Only the first refusal is kept.
  void Refuse(SlotRefusal::Cause cause, std::string message);
  std::optional<SlotRefusal> TakeRefusal();
  bool IsSpoiled() const { return refusal_ || IsTooLarge(); }
  bool IsTooLarge() const { return ExceededLimit() != nullptr; }
  // Whether the request has done enough for one turn of the node.
  bool IsFull() const;
  std::size_t work() const { return usage_.work; }

  // Not all of these are written.
  std::map<Name, Cached>& cached() { return cached_; }

 private:
  struct Usage {
    std::size_t work = 0;
    std::size_t read_bytes = 0;
    std::size_t written_rows = 0;
    std::size_t written_bytes = 0;
  };

  Cached* Find(NamespaceId space, const Bytes& row);
  // Returns null, or the limit in words that follow "may".
  const char* ExceededLimit() const;

  HomeSource& source_;
  const WallTime now_;
  std::map<Name, Cached> cached_;
  std::vector<std::pair<Cached*, Cached>> undo_;
  Usage usage_;
  Usage committed_;
  std::optional<SlotRefusal> refusal_;
};

}  // namespace meridian::types
