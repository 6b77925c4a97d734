// `meridian home` shows homes, moves them, and fails them over.

#pragma once

#include <CLI/CLI.hpp>

#include "cli/home.h"

namespace meridian::cli {

void AddHomeCommand(CLI::App& app, const CommonOptions& common, int& exit_code);

}  // namespace meridian::cli
