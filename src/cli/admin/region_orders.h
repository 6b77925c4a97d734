// `meridian region check|drain|undrain|rescue`: disaster recovery, and the switch-over that is
// planned.

#pragma once

#include <CLI/CLI.hpp>

#include "cli/home.h"

namespace meridian::cli {

// Below `region`.
void AddRegionOrders(CLI::App& region, const CommonOptions& common, int& exit_code);

}  // namespace meridian::cli
