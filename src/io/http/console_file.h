// A file of the console's page, as it is built into the process.
//
//     FindConsoleFile("/console/console.css")     {"/console/console.css", "text/css", "..."}
//
// The page may load nothing but these, and ask nobody but the process it came from: so says the
// Content-Security-Policy that goes with each.

#pragma once

#include <string_view>

#include "io/http/http_routes.h"

namespace meridian::io {

struct ConsoleFile {
  std::string_view path;  // "/console" is the page itself
  std::string_view type;
  std::string_view text;
};

// Null: there is none.
const ConsoleFile* FindConsoleFile(std::string_view path);
HttpResponse ConsoleResponse(const ConsoleFile& file);

}  // namespace meridian::io
