#include "redis/reply.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdlib>
#include <string>

#include "base/double_text.h"
#include "base/joined.h"

namespace meridian::redis {

namespace {

// A line of one number, such as ":7" or "$100", with its end.
class NumberLine {
 public:
  template <class Number>
  NumberLine(char kind, Number number) {
    bytes_[0] = kind;
    char* end = std::to_chars(&bytes_[1], &bytes_[kBytesMax - 2], number).ptr;
    *end++ = '\r';
    *end++ = '\n';
    size_ = static_cast<std::size_t>(end - bytes_.data());
  }
  ByteView text() const { return {bytes_.data(), size_}; }

 private:
  static constexpr std::size_t kBytesMax = 24;
  std::array<char, kBytesMax> bytes_{};
  std::size_t size_ = 0;
};

}  // namespace

void Reply::Line(char kind, ByteView text) {
  bytes_ += kind;
  bytes_ += text;
  bytes_ += "\r\n";
}

void Reply::Simple(ByteView word) {
  Line('+', word);
}

void Reply::Error(ByteView text) {
  Bytes line(text);
  std::ranges::replace_if(
      line, [](char c) { return c == '\r' || c == '\n'; }, ' ');
  Line('-', line);
}

void Reply::Fail(ByteView text) {
  rest_.clear();
  bytes_.clear();
  Error(text);
}

void Reply::Integer(std::int64_t number) {
  Append(NumberLine(':', number).text());
}

void Reply::Boolean(bool is_true) {
  resp_ == Resp::k3 ? Line('#', is_true ? "t" : "f") : Integer(is_true ? 1 : 0);
}

void Reply::Double(double number) {
  const Bytes text = FullText(number);
  resp_ == Resp::k3 ? Line(',', text) : Text(text);
}

void Reply::BigNumber(ByteView digits) {
  resp_ == Resp::k3 ? Line('(', digits) : Text(digits);
}

void Reply::Text(ByteView bytes) {
  const NumberLine length('$', bytes.size());
  AppendJoined(bytes_, length.text(), bytes, "\r\n");
}

void Reply::Page(ByteView text) {
  if (resp_ == Resp::k2) return Text(text);
  constexpr ByteView kPlain = "txt:";
  Line('=', std::to_string(text.size() + kPlain.size()));
  bytes_ += kPlain;
  bytes_ += text;
  bytes_ += "\r\n";
}

void Reply::Null() {
  bytes_ += resp_ == Resp::k3 ? "_\r\n" : "$-1\r\n";
}

void Reply::NullArray() {
  bytes_ += resp_ == Resp::k3 ? "_\r\n" : "*-1\r\n";
}

void Reply::Array(std::size_t entries) {
  Append(NumberLine('*', entries).text());
}

void Reply::Map(std::size_t pairs) {
  if (resp_ == Resp::k3) return Append(NumberLine('%', pairs).text());
  Array(2 * pairs);
}

void Reply::Set(std::size_t members) {
  if (resp_ == Resp::k3) return Append(NumberLine('~', members).text());
  Array(members);
}

void Reply::Push(std::size_t entries) {
  Line(resp_ == Resp::k3 ? '>' : '*', std::to_string(entries));
}

std::size_t Reply::size() const {
  std::size_t size = bytes_.size();
  for (const Bytes& reply : rest_) size += reply.size();
  return size;
}

std::size_t Reply::CountNullValues() const {
  const auto is_null = [](ByteView value) {
    return value.size() > 1 && (value[0] == '_' || (value[0] == '$' && value[1] == '-'));
  };
  auto nulls = static_cast<std::size_t>(std::ranges::count_if(rest_, is_null));
  for (std::size_t at = bytes_.find('\n') + 1; at != 0 && at < bytes_.size();) {
    const bool is_absent = is_null(ByteView(bytes_).substr(at));
    const std::size_t skipped = is_absent ? 0 : std::strtoull(&bytes_[at + 1], nullptr, 10) + 2;
    nulls += is_absent ? 1 : 0;
    at = bytes_.find('\n', at) + 1 + skipped;
  }
  return nulls;
}

Bytes Reply::Take() {
  for (const Bytes& reply : rest_) bytes_ += reply;
  rest_.clear();
  return std::move(bytes_);
}

void Reply::MoveTo(ReplyQueue& queue) {
  const std::size_t rest_bytes = size() - bytes_.size();
  queue.Push(std::move(bytes_));
  if (rest_bytes == 0) return rest_.clear();
  queue.Expect(rest_bytes);
  for (Bytes& reply : std::exchange(rest_, {})) queue.Push(std::move(reply));
}

}  // namespace meridian::redis
