// Joins a few byte strings with one allocation, where appending would check its room for each.
//
//     Joined(prefix, key, "\r\n")

#pragma once

#include <string>

#include "base/bytes.h"

namespace meridian {

// Returns where the copy ends.
inline char* CopyTo(char* out, ByteView part) {
  return std::char_traits<char>::copy(out, part.data(), part.size()) + part.size();
}

template <class... Parts>
Bytes Joined(const Parts&... parts) {
  Bytes whole((ByteView(parts).size() + ...), '\0');
  char* end = whole.data();
  ((end = CopyTo(end, ByteView(parts))), ...);
  return whole;
}

// Requires parts that do not lie in `out`.
template <class... Parts>
void AppendJoined(Bytes& out, const Parts&... parts) {
  const std::size_t before = out.size();
  out.append((ByteView(parts).size() + ...), '\0');
  char* end = out.data() + before;
  ((end = CopyTo(end, ByteView(parts))), ...);
}

}  // namespace meridian
