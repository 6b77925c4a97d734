// Formats a command-line error for CLI11, with the control characters of the arguments escaped.

#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "base/printable.h"

namespace meridian::apps {

// The value of an unknown option may be a password, as in Redis' --requirepass, and a server's
// errors go to its log.
inline std::string UnexpectedArguments(const CLI::App& app) {
  std::string text = "The following arguments were not expected:";
  for (const std::string& word : app.remaining())
    text += ' ' + (word.starts_with("--") ? word.substr(0, word.find('=')) : "***");
  return text;
}

inline std::string UsageError(const CLI::App* app, const CLI::Error& error) {
  const bool has_extras = dynamic_cast<const CLI::ExtrasError*>(&error) != nullptr;
  return Printable(has_extras ? UnexpectedArguments(*app) : error.what()) +
         "\nRun with --help for more information.\n";
}

}  // namespace meridian::apps
