// The words of a command as others get to see them, in SLOWLOG and MONITOR.
//
//     AUTH default TOKEN     "AUTH" "(redacted)" "(redacted)"
//     SET a <200 bytes>      "SET" "a" "xxx... (72 more bytes)"

#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "redis/call.h"

namespace meridian::redis {

struct ShownLimits {
  std::size_t words_max = 0;
  std::size_t word_bytes_max = 0;
};

// An EXEC is followed by the name and first key of each of its commands. This reuses the memory
// that `shown` has.
void ShowWords(const Call& call, ShownLimits limits, std::vector<Bytes>& shown);
// Puts each word in double quotes, and escapes all but printable ASCII, as redis-cli does.
std::string QuotedWords(const std::vector<Bytes>& words);
// +1798640258.410905 [0 127.0.0.1:42978] "set" "a" "1"
Bytes MonitorLineOf(const Call& call);

}  // namespace meridian::redis
