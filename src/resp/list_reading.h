// Reads a list by index, and copies it.

#pragma once

#include <memory>

#include "resp/sequence_reading.h"

namespace meridian::resp {

std::unique_ptr<SequenceReading> BeginListReading(ReadingRounds& rounds, ReadingTerms terms);

}  // namespace meridian::resp
