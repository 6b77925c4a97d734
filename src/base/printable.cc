#include "base/printable.h"

#include <boost/locale/utf.hpp>

namespace meridian {
namespace {

bool IsControlCharacter(std::uint32_t point) {
  return point < 0x20 || (point >= 0x7f && point <= 0x9f) || point == 0x2028 || point == 0x2029;
}

void AppendHexEscape(std::string& text, const char* prefix, std::uint32_t number, int digits) {
  text += prefix;
  while (digits-- > 0) text += "0123456789abcdef"[(number >> (4 * digits)) & 0xfU];
}

}  // namespace

std::string Printable(ByteView bytes, TextLayout layout) {
  namespace utf = boost::locale::utf;
  const bool is_document = layout == TextLayout::kDocument;
  std::string text;
  text.reserve(bytes.size());
  while (!bytes.empty()) {
    auto next = bytes.begin();
    const utf::code_point point = utf::utf_traits<char>::decode(next, bytes.end());
    const bool is_valid = point != utf::illegal && point != utf::incomplete;
    const ByteView character = is_valid ? ByteView(bytes.begin(), next) : bytes.substr(0, 1);
    const bool is_layout = point == '\n' || point == '\t' || bytes.starts_with("\r\n");
    if ((is_valid && !IsControlCharacter(point)) || (is_document && is_layout)) {
      text += character;
    } else if (point == '\n' || point == '\t') {
      text += point == '\n' ? "\\n" : "\\t";
    } else if (is_document && is_valid && point >= 0x7f) {
      AppendHexEscape(text, "\\u", point, 4);
    } else {
      for (const char byte : character) {
        AppendHexEscape(text, "\\x", static_cast<unsigned char>(byte), 2);
      }
    }
    bytes.remove_prefix(character.size());
  }
  return text;
}

}  // namespace meridian
