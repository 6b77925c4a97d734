// Writes any bytes as a part of a URL. This uses libcurl, so it is for the command line only.

#pragma once

#include <string>

#include "base/bytes.h"

namespace meridian::io {

// Only the unreserved characters of RFC 3986 stay as they are. The hex digits are in upper case, as
// the signatures of S3 require.
std::string PercentEncoded(ByteView bytes);

}  // namespace meridian::io
