// `meridian region add|remove|status`: regions that come and go.

#pragma once

#include <CLI/CLI.hpp>

#include "cli/home.h"

namespace meridian::cli {

void AddRegionCommand(CLI::App& app, const CommonOptions& common, int& exit_code);

}  // namespace meridian::cli
