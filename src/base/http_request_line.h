// Recognizes a browser at a port that speaks a protocol of lines.
//
// Any web page can have its browser send a request to any port of the machine. The lines of the
// body would then run as commands, so such a port hangs up at the first line.

#pragma once

#include <string_view>

namespace meridian {

// `line` is without its end, as in "POST /path HTTP/1.1". A page may choose any word as the method.
inline bool IsHttpRequestLine(std::string_view line) {
  const std::size_t target = line.find(" /");
  return target != std::string_view::npos && target == line.find(' ') &&
         (line.ends_with(" HTTP/1.1") || line.ends_with(" HTTP/1.0"));
}

// A page can also choose some bytes of the TLS handshake of an https:// request.
inline bool IsTlsHandshake(std::string_view line) {
  return line.starts_with("\x16\x03");
}

}  // namespace meridian
