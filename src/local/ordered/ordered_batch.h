// What is read, judged and written as one step that is in order with all others of its slot, and
// how that ended.
//
//     BatchOrder{ticket, place, [](Moment, LocalRows& rows, bool) {
//       const crdt::Row before = rows.Find(milk);
//       return RangeDecision{{milk}, {IsAbsent(before), {{0, "2 litres"}}}, {before}};
//     }}
//
// All keys are of one slot. `decide` reads what a quorum of the primaries holds of them, and may be
// asked more than once: when another batch came first, it is asked again about what that has left.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "api/answer.h"
#include "base/bytes.h"
#include "base/read_gate.h"
#include "base/time.h"
#include "crdt/context_token.h"
#include "crdt/row.h"
#include "crdt/row_key.h"
#include "local/coordinator/operations.h"
#include "local/messages/sequencer_messages.h"

namespace meridian::types {
struct HomeEffects;
}

namespace meridian::local {

// Replaces all that was read of the key.
struct BatchWrite {
  std::size_t key = 0;           // its place in the order
  std::optional<Bytes> value;    // none: delete
  std::uint64_t expires_ms = 0;  // of the value, milliseconds since 1970; 0: never
  std::optional<crdt::Stamp> stamp = std::nullopt;  // none: that of the moment when it is minted
  crdt::Lineage lineage{};
  bool is_header = false;        // Beside a value, a header replaces only other headers.
  bool replaces_values = false;  // This header replaces the values beside it too.
};

struct BatchDecision {
  bool is_met = true;                // false: the condition does not hold
  std::vector<BatchWrite> writes{};  // each key once at most; all of them are done, or none
  api::ClientAnswer result{};        // comes back with the outcome, if this decision counts
  bool only_reads = false;           // It has not tried to write, or has given its writes up.
  std::shared_ptr<const types::HomeEffects> effects{};  // These come back with the outcome too.
};

// An order learns only as it runs which rows it reads and writes.
struct RangeDecision {
  std::vector<crdt::RowKey> keys;  // that the writes name by their place
  BatchDecision decision;
  std::vector<crdt::Row> before{};  // The rows of `keys` as they were read.
  Duration spent{};                 // What its program has spent computing.
  bool waits = false;               // A key is being counted, so it is to be asked again later.
};

class LocalRows;

// How an order has come to its sequencer, and what its client is promised.
struct OrderTerms {
  std::optional<ReplicaReport> report{};  // It is of another replica, under `view`.
  std::uint64_t view = 0;
  std::optional<Attempt> attempt{};
  bool waits_for_copies = false;  // It is answered only once a majority has applied its rows.
};

// The key by which an order finds its sequencer and its slot.
struct OrderPlace {
  static OrderPlace Of(const crdt::RowKey& key) { return {key.placement, key.space, key.token()}; }

  PlacementId placement;
  NamespaceId space;
  Token token;
};

struct BatchOrder {
  using Decide = std::function<RangeDecision(Moment, LocalRows&, bool has_waited)>;

  Ticket ticket;
  OrderPlace place;
  Decide decide{};
  // A conditional write judges so many rows, which its decision names first, and its outcome tells
  // of them. The writes of all other rows have their stamps and lineages already.
  std::size_t judged_rows = 0;
  Duration timeout{};
  Instant begin_by = kNever;  // then nothing may be proposed any more
  bool may_write = true;
  OrderTerms terms{};
  bool spans_partition = false;  // It may read any slot of its partition, as those of a home do.
};

enum class BatchStatus : std::uint8_t {
  kDone,        // the condition held, and all is written
  kNotMet,      // the condition did not hold; nothing was written
  kTimedOut,    // too few primaries answered
  kNotReady,    // this node cannot propose; another one may
  kTooFewUp,    // fewer primaries are up than are needed; nothing was written
  kOverloaded,  // too many are under way here; nothing was written
  kAnswerLost,  // an earlier try has run it, and its answer was not kept
};

struct BatchOutcome {
  Ticket ticket;
  BatchStatus status = BatchStatus::kDone;
  bool maybe = false;  // of a failure: it may be written all the same
  std::vector<crdt::RowKey> keys;
  std::vector<crdt::Row> before;          // what was judged: a row a key
  std::vector<crdt::ContextToken> after;  // a key; of those that were not written what was read
  std::size_t reached = 0;                // of kTooFewUp
  std::size_t needed = 0;
  api::ClientAnswer result;
  std::vector<crdt::Dot> dots;  // of what was written
  bool only_reads = false;      // These two are taken from its decision.
  std::shared_ptr<const types::HomeEffects> effects{};
};

struct OrderingOptions {
  Duration orphaned_after = std::chrono::seconds(2);  // a vote whose proposer says nothing
  Duration clock_drift_max = std::chrono::seconds(5);
};

struct BatchCounters {
  std::uint64_t batches = 0;
  std::uint64_t not_met = 0;
  std::uint64_t outbid = 0;    // rounds that another proposer ended
  std::uint64_t finished = 0;  // proposals of others that were written here
  std::uint64_t timeouts = 0;
};

// An order that is under way. Its outcome is made here, and read here once the order has ended.
struct PendingOrder {
  PendingOrder(BatchOrder&& given, Instant due) : order(std::move(given)), deadline(due) {}

  // Returns an outcome without a result, in the place of that of an earlier run.
  BatchOutcome& BeginOutcome(BatchStatus status) {
    if (std::exchange(has_outcome, true)) outcome = {};
    outcome.ticket = order.ticket;
    outcome.status = status;
    return outcome;
  }

  BatchOrder order;
  Instant deadline;
  BatchOutcome outcome;
  bool has_outcome = false;
  // Its last run was put to a vote. If the dots of that turn out to be written, the outcome counts.
  bool is_proposed = false;
  bool has_waited = false;
  ReadGate gate{};
  Instant awaited_until{};  // A large batch may end after the deadline, but is not run after it.
};

}  // namespace meridian::local
