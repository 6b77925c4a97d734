// What a node runs the program of a transaction (api::Transact) with.

#pragma once

#include <functional>

#include "base/bytes.h"
#include "base/time.h"

namespace meridian::types {

class OrderedSlot;

// Programs come from clients, so it has to bear with any bytes. It may be run several times, of
// which one counts, so it must have no effects outside of the slot.
using Interpreter = std::function<Bytes(ByteView program, Moment now, OrderedSlot& slot)>;

}  // namespace meridian::types
