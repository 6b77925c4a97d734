// Starts this program again in the same process, so that no supervisor is needed.
//
// To its files and its peers this is a `kill -9`: nothing is flushed, and every connection closes.

#pragma once

#include <string>
#include <vector>

#include "base/result.h"

namespace meridian::io {

// Any thread may call it. It returns only if it fails, and then the caller must end the process.
Error RestartThisProcess(std::vector<std::string> arguments);

}  // namespace meridian::io
