#include "base/glob.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace meridian {
namespace {

// One element of a pattern, which stands for one byte: how long it is, and whether it fits.
struct Fit {
  std::size_t length;
  bool fits;
};

Fit FitOfClass(ByteView pattern, char c) {
  const auto byte = static_cast<unsigned char>(c);
  std::size_t at = 1;
  const bool is_negated = at < pattern.size() && pattern[at] == '^';
  if (is_negated) ++at;
  bool is_in = false;
  for (; at < pattern.size() && pattern[at] != ']'; ++at) {
    if (pattern[at] == '\\' && at + 1 < pattern.size()) ++at;
    auto low = static_cast<unsigned char>(pattern[at]);
    auto high = low;
    if (at + 2 < pattern.size() && pattern[at + 1] == '-') {
      high = static_cast<unsigned char>(pattern[at += 2]);
      if (low > high) std::swap(low, high);
    }
    is_in |= byte >= low && byte <= high;
  }
  return {std::min(at + 1, pattern.size()), is_in != is_negated};
}

Fit FitOf(ByteView pattern, char c) {
  if (pattern[0] == '?') return {1, true};
  if (pattern[0] == '[') return FitOfClass(pattern, c);
  if (pattern[0] == '\\' && pattern.size() > 1) return {2, pattern[1] == c};
  return {1, pattern[0] == c};
}

}  // namespace

// After a mismatch only the last star may take more: so no pattern costs more than the product of
// both lengths.
bool Matches(ByteView pattern, ByteView text) {
  std::size_t at = 0;
  std::size_t in = 0;
  std::optional<std::pair<std::size_t, std::size_t>> star;  // behind it, and what it has taken
  while (in < text.size()) {
    if (at < pattern.size() && pattern[at] == '*') {
      star = {++at, in};
      continue;
    }
    const Fit fit = at < pattern.size() ? FitOf(pattern.substr(at), text[in]) : Fit{0, false};
    if (fit.fits) {
      at += fit.length;
      ++in;
    } else if (star) {
      at = star->first;
      in = ++star->second;
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of('*', at) == ByteView::npos;
}

}  // namespace meridian
