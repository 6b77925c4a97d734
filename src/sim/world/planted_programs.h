// Bugs that are planted between a program and its transaction.

#pragma once

#include "api/transaction.h"

namespace meridian::sim {

// A new TTL of a value is a put of that value.
Bytes RunWithCopiedValues(ByteView program, Moment now, api::Transaction& data);
// An increment of a score is a put of the sum.
Bytes RunWithSetScores(ByteView program, Moment now, api::Transaction& data);
// A ranking lacks what the program has written since it first read that key.
Bytes RunWithStaleRankings(ByteView program, Moment now, api::Transaction& data);

}  // namespace meridian::sim
