// A read or a write as the ring sees it: checked, and its place looked up once for all.
//
//     Put{{"cart", "a/b"}, "x", context}  ->  row a/b of namespace 2, partition 1/40, its
//                                             preference list, what the client had read

#pragma once

#include <optional>

#include "api/answer.h"
#include "api/command.h"
#include "api/request_rules.h"
#include "base/disk_room.h"
#include "base/ports.h"
#include "crdt/context_token.h"
#include "crdt/row_key.h"
#include "local/membership/shortage.h"
#include "local/ordered/ordered_batch.h"
#include "topology/ring.h"

namespace meridian::node {

struct KeyRequest {
  api::KeyCommand command;  // without its key and element, which `row` has now
  crdt::RowKey row;
  crdt::PartitionKey partition;
  const topology::PreferenceList* list = nullptr;  // of the view that the ring had then
  std::optional<crdt::ContextToken> read;          // what the client had read, if it says so
  // A nearest read that is forwarded may run on a copy that holds these.
  std::optional<crdt::SeenVector> needs{};
  // A get that goes on to read increments has found this row, which other regions may have told.
  std::optional<crdt::Row> found{};
  Token token{};                // This is that of `row`.
  std::uint64_t judged_in = 0;  // Nothing is objected to it in this view.
  local::Shortage shortage{};   // It is known once this node runs the request.

  local::OrderPlace place() const { return {row.placement, row.space, token}; }
  const api::RequestOptions& options() const { return api::OnKeyOf(command).options; }
};

// Fills in a request that has only its command, or returns why that cannot be served. The
// requests of a batch share `accepted`.
std::optional<api::ClientAnswer> Resolve(const topology::Ring& ring, const Signer& signer,
                                         KeyRequest& request,
                                         api::AcceptedStep* accepted = nullptr);

// Returns the command as it was before it was resolved.
api::KeyCommand CommandOf(KeyRequest&& request);

// Of a key whose namespace is held here.
crdt::PartitionKey PlaceOf(const topology::Ring& ring, const api::OnKey& on);

// Whether the command goes to its partition's sequencer.
bool IsOrdered(const api::KeyCommand& command);

// The least room on a disk with which a command is served. Deletes make room in the end, and so go
// on while there is some for them.
DiskRoom LeastRoomFor(const api::KeyCommand& command);
// Returns the disk that limits the request: this node's own, or that of a replica which it needs.
local::Shortage ShortageFor(const KeyRequest& request, local::Shortage own,
                            const local::Liveness& liveness);
// Returns the refusal of a command for which that disk has too little room.
std::optional<api::ClientAnswer> RoomObjection(const topology::Ring& ring, local::Shortage shortage,
                                               const api::KeyCommand& command);

}  // namespace meridian::node
