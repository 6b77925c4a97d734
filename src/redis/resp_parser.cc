#include "redis/resp_parser.h"

#include <algorithm>
#include <utility>

#include "base/http_request_line.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

constexpr std::size_t kUsualWords = 16;
constexpr std::ptrdiff_t kUsualDigitsMax = 9;
constexpr std::size_t kLineMax = 16 * 1024;
constexpr std::int64_t kStrangersWords = 10;
constexpr std::int64_t kStrangersBytes = 16'384;
constexpr std::size_t kLineEnd = 2;  // "\r\n"

bool IsBlank(char c) {
  return c == ' ' || (c >= '\t' && c <= '\r') || c == '\0';
}

int DigitOf(char c) {
  if (c >= '0' && c <= '9') return c - '0';
  if (c >= 'a' && c <= 'f') return c - 'a' + 10;
  if (c >= 'A' && c <= 'F') return c - 'A' + 10;
  return -1;
}

// What stands for a byte after a backslash; moves `at` to its last character.
char Escaped(ByteView line, std::size_t& at) {
  const char c = line[at];
  if (c == 'x' && at + 2 < line.size() && DigitOf(line[at + 1]) >= 0 &&
      DigitOf(line[at + 2]) >= 0) {
    at += 2;
    return static_cast<char>(DigitOf(line[at - 1]) * 16 + DigitOf(line[at]));
  }
  switch (c) {
    case 'n': return '\n';
    case 'r': return '\r';
    case 't': return '\t';
    case 'b': return '\b';
    case 'a': return '\a';
    default: return c;
  }
}

// From `at` to behind the closing quote, which a blank must follow; false: there is none.
bool ReadQuoted(ByteView line, std::size_t& at, Bytes& word) {
  const char quote = line[at++];
  for (; at < line.size(); ++at) {
    if (line[at] == quote) return ++at == line.size() || IsBlank(line[at]);
    const bool escapes = line[at] == '\\' && at + 1 < line.size();
    if (escapes && quote == '"') {
      word += Escaped(line, ++at);
    } else if (escapes && line[at + 1] == '\'') {
      word += line[++at];
    } else {
      word += line[at];
    }
  }
  return false;
}

}  // namespace

// A command that is too large for one step may still run in parts, so it gets room for one more
// value.
RespLimits RespLimits::Of(const CommandLimits& limits) {
  static constexpr std::size_t kBytesOfNames = std::size_t{64} << 10;
  const std::size_t word =
      std::min(std::max(limits.value_bytes, limits.key_bytes), limits.word_bytes());
  return {limits.words(), word + 1, limits.word_bytes() + word + kBytesOfNames};
}

std::optional<std::vector<Bytes>> SplitWords(ByteView line) {
  std::vector<Bytes> words;
  std::size_t at = 0;
  for (;;) {
    while (at < line.size() && IsBlank(line[at])) ++at;
    if (at == line.size()) return words;
    Bytes& word = words.emplace_back();
    while (at < line.size() && !IsBlank(line[at])) {
      if (line[at] != '"' && line[at] != '\'') {
        word += line[at++];
      } else if (!ReadQuoted(line, at, word)) {
        return std::nullopt;
      }
    }
  }
}

void RespParser::Append(ByteView bytes) {
  buffer_.erase(0, at_);
  scanned_ -= std::min(scanned_, at_);
  at_ = 0;
  buffer_ += bytes;
}

std::optional<RespParser::Command> RespParser::Next() {
  while (error_.empty() && Step()) {
    if (!std::exchange(is_whole_, false)) continue;
    bytes_ = 0;
    return std::exchange(command_, {});
  }
  return std::nullopt;
}

bool RespParser::Step() {
  if (words_left_ == 0) return ReadStart();
  return word_left_ ? ReadWord() : ReadLength();
}

bool RespParser::Refuse(std::string error) {
  error_ = "Protocol error: " + std::move(error);
  return false;
}

std::optional<ByteView> RespParser::Line(const char* what) {
  const std::size_t end = buffer_.find('\n', std::max(at_, scanned_));
  const std::size_t size = (end == std::string::npos ? buffer_.size() : end) - at_;
  if (size > kLineMax) {
    Refuse(std::string("too big ") + what);
    return std::nullopt;
  }
  scanned_ = buffer_.size();
  if (end == std::string::npos) return std::nullopt;
  scanned_ = end + 1;
  ByteView line(buffer_.data() + at_, size);
  at_ = end + 1;
  if (line.ends_with('\r')) line.remove_suffix(1);
  return line;
}

bool RespParser::ReadStart() {
  if (at_ == buffer_.size()) return false;
  if (buffer_[at_] == '*') return ReadCount();
  const std::optional<ByteView> line = Line("inline request");
  return line && ReadInline(*line);
}

// Nearly every such line is a few digits, and has arrived whole.
std::optional<std::int64_t> RespParser::NumberInLine(const char* what, const char* if_invalid) {
  const char* const first = buffer_.c_str() + at_ + 1;
  const char* end = first;
  std::int64_t usual = 0;
  for (; end - first < kUsualDigitsMax && *end >= '0' && *end <= '9'; ++end)
    usual = 10 * usual + (*end - '0');
  if (end != first && *first != '0' && end[0] == '\r' && end[1] == '\n') {
    at_ += 1 + static_cast<std::size_t>(end - first) + kLineEnd;
    return usual;
  }
  const std::optional<ByteView> line = Line(what);
  const std::optional<std::int64_t> number = line ? IntegerIn(line->substr(1)) : std::nullopt;
  if (line && !number) Refuse(if_invalid);
  return number;
}

bool RespParser::ReadInline(ByteView line) {
  static constexpr const char* kNoHttp = "this port speaks the Redis protocol, not HTTP";
  if (IsHttpRequestLine(line)) return Refuse(kNoHttp);
  if (IsTlsHandshake(line)) return Refuse("this port speaks no TLS");
  std::optional<std::vector<Bytes>> words = SplitWords(line);
  if (!words) return Refuse("unbalanced quotes in request");
  if (!words->empty() && (IsWord(words->front(), "post") || IsWord(words->front(), "host:")))
    return Refuse(kNoHttp);
  command_.words = std::move(*words);
  is_whole_ = !command_.words.empty();
  return true;
}

bool RespParser::ReadCount() {
  static constexpr const char* kInvalid = "invalid multibulk length";
  const std::optional<std::int64_t> count = NumberInLine("mbulk count string", kInvalid);
  if (!count) return false;
  if (*count > INT32_MAX) return Refuse(kInvalid);
  if (limits_.is_for_strangers && *count > kStrangersWords) {
    return Refuse("unauthenticated multibulk length");
  }
  words_left_ = static_cast<std::size_t>(std::max<std::int64_t>(*count, 0));
  command_.words.reserve(std::min(words_left_, kUsualWords));
  return true;
}

bool RespParser::ReadLength() {
  if (at_ == buffer_.size()) return false;
  if (buffer_[at_] != '$') return Refuse(std::string("expected '$', got '") + buffer_[at_] + '\'');
  static constexpr const char* kInvalid = "invalid bulk length";
  const std::optional<std::int64_t> length = NumberInLine("bulk count string", kInvalid);
  if (!length) return false;
  if (*length < 0 || *length > static_cast<std::int64_t>(limits_.skipped_bytes_max))
    return Refuse(kInvalid);
  if (limits_.is_for_strangers && *length > kStrangersBytes) {
    return Refuse("unauthenticated bulk length");
  }
  const auto size = static_cast<std::size_t>(*length);
  skips_ = size > limits_.word_bytes_max || bytes_ + size > limits_.command_bytes_max ||
           command_.words.size() >= limits_.words_max;
  command_.longest_word_bytes = std::max(command_.longest_word_bytes, size);
  command_.is_too_large |= skips_;
  const std::size_t here = skips_ ? 0 : std::min(size, buffer_.size() - at_);
  if (!skips_) command_.words.emplace_back(buffer_.data() + at_, here);
  at_ += here;
  bytes_ += here;
  word_left_ = size - here + kLineEnd;
  return ReadWord();
}

bool RespParser::ReadWord() {
  // The last two bytes end the line, whatever they are: as Redis has it.
  const std::size_t here = std::min(*word_left_, buffer_.size() - at_);
  const std::size_t wanted = *word_left_ - std::min(*word_left_, kLineEnd);
  const std::size_t taken = std::min(here, wanted);
  if (!skips_ && taken != 0) {
    command_.words.back().append(buffer_, at_, taken);
    bytes_ += taken;
  }
  at_ += here;
  *word_left_ -= here;
  if (*word_left_ != 0) return false;
  word_left_.reset();
  is_whole_ = --words_left_ == 0;
  return true;
}

}  // namespace meridian::redis
