#include "api/token_id.h"

#include "base/hash.h"
#include "base/hex_digits.h"

namespace meridian::api {
namespace {

constexpr std::size_t kCheckDigits = 4;

std::string WithCheckDigits(std::string_view digits) {
  return std::string(digits) + HexDigitsOf(HashOf(digits)).substr(0, kCheckDigits);
}

}  // namespace

std::string TokenIdFrom(ByteView seed) {
  return WithCheckDigits(HexDigitsOf(HashOf(seed)));
}

bool IsTokenId(std::string_view text) {
  return text.find_first_not_of("0123456789abcdef") == std::string_view::npos &&
         text == WithCheckDigits(text.substr(0, kHexDigitsOfWord));
}

}  // namespace meridian::api
