// What a coordinator is ordered to do, and how it ended. Validated: limits and tokens are checked
// by the client API before an order is made.

#pragma once

#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "crdt/context_token.h"
#include "crdt/row.h"
#include "crdt/row_key.h"
#include "crdt/types/cell.h"
#include "crdt/types/fold.h"
#include "crdt/types/new_end.h"
#include "types/writes.h"

namespace meridian::local {

// Chosen by whoever gives the order; names it in the outcome. Never reused.
using Ticket = Id<struct TicketTag, std::uint64_t>;

// What was read of a row for the sake of a delete, before it was done.
struct Observation {
  crdt::Row row;
  bool with_origin = false;  // also in the region that made the write which the delete names
};

// A write into a cell of a counter (cell_choice.h).
struct CellEdit {
  enum class Target : std::uint8_t {
    kNamed,
    kOwn,    // The key is the counter's, and the cell is that of the actor which mints the write.
    kExact,  // A delete covers no more than it names, whatever is being folded.
  };

  crdt::CellWrite write{};
  Target target = Target::kNamed;
  std::optional<crdt::Fold> in_fold{};  // A delete that goes into the fold says at least this.
};

// The value is replaced, and its end stays.
struct KeptEnd {};

// How a write follows from the row that is held. A NewEnd keeps the register's value, a Fold is
// merged into the fold that the key names, and a HeaderEdit changes the header that it names.
using RowEdit =
    std::variant<std::monostate, CellEdit, KeptEnd, crdt::NewEnd, crdt::Fold, types::HeaderEdit>;

struct PutOrder {
  Ticket ticket;
  crdt::RowKey key;
  std::optional<Bytes> value;  // none: delete
  // What the client had read. None: a put adds a sibling, a delete covers what a quorum holds.
  std::optional<crdt::ContextToken> read;
  std::size_t w = 1;
  Duration timeout{};
  bool sloppy = true;         // fallbacks may stand in for primaries
  bool everywhere = false;    // and a quorum in every other region of the placement
  Instant begin_by = kNever;  // then whoever asked has turned elsewhere, and it must not be minted
  std::optional<Observation> observed = std::nullopt;
  std::uint64_t expires_ms = 0;   // of the value; 0: never
  std::vector<crdt::Dot> only{};  // a delete of these versions and no others
  RowEdit edit{};
  bool yields = false;      // it is left out if more than `observed` has been written here since
  crdt::Lineage lineage{};  // The coordinator fills these two in.
  bool is_header = false;

  // Returns null if the edit is of another kind.
  template <class Edit>
  const Edit* As() const {
    return std::get_if<Edit>(&edit);
  }
  // Whether what is written follows from what is held, so that a quorum has to be asked for that.
  bool FollowsFromHeld() const { return As<crdt::NewEnd>() != nullptr || As<KeptEnd>() != nullptr; }
  // Whether it names all that it replaces, or replaces nothing.
  bool KnowsWhatItReplaces() const {
    return value || !only.empty() || (As<std::monostate>() == nullptr && !FollowsFromHeld());
  }
};

// When a get also finds out whether there are increments beside the value (increments_beside.h).
// For a delete, a TTL that this node holds for later increments counts as one.
enum class IncrementsWanted : std::uint8_t { kNever, kBesideNumber, kAlways, kForDelete };

struct GetOrder {
  Ticket ticket;
  crdt::RowKey key;
  std::size_t r = 1;
  Duration timeout{};
  bool everywhere = false;          // and a quorum in every other region of the placement
  bool sloppy = true;               // hints of fallbacks count
  std::vector<RegionId> also_in{};  // and a quorum in each of these other regions
  bool in_majority = false;         // and in a majority of the placement's regions
  IncrementsWanted increments = IncrementsWanted::kNever;
};

enum class OutcomeStatus : std::uint8_t {
  kDone,
  kTimedOut,         // W or R was not reached; a write may surface later
  kTooManySiblings,  // or too large ones; nothing was written
  kNotReady,         // this node is starting; nothing was written
  kOverloaded,       // too many operations in flight here; nothing was written
  kTooFewUp,         // W or R cannot be had; nothing was written. `reached`: how many are up
  kHintsFull,        // those who would stand in refuse; a write may surface later
  kNotEverywhere,    // this region holds the write; the others have not confirmed it in time
  kNothingObserved,  // what has to read a quorum first could not; nothing was written
  kOwnWriteMissing,  // a delete names a write that could not be found; nothing was written
  kIdTooOld,         // the generation of an increment is closed; nothing was written
  kFoldUnknown,      // this node cannot know whether it is; nothing was written
  kVoteOpen,         // a read has waited in vain for an ordered write to be decided
};

struct Outcome {
  Ticket ticket;
  OutcomeStatus status = OutcomeStatus::kDone;
  crdt::RowKey key;
  crdt::Row row;                  // of a get: all that R replicas know; of a new end: as it is now
  crdt::ContextToken token;       // for the client's next write of the key
  crdt::Dot dot;                  // of a put; none when there was nothing to be written
  std::size_t reached = 0;        // replicas that answered
  std::size_t needed = 0;         // W or R
  std::size_t asked = 0;          // of kTooFewUp: how many could have served
  bool sloppy = true;             // as the order said
  std::vector<RegionId> missing;  // regions that a get waited for in vain
  BatchId after;                  // the answer shows a row that waits for this batch; 0: nothing
  bool may_have_increments = false;  // Only a get that wanted to know sets this.
};

}  // namespace meridian::local
