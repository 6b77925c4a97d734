// Bugs that are planted between a program and its keys.

#pragma once

#include "types/slot.h"

namespace meridian::sim {

// A new TTL of a value is a put of that value.
Bytes RunWithCopiedValues(ByteView program, Moment now, types::OrderedSlot& slot);
// An increment of a score is a put of the sum.
Bytes RunWithSetScores(ByteView program, Moment now, types::OrderedSlot& slot);
// A ranking lacks what the program has written since it first read that key.
Bytes RunWithStaleRankings(ByteView program, Moment now, types::OrderedSlot& slot);

}  // namespace meridian::sim
