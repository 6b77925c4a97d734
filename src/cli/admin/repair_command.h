// `meridian repair diff|run|status`: what two regions hold compared, and put right. The work is
// done by their gateways; this orders it, shows how far it is, and what was found.

#pragma once

#include <CLI/CLI.hpp>

#include "cli/home.h"

namespace meridian::cli {

void AddRepairCommand(CLI::App& app, const CommonOptions& common, int& exit_code);

}  // namespace meridian::cli
