// `meridian hot`: the keys that are read and written most.

#pragma once

#include <CLI/CLI.hpp>

#include "cli/home.h"

namespace meridian::cli {

void AddHotCommand(CLI::App& app, const CommonOptions& common, int& exit_code);

}  // namespace meridian::cli
