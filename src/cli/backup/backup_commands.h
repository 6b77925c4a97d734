// `meridian backup` and `meridian restore` (docs/backup.md).

#pragma once

#include <CLI/CLI.hpp>

#include "cli/home.h"

namespace meridian::cli {

// Also adds `home give-up`, so call AddHomeCommand first.
void AddBackupCommands(CLI::App& app, const CommonOptions& common, int& exit_code);

}  // namespace meridian::cli
