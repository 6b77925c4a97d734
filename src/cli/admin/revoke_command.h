// `meridian credentials revoke` has a node store a revocation, and then asks every process whether
// it refuses the token.

#pragma once

#include <CLI/CLI.hpp>

#include "cli/home.h"

namespace meridian::cli {

void AddRevokeCommand(CLI::App& credentials, const CommonOptions& common, int& exit_code);

}  // namespace meridian::cli
