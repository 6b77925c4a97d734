// Reads a stream with its consumer groups, and copies it.
//
//     groups ──> consumers ──> pending entries ──> last ID and counters ──> entries up to that ID
//
// In this order a stream that is being written still yields a valid copy. The pending entries are
// held in memory. XCLAIM makes only an existing entry pending, so one that was trimmed or deleted
// is added to the copy as a placeholder, claimed, and removed again.
//
// No command sets the time when a consumer was last seen, so that is neither copied nor compared.
// The idle times of pending entries are copied, and not compared.

#pragma once

#include <memory>

#include "resp/sequence_reading.h"

namespace meridian::resp {

std::unique_ptr<SequenceReading> BeginStreamReading(ReadingRounds& rounds, ReadingTerms terms);

}  // namespace meridian::resp
