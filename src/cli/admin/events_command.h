// `meridian events` shows the audit log, merged from the copies of all processes.

#pragma once

#include <CLI/CLI.hpp>

#include "cli/home.h"

namespace meridian::cli {

void AddEventsCommand(CLI::App& app, const CommonOptions& common, int& exit_code);

}  // namespace meridian::cli
