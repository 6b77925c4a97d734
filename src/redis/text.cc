#include "redis/text.h"

#include <algorithm>

namespace meridian::redis {
namespace {

char LowerOf(char c) {
  return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}
char UpperOf(char c) {
  return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
}

}  // namespace

Bytes Lower(ByteView text) {
  Bytes lower(text);
  std::ranges::transform(lower, lower.begin(), LowerOf);
  return lower;
}

Bytes Upper(ByteView text) {
  Bytes upper(text);
  std::ranges::transform(upper, upper.begin(), UpperOf);
  return upper;
}

bool IsWord(ByteView text, ByteView word) {
  return std::ranges::equal(text, word, {}, LowerOf, LowerOf);
}

Bytes PrefixOf(ByteView pattern) {
  return Bytes(pattern.substr(0, pattern.find_first_of("*?[\\")));
}

}  // namespace meridian::redis
