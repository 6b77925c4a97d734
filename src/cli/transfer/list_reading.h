// Reads a list by index, and copies it.

#pragma once

#include <memory>

#include "cli/transfer/sequence_reading.h"

namespace meridian::cli {

std::unique_ptr<SequenceReading> BeginListReading(ReadingTerms terms);

}  // namespace meridian::cli
