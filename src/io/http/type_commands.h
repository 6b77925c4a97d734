// Commands about data types that are asked for in several ways: by a path of their own, or in a
// batch.
//
//     IncrementOf(on_counter, body)   {"by": 5, "id": "0.order-17"}
//                                     ->  Increment{.., 5, "0.order-17", 1, 5}
//     ReadField(on_map, "visits")     the register and the counter of the field in one read
//
// Failures are kInvalidArgument, with a message for the client.

#pragma once

#include <nlohmann/json.hpp>

#include "api/command.h"

namespace meridian::io {

// About the element of a key.
api::OnKey With(api::OnKey on, Bytes element);

// `body` has "by" and "id", or neither. An id stands for one increment, however often it is sent.
Result<api::Increment> IncrementOf(api::OnKey on, nlohmann::json& body);

// A list of this field alone.
api::List ReadField(api::OnKey on, const Bytes& field);
api::Clear ClearOf(api::OnKey on, api::Kind kind, Bytes element);

// Lists and counters are read in this region only.
Result<Done> RefuseEverywhere(const api::RequestOptions& options);

}  // namespace meridian::io
