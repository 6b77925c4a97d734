#include "topology/web_origin.h"

#include <algorithm>
#include <string_view>

namespace meridian::topology {
std::string ObjectionToWebOrigin(const std::string& text) {
  const std::size_t colon = text.find("://");
  if (colon == std::string::npos || colon == 0) {
    return "is not a web origin; write scheme and host, such as https://app.example.com";
  }
  const std::string_view scheme = std::string_view(text).substr(0, colon);
  const std::string_view host = std::string_view(text).substr(colon + 3);
  if (host.empty()) return "has no host; write it as https://app.example.com";
  if (host.find_first_of("/?#@") != std::string_view::npos) {
    return "has more than scheme, host and port; leave out the rest, also a '/' at the end";
  }
  if (host.find('*') != std::string_view::npos) {
    return "has a '*', but wildcards in names are not supported; list each one, or \"*\" alone for "
           "all";
  }
  const auto fits = [](char c) { return c > ' ' && c <= '~' && c != '"' && c != '\\'; };
  if (!std::ranges::all_of(text, fits)) {
    return "has characters that no origin has; write names as browsers send them (xn--...)";
  }
  if (std::ranges::any_of(text, [](char c) { return c >= 'A' && c <= 'Z'; })) {
    return "has capital letters; browsers send lowercase";
  }
  if ((scheme == "https" && host.ends_with(":443")) ||
      (scheme == "http" && host.ends_with(":80"))) {
    return "names its scheme's default port; browsers leave it out, so leave it out";
  }
  return "";
}

}  // namespace meridian::topology
