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

#include "base/database_routing.h"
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
  const DatabaseRouting* routing = nullptr;  // This is null if it serves all of its keys.

  bool Serves(ByteView key) const { return routing == nullptr || routing->ServerOf(key) == space; }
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

  // These three keep track of watched keys that are absent. `last_id` is that of their database.
  virtual void OnWatched(NamespaceId, const Bytes& /*row*/, std::uint64_t /*last_id*/) {}
  virtual void OnCreated(NamespaceId, const Bytes& /*row*/) {}
  virtual bool IsAbsentSince(NamespaceId, const Bytes& /*row*/, std::uint64_t /*last_id*/) {
    return false;
  }

 protected:
  ~HomeSource() = default;
};

class HomeRows {
 public:
  using Name = std::pair<NamespaceId, Bytes>;
  using NameView = std::pair<NamespaceId, ByteView>;
  struct ByName {
    using is_transparent = void;  // NOLINT(readability-identifier-naming)
    bool operator()(const auto& one, const auto& other) const {
      return one.first != other.first ? one.first < other.first
                                      : ByteView(one.second).compare(other.second) < 0;
    }
  };
  struct Cached : StoredValue {
    bool is_written = false;
    bool is_released = false;  // Its value would have to be read again.
  };

  // `source` must outlive this object.
  HomeRows(HomeSource& source, WallTime now, const CommandLimits& limits)
      : source_(source), now_(now), limits_(limits) {}

  // The result is valid until the row is written or released.
  const StoredValue& Read(NamespaceId space, const Bytes& row);
  // Without a value, this deletes the row.
  void Write(NamespaceId space, const Bytes& row, std::optional<Bytes> value);
  // The row is about to be deleted. Its value is dropped, and counts only as work from now on.
  void Release(NamespaceId space, const Bytes& row);
  RowListing List(NamespaceId space, PositionRange range, std::size_t rows_max);
  void Commit();
  void Rollback();

  // What brings back data that the home has had must not fail, and so may write half as much again.
  void SetIndispensable(bool is_indispensable) { is_indispensable_ = is_indispensable; }
  bool Afford(std::size_t work);
  // Only the first refusal is kept.
  void Refuse(SlotRefusal::Cause cause, std::string message);
  std::optional<SlotRefusal> TakeRefusal();
  bool IsSpoiled() const { return refusal_ || IsTooLarge(); }
  bool IsTooLarge() const { return ExceededLimit() != Limit::kNone; }
  // Whether the request has done enough for one turn of the node.
  bool IsFull() const;
  std::size_t work() const { return usage_.work; }
  // This grows with each write, and a rollback does not lower it.
  std::uint64_t writes() const { return writes_; }

  // A request depends on all rows if it lists or counts them, and a flush affects all.
  void NoteDependsOnAll() { depends_on_all_ = true; }
  void NoteAffectsAll() { affects_all_ = true; }
  bool depends_on_all() const { return depends_on_all_; }
  bool affects_all() const { return affects_all_; }

  HomeSource& source() const { return source_; }
  // Not all of these are written.
  std::map<Name, Cached, ByName>& cached() { return cached_; }

 private:
  enum class Limit : std::uint8_t { kNone, kWrittenRows, kWrittenBytes, kReadBytes, kWork };
  struct Usage {
    std::size_t work = 0;
    std::size_t read_bytes = 0;
    std::size_t released_bytes = 0;
    std::size_t written_rows = 0;
    std::size_t written_bytes = 0;
  };

  Cached* Find(NamespaceId space, const Bytes& row);
  void Release(Cached& cached);
  Limit ExceededLimit() const;
  // Returns words that follow "may".
  std::string TextOf(Limit limit) const;

  HomeSource& source_;
  const WallTime now_;
  const CommandLimits limits_;
  bool is_indispensable_ = false;
  bool depends_on_all_ = false;
  bool affects_all_ = false;
  std::map<Name, Cached, ByName> cached_;
  std::vector<std::pair<Cached*, Cached>> undo_;
  std::uint64_t writes_ = 0;
  Usage usage_;
  Usage committed_;
  std::optional<SlotRefusal> refusal_;
};

}  // namespace meridian::types
