// meridian advise: says which prefixes of a Redis database could be made local.

#pragma once

#include <CLI/CLI.hpp>

#include "cli/home.h"

namespace meridian::cli {

void AddAdviseCommand(CLI::App& app, const CommonOptions& common, int& exit_code);

}  // namespace meridian::cli
