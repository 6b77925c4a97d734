#include "io/http/console_file.h"

#include <algorithm>

#include "io/http/console_files.h"
#include "io/http/http_answers.h"

namespace meridian::io {
namespace {

constexpr const char* kOnlyFromHere =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

// The page names its files by relative paths, which would be wrong from here.
constexpr ConsoleFile kConsoleFolder{"/console/", "text/plain; charset=utf-8", "see /console\n"};

}  // namespace

const ConsoleFile* FindConsoleFile(std::string_view path) {
  if (!path.starts_with("/console")) return nullptr;  // nearly every request
  if (path == kConsoleFolder.path) return &kConsoleFolder;
  const auto* const found = std::ranges::find(kConsoleFiles, path, &ConsoleFile::path);
  return found == std::end(kConsoleFiles) ? nullptr : found;
}

HttpResponse ConsoleResponse(const ConsoleFile& file) {
  HttpResponse response = PageResponse(file.type, std::string(file.text));
  response.set("Content-Security-Policy", kOnlyFromHere);
  response.set("X-Content-Type-Options", "nosniff");
  response.set("Referrer-Policy", "no-referrer");
  if (&file == &kConsoleFolder) {
    response.result(boost::beast::http::status::found);
    response.set("Location", "../console");
  }
  return response;
}

}  // namespace meridian::io
