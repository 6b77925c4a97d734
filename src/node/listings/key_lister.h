// Lists the keys of a namespace, page by page, in the order of their tokens.
//
//     some partitions, a page each  ──> keys with something live, and what: ──> KeyPage
//                                       cart: set; visits: counter; x: register, map
//
// Each range is read from R primaries, so what was deleted is not listed and what was acknowledged
// is. Any node of the region can run it. Once something live of a kind was met, the rest of that
// kind is stepped over, so that a large set costs one page.
//
// The first read asks one partition for as many rows as keys are wanted. Both numbers double while
// that is too little, so a listing reads in proportion to what it returns. Replicas skip the rows
// of other namespaces (local/replica/key_index.h).

#pragma once

#include <map>
#include <optional>
#include <vector>

#include "api/answer.h"
#include "api/command.h"
#include "api/pages.h"
#include "local/coordinator/coordinator.h"
#include "node/requests/ended_request.h"
#include "node/requests/tickets.h"
#include "topology/ring.h"
#include "types/key_view.h"

namespace meridian::node {

class KeyLister {
 public:
  // All outlive this.
  KeyLister(const topology::Ring& ring, local::Coordinator& coordinator, const Signer& signer,
            Tickets& tickets)
      : ring_(ring), coordinator_(coordinator), signer_(signer), tickets_(tickets) {}

  // Whether a list can go on there: `next` of a page, or nothing.
  static bool IsPlace(const Bytes& after) { return after.empty() || after.size() >= 10; }
  void Start(Moment now, std::uint64_t id, api::ListKeys command, Instant deadline);
  // False when the range was not read for a list of keys.
  bool OnRange(Moment now, local::RangeOutcome& outcome);

  std::vector<EndedRequest> TakeEnded() { return std::exchange(ended_, {}); }

 private:
  // A partition whose page is awaited, or has come.
  struct Part {
    std::uint64_t ticket = 0;
    std::optional<local::RangeOutcome> page;
  };
  struct Listing {
    api::ListKeys command;
    NamespaceId space;
    Instant deadline;
    Instant stops;             // it ends then with what it has, rather than fail at the deadline
    crdt::PartitionKey first;  // of `parts`
    Bytes from;                // where the first goes on; empty: at its begin
    std::vector<Part> parts;
    std::uint32_t parts_at_once = 1;
    std::uint32_t rows_at_once = 0;  // of each part
    std::size_t dead_rows = 0;       // These were read and show nothing.
    std::size_t awaited = 0;
    bool has_passed_partition = false;
    BatchId after;
    api::KeyPage page;
    std::optional<api::ListedKey> open;  // the key whose rows are being read
    Bytes open_start;                    // of its rows
    types::KeyView view;                 // likewise
  };
  using ListingMap = std::map<std::uint64_t, Listing>;

  void ReadOn(Moment now, std::uint64_t id, Listing& listing);
  void TakeParts(Moment now, ListingMap::iterator at);
  // Answers with what it has, and with the place from which to go on.
  void EndEarly(ListingMap::iterator at);
  // False when the page is full.
  bool AddRows(Moment now, Listing& listing, local::RangeOutcome& page);
  bool AddRow(std::uint64_t now_ms, Listing& listing, const local::StoredRow& row);
  static bool EndsBefore(const Listing& listing, ByteView storage_key);
  static void Close(Listing& listing);
  void End(ListingMap::iterator at, api::ClientAnswer answer);

  const topology::Ring& ring_;
  local::Coordinator& coordinator_;
  const Signer& signer_;
  Tickets& tickets_;
  ListingMap listings_;
  std::map<std::uint64_t, std::uint64_t> reads_;  // ticket -> listing
  std::vector<EndedRequest> ended_;
};

}  // namespace meridian::node
