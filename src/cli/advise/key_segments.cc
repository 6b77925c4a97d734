#include "cli/advise/key_segments.h"

#include <algorithm>

#include "base/printable.h"

namespace meridian::cli {
namespace {

constexpr std::size_t kSegmentsMax = 8;
constexpr std::size_t kKeyWordBytesMax = 30;
constexpr ByteView kStrongSeparators = ":/|#";
// Random ids have these too, so they end only a word of some letters.
constexpr ByteView kWeakSeparators = ".-_";
constexpr std::size_t kLettersBeforeWeakSeparator = 3;

bool IsKeyDigit(char byte) {
  return byte >= '0' && byte <= '9';
}

bool IsKeyCapital(char byte) {
  return byte >= 'A' && byte <= 'Z';
}

bool IsKeyLetter(char byte) {
  return IsKeyCapital(byte) || (byte >= 'a' && byte <= 'z') ||
         static_cast<unsigned char>(byte) > 127;
}

// Returns the size of the segment with which `rest` begins, or 0.
std::size_t SegmentSizeIn(ByteView rest, bool is_first) {
  const std::size_t begin = is_first && kStrongSeparators.find(rest[0]) != ByteView::npos ? 1 : 0;
  std::size_t letters = 0;
  for (std::size_t end = begin; end < std::min(rest.size(), kKeyWordBytesMax + 1); ++end) {
    const ByteView word = rest.substr(begin, end - begin);
    if (kStrongSeparators.find(rest[end]) != ByteView::npos)
      return LooksLikeName(word) || IsVersionSegment(rest.substr(0, end + 1)) ? end + 1 : 0;
    if (kWeakSeparators.find(rest[end]) != ByteView::npos && LooksLikeName(word) &&
        letters >= (is_first ? 1 : kLettersBeforeWeakSeparator))
      return end + 1;
    if (IsKeyLetter(rest[end])) ++letters;
  }
  return 0;
}

}  // namespace

// It takes "v2", "i18n" and "userProfile", but not "user12" or "aBxQz".
bool LooksLikeName(ByteView text) {
  if (text.size() > kKeyWordBytesMax || std::ranges::none_of(text, IsKeyLetter)) return false;
  std::size_t digits = 0;
  std::size_t humps = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (IsKeyDigit(text[i])) {
      ++digits;
    } else if (!IsKeyLetter(text[i])) {
      if (kWeakSeparators.find(text[i]) == ByteView::npos && text[i] != '{' && text[i] != '}')
        return false;
    } else if (i > 0 && IsKeyCapital(text[i]) && text[i - 1] >= 'a' && text[i - 1] <= 'z') {
      ++humps;
    }
  }
  const std::size_t digits_max = IsKeyLetter(text.front()) && IsKeyLetter(text.back()) ? 2 : 1;
  return digits <= digits_max && humps <= text.size() / 5 && Printable(text) == text;
}

bool IsVersionSegment(ByteView segment) {
  if (segment.starts_with(':')) segment.remove_prefix(1);
  return segment.size() == 2 && IsKeyDigit(segment[0]) && segment[1] == ':';
}

std::vector<ByteView> SegmentsOf(ByteView key) {
  std::vector<ByteView> segments;
  while (!key.empty() && segments.size() < kSegmentsMax) {
    const std::size_t size = SegmentSizeIn(key, segments.empty());
    if (size == 0) break;
    segments.push_back(key.substr(0, size));
    key.remove_prefix(size);
  }
  return segments;
}

}  // namespace meridian::cli
