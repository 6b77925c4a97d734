// `meridian audit`: nodes compare what they hold with its other replicas, now; shows what they
// found. Waits for the end, with progress while rows are read.

#pragma once

#include <CLI/CLI.hpp>

#include "cli/home.h"

namespace meridian::cli {

// What `audit` and `repair` say when a comparison has left values with a TTL out.
inline constexpr const char* kTtlNotCompared =
    "values with a TTL were not compared: that begins once the nodes have counted them";

void AddAuditCommand(CLI::App& app, const CommonOptions& common, int& exit_code);

}  // namespace meridian::cli
