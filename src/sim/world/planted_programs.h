// Bugs that are planted between a program and its keys.

#pragma once

#include "api/interpreter.h"
#include "types/slot.h"

namespace meridian::sim {

// A new TTL of a value is a put of that value.
api::ClientAnswer RunWithCopiedValues(const api::Transact& step, Moment now,
                                      types::OrderedSlot& slot);
// An increment of a score is a put of the sum.
api::ClientAnswer RunWithSetScores(const api::Transact& step, Moment now, types::OrderedSlot& slot);
// A float increment, a best score or a new TTL of a field is a put of the result.
api::ClientAnswer RunWithWrittenResults(const api::Transact& step, Moment now,
                                        types::OrderedSlot& slot);
// A ranking lacks what the program has written since it first read that key.
api::ClientAnswer RunWithStaleRankings(const api::Transact& step, Moment now,
                                       types::OrderedSlot& slot);
// Of a block that regions have written concurrently, only half is read.
api::ClientAnswer RunWithHalfMerges(const api::Transact& step, Moment now,
                                    types::OrderedSlot& slot);

}  // namespace meridian::sim
