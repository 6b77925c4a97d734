// Formats a command-line error for CLI11, with the control characters of the arguments escaped.

#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "base/printable.h"

namespace meridian::apps {

inline std::string UsageError(const CLI::App* /*app*/, const CLI::Error& error) {
  return Printable(error.what()) + "\nRun with --help for more information.\n";
}

}  // namespace meridian::apps
