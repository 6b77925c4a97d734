// Requests about one row, at a quorum: a get, a put, a delete, or a new TTL for a value.
//
//     a get of a member or field   reads the row, and then the life of its set or map
//     a write in a session         first reads what the session has seen in other regions
//
// In a Redis database, a value or field may have increments beside it. Its replicas say so, and the
// request is then handed on: a get to be read with them, and a write to replace them in one ordered
// step.
//
// The coordinator's ticket is the request's id. Other requests need no state here.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "local/coordinator/coordinator.h"
#include "node/requests/key_request.h"
#include "node/requests/tickets.h"

namespace meridian::node {

class RowRequests {
 public:
  struct Terms {
    Instant begin_by;
    Instant deadline;
    std::vector<RegionId> lacks;  // These regions may have what the session has seen.
  };

  struct HandedOn {
    std::uint64_t id;
    // This is a get for PagedRequests, a conditional write that has to be routed anew, or a
    // refusal.
    std::variant<KeyRequest, api::KeyCommand, api::ClientAnswer> next;
  };

  // All of these must outlive this object.
  RowRequests(const topology::Ring& ring, local::Coordinator& coordinator, Tickets& tickets)
      : ring_(ring), coordinator_(coordinator), tickets_(tickets) {}

  static bool Suits(const api::KeyCommand& command);
  void Start(Moment now, std::uint64_t id, KeyRequest request, Terms terms);

  // Takes an outcome whose ticket is a request's id. Returns true if the outcome is now final.
  bool Complete(Moment now, local::Outcome& outcome);

  bool IsReadBeforeWrite(const local::Outcome& read) const {
    return writes_.contains(read.ticket.value);
  }
  // Returns the id of the request if it cannot be written.
  std::optional<std::uint64_t> WriteAfterRead(Moment now, local::Outcome read);
  std::vector<HandedOn> TakeHandedOn() { return std::exchange(handed_on_, {}); }

 private:
  struct ElementRead {
    local::GetOrder order;
    Instant deadline;
    std::optional<local::Outcome> row{};
  };
  struct PendingWrite {
    std::uint64_t id;
    KeyRequest request;
    Terms terms;
  };

  // Whether the request is about a value or field that includes its increments.
  bool IsOfWhole(const KeyRequest& request) const;
  void Read(Moment now, std::uint64_t id, KeyRequest request, Terms terms);
  // Returns false if no life has to be read, or none can be.
  bool ReadLife(Moment now, ElementRead& read, local::Outcome& outcome);
  void HandOnGet(local::Outcome outcome, api::RequestOptions options);
  void LookForIncrements(Moment now, PendingWrite write);
  void WriteAfterLook(Moment now, PendingWrite write, local::Outcome look);
  void HandOnWrite(Moment now, PendingWrite write);
  void ReadBeforeWrite(Moment now, PendingWrite write);
  // `observed` is what other regions have of the row.
  void Write(Moment now, PendingWrite write, std::optional<crdt::Row> observed);

  const topology::Ring& ring_;
  local::Coordinator& coordinator_;
  Tickets& tickets_;
  std::map<std::uint64_t, ElementRead> element_reads_;  // These are keyed by request id.
  std::map<std::uint64_t, PendingWrite> writes_;  // These are keyed by the ticket of their read.
  std::map<std::uint64_t, api::RequestOptions> whole_reads_;  // These are keyed by request id.
  std::vector<HandedOn> handed_on_;
};

}  // namespace meridian::node
