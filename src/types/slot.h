// The keys that a command works on. The classes of types/keys stand on these interfaces.
//
//     OpenKey& key = slot.Open("cart");
//     if (!key.Find(Kind::kSet, "milk")) key.Put(Kind::kSet, "milk");
//
// Every call returns at once. A read that cannot be answered yet finds nothing and spoils the run,
// which then counts for nothing and is repeated. So does a write that is refused, but then the
// command fails. Code on top only has to end, and must have no other effects.
//
// Keys that merge have two sources of rows: the sequencer's copy
// (node/transactions/transaction_key.h), and quorum requests (redis/jobs/quorum_slot.h). Only the
// first shows a run its own writes, so a command reads what it needs of an entry before it writes
// that entry. The keys of a home are in types/home.

#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "base/command_limits.h"
#include "base/random.h"
#include "base/ranking.h"
#include "base/time.h"
#include "crdt/types/new_end.h"
#include "types/key_state.h"
#include "types/sorted_set.h"
#include "types/string.h"

namespace meridian::types {

using crdt::EndRule;
using crdt::Kind;

class HomeKey;
class HomeSlot;

struct Increment {
  std::int64_t by = 0;
  std::int64_t sum = 0;  // The string or field has this value afterwards.
  ByteView id{};         // An increment with an id counts once, however often it is sent.
};

enum class IncrementFailure : std::uint8_t { kNotAnInteger, kOverflow, kSumUnknown };
using Incremented = std::variant<std::int64_t, IncrementFailure>;

// Returns the element of a key's value, of its counter, or of an entry of a collection.
Bytes ElementOf(Kind kind, ByteView name);

// An entry is named by its kind and its name. The key's string has the kind kRegister and no name,
// and includes the counter. A TTL of 0 means that there is none.
class OpenKey {
 public:
  // Whether a reader sees anything of this kind.
  virtual bool Shows(Kind kind) = 0;
  // These two require a kind that is shown.
  virtual std::uint64_t TtlMsOf(Kind kind) = 0;
  virtual std::uint64_t WrittenMsOf(Kind kind) = 0;

  virtual std::optional<Item> Find(Kind kind, ByteView name) = 0;
  // The next three are for collections. This one returns the entries in the order of their names.
  virtual std::vector<Item> ReadAll(Kind kind) = 0;
  virtual std::uint64_t SizeOf(Kind kind) = 0;
  // Draws names with equal chances, and with repeats if `count` is negative. Returns nothing if it
  // is cheaper to read all.
  virtual std::optional<std::vector<Bytes>> Draw(Kind kind, std::int64_t count) = 0;
  // The result is valid until the key is used again.
  virtual Ranking RankingOf() = 0;

  // A field's value also replaces its counter.
  virtual void Put(Kind kind, ByteView name, ByteView value, std::uint64_t ttl_ms) = 0;
  // Writes the increment and not the sum, so that regions add up. Returns the sum.
  virtual Incremented Add(Kind kind, ByteView name, const Increment& increment) = 0;
  virtual void AddToScore(ByteView name, double by) = 0;
  // Requires distinct names, and returns how many were there. An emptied collection loses its TTL.
  virtual std::uint64_t Remove(Kind kind, std::span<const Bytes> names) = 0;
  // Deletes the value alone, the counter, or a whole collection.
  virtual void Clear(Kind kind) = 0;
  // Returns false if the kind is not shown, or if the rule keeps its TTL.
  virtual bool Expire(Kind kind, std::uint64_t ttl_ms, EndRule rule) = 0;
  // These two delete whatever the key holds, and the first puts a string in its place.
  virtual void Replace(ByteView value, std::uint64_t ttl_ms) = 0;
  virtual void Erase() = 0;

  // The next three let concurrent commands merge. A key that has one order writes a plain value.
  // Takes a string or field to this number by an increment, and keeps its TTL.
  virtual void AddUpTo(Kind kind, ByteView name, ByteView sum);
  // Requires a field that is shown.
  virtual void ExpireField(Kind kind, ByteView name, std::uint64_t ttl_ms);
  virtual void PutScore(ByteView name, ByteView score, ScoreRule replaces);

  virtual bool Exists();
  virtual bool Has(Shape shape);
  // A command on `own` answers WRONGTYPE then.
  virtual bool HasOnlyOther(Shape own);
  virtual KeyState State();
  // Returns null outside a home.
  virtual HomeKey* home() { return nullptr; }

  // Deletes about `rows` rows from the element `from` on, and before `to`. Returns the element at
  // which that goes on, or an empty one. Only the keys of a sequencer's copy have rows to delete.
  virtual Bytes EraseSlice(ByteView /*from*/, ByteView /*to*/, std::size_t /*rows*/) { return {}; }

 protected:
  ~OpenKey() = default;
};

// The combination of the first sets that a command names.
struct CombinedSets {
  std::size_t sets = 0;
  std::vector<Bytes> members{};
};

class Slot {
 public:
  // The key lives as long as the run.
  virtual OpenKey& Open(ByteView name) = 0;
  // The clock stands still during a run.
  virtual std::uint64_t now_ms() const = 0;
  // Each call returns other dice.
  virtual Random Dice() = 0;

  virtual bool IsSpoiled() const = 0;
  // Counts work toward the run's limit, in rows. Returns false, and spoils the run, beyond it.
  virtual bool Afford(std::size_t rows) = 0;
  // The same for the size of the values that one command has looked up so far.
  virtual bool MayReturn(std::size_t bytes) = 0;
  // Returns what the command's earlier runs have combined, for it to go on with. Those sets are not
  // kept, so a command can combine more of them than fit into memory.
  virtual CombinedSets& ResumeCombining() = 0;
  // Returns null outside a home.
  virtual HomeSlot* home() { return nullptr; }

 protected:
  ~Slot() = default;
};

inline constexpr ByteView kOtherSlot =
    "this key is of another slot than those that were named; name all keys, and give them one "
    "{tag}";

// Why a command has failed, although it would have been done in Redis.
struct SlotRefusal {
  enum class Cause : std::uint8_t { kInvalid, kForbidden, kUnavailable };

  Cause cause = Cause::kInvalid;
  std::string message;
};

// A hash slot at the sequencer of its partition, as the program of a transaction sees it. The
// program sees its own writes, and all of them are done or none.
class OrderedSlot : public Slot {
 public:
  virtual const CommandLimits& limits() const = 0;
  // Any other key is refused.
  virtual bool Contains(ByteView name) const = 0;
  // Returns a number that changes whenever anything of the key is written or expires.
  virtual std::uint64_t DigestOf(ByteView name) = 0;
  // Reads the row of the key's value. Returns false if the run has to wait for the disk.
  virtual bool LoadValue(ByteView name) = 0;
  // Returns what has spoiled the run since the last call. The program then has to abort.
  virtual std::optional<SlotRefusal> TakeRefusal() = 0;
  // Nothing is written, whatever was asked or will be.
  virtual void Abort() = 0;
  // The program has computed for so long. The node ends a batch of slow programs early.
  virtual void Spend(Duration time) = 0;

 protected:
  ~OrderedSlot() = default;
};

}  // namespace meridian::types
