// Makes arbitrary bytes safe to show on a terminal or in a log.
//
//     Printable("a\n\033[2J\xff")      a\n\x1b[2J\xff
//
// Control characters (C0, DEL and C1), the Unicode line and paragraph separators, and bytes that
// are not UTF-8 are escaped. Backslashes are not, so escaping a text again does not change it.

#pragma once

#include <cstdint>
#include <string>

#include "base/bytes.h"

namespace meridian {

enum class TextLayout : std::uint8_t {
  kOneLine,  // Escapes are \n, \t and \xNN.
  // Tabs and line ends stay. Characters that JSON allows unescaped become \uNNNN, so a JSON
  // document keeps its meaning.
  kDocument,
};

std::string Printable(ByteView bytes, TextLayout layout = TextLayout::kOneLine);

}  // namespace meridian
