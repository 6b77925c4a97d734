// `meridian import` and `meridian export`: from a Redis into a region, and back.

#pragma once

#include <CLI/CLI.hpp>

#include "cli/home.h"

namespace meridian::cli {

void AddRedisCommands(CLI::App& app, const CommonOptions& common, int& exit_code);

}  // namespace meridian::cli
