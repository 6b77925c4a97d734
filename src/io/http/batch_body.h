// Bodies that ask for several things at once, as one Batch.
//
//     POST /batch       {"operations": [{"op": "add", "key": "cart", "member": "milk"}, ...]}
//     POST /set/cart    {"add": ["milk", "eggs"], "remove": ["tea"]}
//     PATCH /map/user   {"name": "Ada", "email": null}
//
// All of a body is read before anything is done: one mistake, and nothing is. Failures are
// kInvalidArgument, with a message that says which operation is meant.

#pragma once

#include <nlohmann/json.hpp>

#include "api/command.h"
#include "io/http/http_routes.h"

namespace meridian::io {

// Namespace and options of the operations; those for reads and for writes may differ.
struct BatchOptions {
  std::string space;
  api::RequestOptions read;
  api::RequestOptions write;
};

// One operation, and what its result tells.
struct Operation {
  api::KeyCommand command;
  Shown shown = Shown::kValue;
};

// {"op": "add", "key": "cart", "member": "milk"}. Leaves the strings in it empty.
Result<Operation> ReadOperation(nlohmann::json& operation, const BatchOptions& options);

Result<Route> RouteOperations(ByteView body, const BatchOptions& options);
Result<Route> RouteMembers(ByteView body, const api::OnKey& set);
Result<Route> RouteFields(ByteView body, const api::OnKey& map);

}  // namespace meridian::io
