// Reads of a range of rows that this node runs: asks R primaries for a page, and merges.
//
//     from "apple", 3 rows      1 ─ apple bread milk │ ...         here "milk" is the last row that
//                               2 ─ apple milk  tea  │ ...         both have told of, so the page
//     outcome                   apple bread milk, next             ends there
//
// Rows are joined as those of a get. Those that were deleted are among them; what they are worth is
// for the caller to say. Hints count for nothing, so R primaries are needed. This node need not be
// one of them.
//
// Once this node has seen all that R primaries had, its copy is as good as their join. A reader
// then takes the sum of a counter from it, or its live cells, or steps over the members that it
// does not show.

#pragma once

#include <map>
#include <optional>
#include <vector>

#include "base/timer_queue.h"
#include "base/turn.h"
#include "local/coordinator/operations.h"
#include "local/coordinator/range_page.h"
#include "local/membership/liveness.h"
#include "local/messages/replica_messages.h"
#include "local/replica/replica.h"
#include "topology/ring.h"

namespace meridian::local {

struct RangeOrder {
  Ticket ticket;
  crdt::PartitionKey partition;
  Bytes from;  // keys of the `data` column, within the partition
  Bytes to;    // exclusive
  bool backward = false;
  std::uint32_t rows_max = 1000;  // at least 1
  std::size_t r = 1;
  Duration timeout{};
  bool with_seen = false;
  Bytes life{};  // the storage key of the row that says when these end; empty: it is not wanted
  // With any wish, the next page begins behind a set or map that all replicas know to be empty.
  SummaryWish wish{};

  Bytes counter{};  // The page begins in this counter's cells, whose sum will do (counter_sums.h).
  bool wants_live_cells = false;  // Not that counter's sum is wanted, but its live cells.
  bool skips_hidden = false;  // The range is within a set or map, of which only entries are wanted.
  std::optional<crdt::SeenVector> acknowledged{};  // This is from the outcome of the last page.
};

struct RangeOutcome {
  Outcome end;                  // how it went; without a row
  std::vector<StoredRow> rows;  // with their whole keys, in the order asked for
  // Where the next page begins: its `from`, or its `to` when it goes backward. Empty after the
  // last.
  Bytes next;
  crdt::SeenVector seen;  // what R primaries have seen of the partition, if that was asked for
  crdt::Row life{};
  // If the page ends within a set or map that all replicas have told of, under one header, this
  // spans their extents. It has a count if they agree on that.
  RangeSummary summary{};

  // This has every write that was acknowledged before the first page was read.
  std::optional<crdt::SeenVector> acknowledged{};
  std::optional<types::CounterTally> sum{};  // It is of the whole counter, with its `rows`.
  bool has_skipped = false;  // Nothing is visible from the entry of the last row up to `next`.
  crdt::Stamp latest{};      // No deleted cell that was left out is younger.
};

class RangeCoordinator {
 public:
  // All outlive this.
  RangeCoordinator(const topology::Ring& ring, Turn& turn, Replica& replica,
                   const Liveness& liveness)
      : ring_(ring), turn_(turn), replica_(replica), liveness_(liveness) {}

  // Both kinds of reads are refused by the same message, so gets have the even ids.
  void Start() { last_id_ = FirstIdOf(replica_.actor()) + 1; }
  // Returns this node's page, if it has a copy. This stores nothing, so it can be rehearsed.
  std::optional<RangePage> ReadOwn(const RangeOrder& order) const;
  void Read(Moment now, RangeOrder order, std::optional<RangePage> own);
  void Read(Moment now, const RangeOrder& order) { Read(now, order, ReadOwn(order)); }
  void OnRangeRead(NodeId from, RangeRead read);
  void OnReadRefused(Moment now, NodeId from, const ReadRefused& refused);
  void FollowView(Moment now);
  void Tick(Moment now);
  Instant NextDeadline() const { return timers_.Next(); }

  std::vector<RangeOutcome> TakeOutcomes() { return std::exchange(outcomes_, {}); }
  std::size_t in_flight() const { return reads_.size(); }

 private:
  struct Answer {
    NodeId from;
    RangeRead read;
  };
  struct Pending {
    RangeOrder order;
    Instant deadline;
    std::vector<NodeId> asked;
    std::vector<Answer> answers;
    BatchId after;
    std::optional<RangePage::Alone> alone{};
  };
  using ReadMap = std::map<std::uint64_t, Pending>;

  // Primaries that were not asked yet, so that `count` answers more may come.
  void Ask(Moment now, std::uint64_t id, Pending& read, std::size_t count);
  void Step(Moment now, std::uint64_t id, Pending& read);
  // How many replicas have answered, or are up and still may.
  std::size_t PossibleAnswers(const Pending& read) const;
  void Settle(ReadMap::iterator at);
  void End(ReadMap::iterator at, OutcomeStatus status);
  static void MergeSummaries(const Pending& read, RangeOutcome& outcome);
  bool HasSeen(crdt::PartitionKey partition,
               const std::optional<crdt::SeenVector>& acknowledged) const;
  std::optional<RangePage> ReadLiveCells(const RangeOrder& order) const;
  void UseOwnCopy(const RangeOrder& order, RangeOutcome& outcome);
  void SkipHidden(bool backward, RangeOutcome& outcome);
  static void Merge(Pending& read, RangeOutcome& outcome);
  NodeId self() const { return {ring_.self().number}; }

  const topology::Ring& ring_;
  Turn& turn_;
  Replica& replica_;
  const Liveness& liveness_;
  std::uint64_t last_id_ = 0;
  ReadMap reads_;
  std::map<NodeId, Instant> asked_last_until_;  // These have left a read unanswered.
  TimerQueue timers_;
  std::vector<RangeOutcome> outcomes_;
};

}  // namespace meridian::local
