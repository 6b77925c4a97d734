// `meridian credentials ...`: makes and replaces the keys of a system.

#pragma once

#include <CLI/CLI.hpp>

#include "cli/home.h"

namespace meridian::cli {

// Adds the command to `app`. `common` is filled when it runs; `exit_code` is set by it.
void AddCredentialsCommand(CLI::App& app, const CommonOptions& common, int& exit_code);

}  // namespace meridian::cli
