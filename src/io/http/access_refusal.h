// The latest reason why an HTTP request of this process failed for its credentials.
//
// Commands that ask many processes treat any failure as silence. The command line adds this reason
// when it exits, so that a revoked token does not pass for an outage.

#pragma once

#include <string>

#include "io/loop/published.h"

namespace meridian::io {

// The text is empty if there was no such failure.
inline Published<std::string>& LastAccessRefusal() {
  static Published<std::string> reason;
  return reason;
}

}  // namespace meridian::io
