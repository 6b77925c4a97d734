// `meridian topology take-over`: another region decides about changes from now on.

#pragma once

#include <CLI/CLI.hpp>

#include "cli/home.h"

namespace meridian::cli {

// Below `topology`.
void AddTakeOverCommand(CLI::App& topology, const CommonOptions& common, int& exit_code);

}  // namespace meridian::cli
