// Drives an inquiry (api/verdict.h) over HTTP: it gathers the evidence and runs the comparisons.

#pragma once

#include <cstdint>

#include "api/verdict.h"

namespace meridian::cli {

// Runs the inquiry to its end. A comparison that takes longer than `comparison_timeout` is given
// up.
void RunInquiry(api::Inquiry& inquiry, Duration comparison_timeout = std::chrono::hours(1));

// Runs only the surveys. The verdict is safe if nothing but the comparison is missing.
api::Verdict JudgeWithoutComparison(api::Inquiry inquiry);

}  // namespace meridian::cli
