// Prints the moment after which writes may be lost.

#pragma once

#include <cstdint>
#include <string>

namespace meridian::cli {

// Returns, for example, "2026-03-01 12:00:05.250 UTC".
std::string UtcText(std::uint64_t epoch_ms);

}  // namespace meridian::cli
