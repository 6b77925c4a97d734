// What a client is told of how its put or get went.
//
//     kDone, one live version        200, its value, a context
//     kDone, several                 300, each value once
//     kTimedOut of a put             504, "1 of 2 replicas answered in time", maybe
//
// `maybe` says that the write may have been done all the same; it is set here only where the
// outcome itself leaves it open.

#pragma once

#include "api/answer.h"
#include "api/command.h"
#include "base/ports.h"
#include "local/coordinator/operations.h"
#include "topology/topology.h"
#include "types/register.h"

namespace meridian::node {

// What a command wants to see of the row.
enum class Shown : std::uint8_t {
  kNothing,    // it writes
  kValues,     // the live values, byte-equal ones once
  kConflicts,  // all concurrent versions, as JSON
  kNewEnd,     // it gives the value another end, and shows it if it did
};
constexpr bool Writes(Shown shown) {
  return shown == Shown::kNothing || shown == Shown::kNewEnd;
}
Shown ShownTo(const api::KeyCommand& command);

api::ClientAnswer AnswerOf(WallTime now, const local::Outcome& outcome, Shown shown,
                           const topology::Topology& topology, const Signer& signer);

// Returns the answer to a get, without its context.
api::ClientAnswer AnswerOfRead(types::RegisterValue read);

}  // namespace meridian::node
