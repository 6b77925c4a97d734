// `meridian home` shows homes, moves them, and fails them over.

#pragma once

#include <CLI/CLI.hpp>

#include "cli/home.h"

namespace meridian::cli {

// Returns null after telling which homes there are.
const topology::Placement* HomeOrComplain(const topology::Topology& topology,
                                          const std::string& name);

void AddHomeCommand(CLI::App& app, const CommonOptions& common, int& exit_code);

}  // namespace meridian::cli
