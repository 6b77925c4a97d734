// What a coordinator is ordered to do, and how it ended. Validated: limits and tokens are checked
// by the client API before an order is made.

#pragma once

#include <cstdint>
#include <optional>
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
  // A write into a cell of a counter. With `is_own` the key is the counter's, and the cell that of
  // the actor which mints the write.
  std::optional<crdt::CellWrite> cell = std::nullopt;
  bool is_own = false;
  bool is_exact =
      false;  // a delete that must cover no more than it names, whatever is being folded
  // Instead of a value: that of the register stays, with another end. Or it is replaced, and its
  // end stays.
  std::optional<crdt::NewEnd> new_end = std::nullopt;
  bool keeps_end = false;
  bool yields = false;  // it is left out if more than `observed` has been written here since
  // Instead of a value: this is merged into the fold that the key names.
  std::optional<crdt::Fold> fold = std::nullopt;
  // Instead of a value: this is done to the header that the key names.
  std::optional<types::HeaderEdit> header = std::nullopt;
  crdt::Lineage lineage{};  // The coordinator fills these two in.
  bool is_header = false;

  // Whether what is written follows from what is held, so that a quorum has to be asked for that.
  bool FollowsFromHeld() const { return new_end || keeps_end; }
  // Whether it names all that it replaces, or replaces nothing.
  bool KnowsWhatItReplaces() const { return value || cell || fold || header || !only.empty(); }
};

struct GetOrder {
  Ticket ticket;
  crdt::RowKey key;
  std::size_t r = 1;
  Duration timeout{};
  bool everywhere = false;          // and a quorum in every other region of the placement
  bool sloppy = true;               // hints of fallbacks count
  std::vector<RegionId> also_in{};  // and a quorum in each of these other regions
  bool in_majority = false;         // and in a majority of the placement's regions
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
};

}  // namespace meridian::local
