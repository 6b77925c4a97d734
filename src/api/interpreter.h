// What a node runs the program of a transaction with.

#pragma once

#include <functional>

#include "api/answer.h"
#include "api/command.h"

namespace meridian::types {
class OrderedSlot;
}

namespace meridian::api {

// Programs come from clients, so it has to bear with any bytes. It may be run several times, of
// which one counts, so it must have no effects outside of the slot.
using Interpreter = std::function<ClientAnswer(const Transact&, Moment now, types::OrderedSlot&)>;

}  // namespace meridian::api
