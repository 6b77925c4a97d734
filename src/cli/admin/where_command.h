// `meridian where KEY`: which version of a key each region has, and how old it is.

#pragma once

#include <CLI/CLI.hpp>

#include "cli/home.h"

namespace meridian::cli {

void AddWhereCommand(CLI::App& app, const CommonOptions& common, int& exit_code);

}  // namespace meridian::cli
