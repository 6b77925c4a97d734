// Requests about more than one row of a key: lists, counters, and what removes a whole set, map or
// counter. They read a range page by page, and some write.
//
//     List        ──> pages ──> an ElementPage, when it is full or there is no more
//     GetCounter  ──> pages of cells ──> their sum
//     Get         ──> the same, for a value that has increments beside it
//     Increment   ──> a look at the value beside it ──> a write of one cell ──> as GetCounter
//     Clear       ──> a page ──> a write for each row that had something then ──> Cleared
//     Expire      ──> pages, until they end or the replicas have summaries ──> a header's write
//
// In a Redis database, a counter includes the number that its key or field was set to. That row
// comes first in the same range.
//
// Requests that need the sum of one counter at the same time share one read, which begins after all
// of their writes. Where a counter has many cells, or a listing meets many deleted rows, the pages
// end as soon as this node's copy can stand in for the rest
// (local/coordinator/range_coordinator.h).
//
// Deleting names dots. `next` of the first page carries what a quorum had seen when it began, so
// later pages, and a page that is tried again, remove nothing that was added since. A cell has no
// memory of what it was then: where a counter of a map is incremented between the first page and
// its own, it stays with all that it has.

#pragma once

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "api/answer.h"
#include "base/ports.h"
#include "local/coordinator/coordinator.h"
#include "node/requests/element_lister.h"
#include "node/requests/ended_request.h"
#include "node/requests/key_request.h"
#include "node/requests/tickets.h"
#include "types/counter.h"
#include "types/tally.h"
#include "types/writes.h"

namespace meridian::node {

class PagedRequests {
 public:
  // All outlive this.
  PagedRequests(const topology::Ring& ring, local::Coordinator& coordinator, const Signer& signer,
                Tickets& tickets, const local::SummaryOptions& summaries = {})
      : ring_(ring),
        coordinator_(coordinator),
        signer_(signer),
        tickets_(tickets),
        first_cells_(static_cast<std::uint32_t>(summaries.small_rows + 1)),
        rows_after_skip_(static_cast<std::uint32_t>(summaries.bucket_rows + 1)) {}

  // Of a Get, List, GetCounter, Clear, Increment, or the Expire of a set, map or counter.
  void Start(Moment now, std::uint64_t id, KeyRequest request, Instant deadline);
  // Runs a request on behalf of one that is done. Whatever comes of it, it ends as `done` did.
  void StartAfter(Moment now, EndedRequest done, KeyRequest request, Instant deadline);
  // Begins the reads of the counters whose sums were asked for since the last call.
  void ReadSums(Moment now);
  void OnRange(Moment now, local::RangeOutcome outcome);
  // Takes the outcome of a write, or of a look. Returns false if it was none of these requests'.
  bool OnWritten(Moment now, const local::Outcome& outcome);

  std::vector<EndedRequest> TakeEnded() { return std::exchange(ended_, {}); }

 private:
  static constexpr std::uint32_t kRowsAtOnce = 1000;  // read at once, at most

  // What an increment waits for before its cell is written.
  enum class Prelude : std::uint8_t { kNone, kValue, kTimer };

  struct Request {
    KeyRequest what;
    Instant deadline;
    Instant stops;  // a page ends then with what it has, rather than fail at the deadline
    std::size_t replicas = 1;
    Bytes start;  // of all storage keys of the key
    Bytes from;   // what is left to be read
    Bytes to;
    bool backward = false;
    std::uint32_t rows_max = kRowsAtOnce;
    Bytes counter;  // These three are as in local::RangeOrder.
    bool skips_hidden = false;
    std::optional<crdt::SeenVector> acknowledged;
    BatchId after;
    crdt::Dot dot;  // of its last write

    crdt::Kind kind = crdt::Kind::kRegister;
    types::KeyView view;                      // all pages are read as of one moment
    std::optional<crdt::Row> life;            // and by the life that came with the first
    crdt::Stamp written;                      // the latest so far
    std::optional<api::ClientAnswer> answer;  // to be given once the life is written

    std::optional<ElementLister> lister;
    bool is_one = false;         // It lists one field, whose context is wanted even if deleted.
    bool counts = false;         // sums cells up
    bool has_increased = false;  // and that is done, whatever becomes of the sum
    types::CounterValue sum;
    bool is_whole = false;          // The value beside the counter is part of the request.
    crdt::Row value;                // This is its row.
    bool has_ended_fields = false;  // A field's timer has passed, so no kept sum will do.
    std::optional<types::HeaderEdit> after_value;  // An Expire writes this after the value's timer.
    std::vector<std::uint64_t> sharers;            // These requests are answered from its read.

    std::optional<types::Tally> tally;  // An Expire adds its pages up in this.
    bool clears = false;
    bool has_deleted = false;
    bool sees = false;  // the next page is to say what was seen
    crdt::SeenVector seen;
    std::uint64_t began_ms = 0;  // the first page of the deletion
    api::Cleared cleared;
    std::optional<Bytes> last_cleared;  // its name: a field may be many rows
    std::size_t writing = 0;
    std::optional<api::ClientAnswer> refusal;
    Prelude prelude = Prelude::kNone;
    std::optional<api::ClientAnswer> earlier_answer;  // This is given in place of its own.
  };
  using RequestMap = std::map<std::uint64_t, Request>;

  static api::ClientAnswer AnswerWith(Bytes value) { return {.values = {std::move(value)}}; }
  void Limit(Request& request, const types::ElementRange& range) const;
  void Prepare(Request& request, const api::List& list);
  std::optional<api::ClientAnswer> Prepare(Request& request, const api::Clear& clear);
  void PrepareSum(Request& request) const;
  // Returns the rows of the key's own counter, and before them its value if that belongs to it.
  static types::ElementRange RowsOfCounter(const Request& request);
  // Returns the element of the value that the request's counter is added to.
  static ByteView ValueElementOf(const Request& request);
  static bool ShowsNumber(const crdt::Row& value, std::uint64_t now_ms);
  api::ClientAnswer AnswerToSum(const Request& request, std::optional<crdt::Amount> sum) const;
  void Increase(Moment now, RequestMap::iterator at, const api::Increment& increment);
  void OnPrelude(Moment now, RequestMap::iterator at, const local::Outcome& outcome);
  void OnValueBeside(Moment now, RequestMap::iterator at, const crdt::Row& row);
  // `number` has the era and the deadline of the key's value, if that is known to be a number.
  void WriteIncrement(Moment now, RequestMap::iterator at, crdt::Lineage number = {});
  void ReadOn(Moment now, std::uint64_t id, Request& request);
  void OnIncreased(Moment now, RequestMap::iterator at, const local::Outcome& outcome);
  // Lets the page's sum stand for the rest of its cells. Returns false if it cannot.
  bool TakeSum(Request& request, local::RangeOutcome& page) const;
  // Returns the field's counter of which the page's last row is a cell, or nothing.
  static Bytes CounterAtEndOf(const Request& request, const local::RangeOutcome& page);
  bool EndsInManyCells(const local::RangeOutcome& page, const Bytes& counter) const;
  // `hidden` says how many rows of the listing's page have shown nothing.
  void PlanNextPage(Request& request, const local::RangeOutcome& page, std::size_t hidden) const;
  void AddToList(Moment now, RequestMap::iterator at, const local::RangeOutcome& page);
  void AddToSum(Moment now, RequestMap::iterator at, const local::RangeOutcome& page);
  void AwaitSum(RequestMap::iterator at);
  void EndSum(RequestMap::iterator at);
  void FailSum(Moment now, RequestMap::iterator at, const local::Outcome& failure);
  void ClearPage(Moment now, RequestMap::iterator at, const local::RangeOutcome& page);
  void PlanNextDeletion(Request& request, const local::RangeOutcome& page) const;
  // Nothing when the deletion has seen nothing of the row.
  std::optional<local::PutOrder> DeleteOf(Moment now, Request& request, const crdt::Element& name,
                                          const local::StoredRow& row) const;
  void ExpireIfThere(Moment now, RequestMap::iterator at, const local::RangeOutcome& page);
  void WriteHeader(Moment now, RequestMap::iterator at, types::HeaderEdit edit, bool yields,
                   api::ClientAnswer answer);
  types::WriteRules RulesOf(const Request& request) const { return {request.view, request.kind}; }
  static bool HasClearedEnough(const Request& request);
  static bool IsOne(const Request& request);
  static const api::Clear& ClearOf(const Request& request);
  void GoOnClearing(Moment now, RequestMap::iterator at);
  // False, and the request has ended, when the ring has changed and this node may not write any
  // more.
  bool MayWrite(RequestMap::iterator at);
  local::PutOrder WriteOf(Moment now, const Request& request, Bytes element) const;
  void End(RequestMap::iterator at, api::ClientAnswer answer);

  const topology::Ring& ring_;
  local::Coordinator& coordinator_;
  const Signer& signer_;
  Tickets& tickets_;
  std::uint32_t first_cells_;  // The first page of a counter has so many rows.
  std::uint32_t rows_after_skip_;
  RequestMap requests_;
  std::map<std::uint64_t, std::uint64_t> steps_;  // ticket of the coordinator -> request
  // Requests that wait for ReadSums, by their counter's first storage key and their read quorum.
  std::map<std::pair<Bytes, std::size_t>, std::vector<std::uint64_t>> awaiting_sum_;
  std::vector<EndedRequest> ended_;
};

}  // namespace meridian::node
