// Reads a line of MONITOR, as Redis and Meridian write it.
//
//     1798640258.410905 [0 127.0.0.1:42978] "set" "a" "1"
//     1798640258.410911 [0 lua] "incr" "b"                     Only Redis shows what scripts call.

#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/bytes.h"

namespace meridian::cli {

struct MonitorLine {
  bool IsOfScript() const { return client == "lua"; }

  std::uint32_t database = 0;
  Bytes client{};
  std::vector<Bytes> words{};  // There is at least one.
  bool lacks_words = false;    // The server has left out the last ones.
};

std::optional<MonitorLine> ParseMonitorLine(ByteView line);
// Whether the server has left out the end of this word.
bool IsAbridged(ByteView word);

}  // namespace meridian::cli
