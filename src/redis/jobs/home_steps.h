// How a client's node runs commands in a home: all that a connection has sent travel as one
// request.
//
//     SET a 1, MULTI, LPUSH q x, EXEC, EVAL ...     one request, of three units
//     BRPOP q 0                                     it is sent again until it finds something
//
// The home may answer only the first few. The conversation then runs the others anew.

#pragma once

#include <optional>

#include "api/home_program.h"
#include "redis/call.h"

namespace meridian::redis {

// So many commands may be blocked at one node.
inline constexpr std::size_t kBlockedClientsMax = 4096;

// Whether the call can share a request to its home with its neighbours in a pipeline.
bool JoinsHomeStep(const Call& call);
// Runs the call, and as many of its followers as the home takes.
void RunAtHome(Call& call);

// Returns a step for a task that is no command. Its result has numbers unless it has failed.
api::Transact HomeTaskOf(const Database& database, const api::Program& task);
std::optional<api::HomeResult> ResultOfHomeTask(const api::ClientAnswer& answer);
// Returns why a task has no such result.
api::ClientAnswer FailureOfHomeTask(const api::ClientAnswer& answer);

}  // namespace meridian::redis
