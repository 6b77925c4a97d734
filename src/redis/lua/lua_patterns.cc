#include "redis/lua/lua_patterns.h"

#include <algorithm>
#include <cctype>
#include <vector>

namespace meridian::redis {
namespace {

constexpr std::size_t kMatchStepsMax = 10'000'000;
constexpr std::size_t kPatternBytesMax = 1024;  // This bounds the depth of Lua's recursion.
constexpr std::size_t kCapturesMax = 32;
constexpr std::size_t kBytesComparedPerStep = 16;
constexpr std::size_t kBytesSkippedPerStep = 256;
constexpr std::size_t kNoMatch = ByteView::npos;

bool IsInClass(unsigned char c, unsigned char letter) {
  int is_in = 0;
  switch (std::tolower(letter)) {
    case 'a': is_in = std::isalpha(c); break;
    case 'c': is_in = std::iscntrl(c); break;
    case 'd': is_in = std::isdigit(c); break;
    case 'l': is_in = std::islower(c); break;
    case 'p': is_in = std::ispunct(c); break;
    case 's': is_in = std::isspace(c); break;
    case 'u': is_in = std::isupper(c); break;
    case 'w': is_in = std::isalnum(c); break;
    case 'x': is_in = std::isxdigit(c); break;
    case 'z': is_in = c == 0 ? 1 : 0; break;
    default: return c == letter;
  }
  return (is_in != 0) == (std::islower(letter) != 0);
}

unsigned char ByteAt(ByteView bytes, std::size_t at) {
  return at < bytes.size() ? static_cast<unsigned char>(bytes[at]) : 0;
}

// `set` includes its brackets.
bool IsInSet(unsigned char c, ByteView set) {
  const bool is_negated = set[1] == '^';
  const std::size_t end = set.size() - 1;
  for (std::size_t at = is_negated ? 2 : 1; at < end; ++at) {
    bool is_in = ByteAt(set, at) == c;
    if (set[at] == '%') {
      is_in = IsInClass(c, ByteAt(set, ++at));
    } else if (set[at + 1] == '-' && at + 2 < end) {
      is_in = ByteAt(set, at) <= c && c <= ByteAt(set, at + 2);
      at += 2;
    }
    if (is_in) return !is_negated;
  }
  return is_negated;
}

// Returns the character, class or set that the pattern begins with, or nothing if it is malformed.
ByteView FirstItem(ByteView pattern) {
  std::size_t size = pattern[0] == '%' ? 2 : 1;
  if (pattern[0] == '[') {
    size = pattern.starts_with("[^") ? 2 : 1;
    size += ByteAt(pattern, size) == '%' ? 2U : 1U;  // The first member may be a bracket.
    while (size < pattern.size() && pattern[size] != ']') size += pattern[size] == '%' ? 2U : 1U;
    ++size;
  }
  return size <= pattern.size() ? pattern.substr(0, size) : ByteView();
}

// Each function matches the whole of `pattern` from `at` on, and returns where the match ends. Once
// the run has stopped, all report a match, so that nothing more is tried.
class DryRun {
 public:
  explicit DryRun(ByteView text) : text_(text) {}

  std::size_t MatchAnew(std::size_t at, ByteView pattern) {
    captures_.clear();
    return Match(at, pattern);
  }
  void Count(std::size_t steps) { steps_ += steps; }
  std::size_t steps() const { return steps_; }
  bool IsExhausted() const { return steps_ > kMatchStepsMax; }
  bool HasStopped() const { return is_malformed_ || IsExhausted(); }

 private:
  struct Capture {
    std::size_t begin = 0;
    std::size_t end = kNoMatch;  // It stays so while the capture is open.
    bool is_position = false;
    bool IsOpen() const { return !is_position && end == kNoMatch; }
  };

  std::size_t Malformed(std::size_t at) {
    is_malformed_ = true;
    return at;
  }

  std::size_t Match(std::size_t at, ByteView pattern) {
    Count(1);
    if (pattern.empty() || HasStopped()) return at;
    if (pattern == "$") return at == text_.size() ? at : kNoMatch;
    if (pattern[0] == '(') return OpenCapture(at, pattern.substr(1));
    if (pattern[0] == ')') return CloseCapture(at, pattern.substr(1));
    if (pattern[0] != '%') return MatchItem(at, pattern);
    const unsigned char letter = ByteAt(pattern, 1);
    if (letter == 'b') return MatchBalanced(at, pattern.substr(2));
    if (letter == 'f') return MatchFrontier(at, pattern.substr(2));
    if (std::isdigit(letter) == 0) return MatchItem(at, pattern);
    return MatchCapture(at, static_cast<std::size_t>(letter - '0'), pattern.substr(2));
  }

  std::size_t OpenCapture(std::size_t at, ByteView pattern) {
    if (captures_.size() == kCapturesMax) return Malformed(at);
    const bool is_position = pattern.starts_with(')');
    captures_.push_back({at, kNoMatch, is_position});
    const std::size_t end = Match(at, pattern.substr(is_position ? 1 : 0));
    if (end == kNoMatch) captures_.pop_back();
    return end;
  }

  std::size_t CloseCapture(std::size_t at, ByteView pattern) {
    std::size_t number = captures_.size();
    while (number != 0 && !captures_[number - 1].IsOpen()) --number;
    if (number == 0) return Malformed(at);
    captures_[number - 1].end = at;
    const std::size_t end = Match(at, pattern);
    if (end == kNoMatch) captures_[number - 1].end = kNoMatch;
    return end;
  }

  std::size_t MatchCapture(std::size_t at, std::size_t number, ByteView pattern) {
    if (number == 0 || number > captures_.size() || captures_[number - 1].IsOpen())
      return Malformed(at);
    const Capture& capture = captures_[number - 1];
    if (capture.is_position) return kNoMatch;
    const ByteView wanted = text_.substr(capture.begin, capture.end - capture.begin);
    Count(wanted.size() / kBytesComparedPerStep);
    return text_.substr(at).starts_with(wanted) ? Match(at + wanted.size(), pattern) : kNoMatch;
  }

  std::size_t MatchBalanced(std::size_t at, ByteView pattern) {
    if (pattern.size() < 2) return Malformed(at);
    if (!text_.substr(at).starts_with(pattern[0])) return kNoMatch;
    for (std::size_t depth = 1; ++at < text_.size(); Count(1)) {
      if (text_[at] == pattern[1]) {
        if (--depth == 0) return Match(at + 1, pattern.substr(2));
      } else if (text_[at] == pattern[0]) {
        ++depth;
      }
    }
    return kNoMatch;
  }

  std::size_t MatchFrontier(std::size_t at, ByteView pattern) {
    const ByteView set = pattern.starts_with('[') ? FirstItem(pattern) : ByteView();
    if (set.empty()) return Malformed(at);
    Count(set.size());
    const unsigned char before = at == 0 ? 0 : ByteAt(text_, at - 1);
    if (IsInSet(before, set) || !IsInSet(ByteAt(text_, at), set)) return kNoMatch;
    return Match(at, pattern.substr(set.size()));
  }

  bool Fits(std::size_t at, ByteView item) {
    Count(1 + item.size() / 4);
    if (at == text_.size() || HasStopped()) return false;
    if (item[0] == '[') return IsInSet(ByteAt(text_, at), item);
    if (item[0] == '%') return IsInClass(ByteAt(text_, at), ByteAt(item, 1));
    return item[0] == '.' || item[0] == text_[at];
  }

  std::size_t MatchItem(std::size_t at, ByteView pattern) {
    const ByteView item = FirstItem(pattern);
    if (item.empty()) return Malformed(at);
    const unsigned char quantifier = ByteAt(pattern, item.size());
    if (ByteView("*+?-").find(static_cast<char>(quantifier)) == ByteView::npos)
      return Fits(at, item) ? Match(at + 1, pattern.substr(item.size())) : kNoMatch;
    const ByteView rest = pattern.substr(item.size() + 1);
    if (quantifier == '-') return MatchLazily(at, item, rest);
    std::size_t count = 0;
    while ((quantifier != '?' || count == 0) && Fits(at + count, item)) ++count;
    for (const std::size_t least = quantifier == '+' ? 1 : 0; count + 1 > least; --count) {
      if (const std::size_t end = Match(at + count, rest); end != kNoMatch) return end;
    }
    return kNoMatch;
  }

  std::size_t MatchLazily(std::size_t at, ByteView item, ByteView rest) {
    std::size_t end = Match(at, rest);
    while (end == kNoMatch && Fits(at, item)) end = Match(++at, rest);
    return end;
  }

  ByteView text_;
  std::vector<Capture> captures_;
  std::size_t steps_ = 0;
  bool is_malformed_ = false;
};

// Lua compares the literal wherever its first byte occurs.
SearchCost CostOfLiteral(ByteView text, ByteView literal) {
  std::size_t steps = 0;
  std::size_t at = literal.empty() ? 0 : text.find(literal[0]);
  for (; at != ByteView::npos && steps <= kMatchStepsMax; at = text.find(literal[0], at + 1)) {
    if (text.substr(at).starts_with(literal)) return {true, 1, steps + at / kBytesSkippedPerStep};
    steps += 1 + literal.size() / kBytesComparedPerStep;
  }
  return {steps <= kMatchStepsMax, 0, steps + text.size() / kBytesSkippedPerStep};
}

}  // namespace

SearchCost CostOf(const PatternSearch& search) {
  if (search.is_plain) return CostOfLiteral(search.text.substr(search.start), search.pattern);
  ByteView pattern = search.pattern.substr(0, search.pattern.find('\0'));
  if (pattern.size() > kPatternBytesMax) return {false, 0};
  const bool is_anchored = search.has_anchors && pattern.starts_with('^');
  if (is_anchored) pattern.remove_prefix(1);
  DryRun run(search.text);
  std::size_t matches = 0;
  for (std::size_t at = search.start; at <= search.text.size() && matches < search.matches_max;) {
    const std::size_t end = run.MatchAnew(at, pattern);
    if (end != kNoMatch) {
      ++matches;
      run.Count(search.steps_per_match);
    }
    if (is_anchored || run.HasStopped()) break;
    at = end == kNoMatch || end == at ? at + 1 : end;
  }
  return {!run.IsExhausted(), matches, run.steps()};
}

}  // namespace meridian::redis
