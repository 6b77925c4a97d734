#include "cli/data/text_file.h"

#include <iconv.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <nlohmann/json.hpp>

#include "base/printable.h"
#include "base/utf8.h"
#include "io/process/files.h"

namespace meridian::cli {
namespace {

// The first mark begins with the third, so their order matters.
constexpr std::pair<ByteView, const char*> kByteOrderMarks[] = {{{"\xff\xfe\0\0", 4}, "UTF-32LE"},
                                                                {{"\0\0\xfe\xff", 4}, "UTF-32BE"},
                                                                {"\xff\xfe", "UTF-16LE"},
                                                                {"\xfe\xff", "UTF-16BE"}};

Result<Bytes> ConvertToUtf8(Bytes bytes, const std::string& encoding) {
  auto* const converter = iconv_open("UTF-8", encoding.c_str());
  if (reinterpret_cast<std::intptr_t>(converter) == -1) {
    return Fail(ErrorCode::kInvalidArgument,
                "unknown encoding " + Excerpt(encoding) +
                    "; `iconv --list` shows the names, such as windows-1252, latin1 and utf-16le");
  }
  Bytes text;
  std::array<char, 4096> piece{};
  char* in = bytes.data();
  std::size_t unread = bytes.size();
  // A last call without input brings out a letter that was waiting for its accent.
  for (bool is_last = false, is_valid = true; !is_last && is_valid;) {
    is_last = unread == 0;
    char* out = piece.data();
    std::size_t room = piece.size();
    is_valid = iconv(converter, is_last ? nullptr : &in, &unread, &out, &room) != SIZE_MAX ||
               errno == E2BIG;
    text.append(piece.data(), out);
  }
  iconv_close(converter);
  if (unread == 0) return text;
  return BadLine(CountLineEnds(text) + 1, "this is not valid " + encoding);
}

}  // namespace

Result<Bytes> ReadInput(const std::string& path) {
  return path == "-" ? io::ReadStandardInput() : io::ReadFile(path);
}

std::string InputName(const std::string& path) {
  return path == "-" ? "standard input" : Printable(path);
}

Result<Bytes> DecodeText(Bytes bytes, const std::string& encoding) {
  if (bytes.starts_with(kUtf8Mark)) return std::move(bytes.erase(0, kUtf8Mark.size()));
  for (const auto& [mark, named] : kByteOrderMarks) {
    if (bytes.starts_with(mark))
      return ConvertToUtf8(std::move(bytes.erase(0, mark.size())), named);
  }
  if (encoding.empty()) return bytes;
  return ConvertToUtf8(std::move(bytes), encoding);
}

Result<Done> RequireUtf8(ByteView text, ByteView advice) {
  const std::size_t bad = std::min(Utf8Prefix(text), text.find('\0'));
  if (bad == text.size()) return Done{};
  return BadLine(CountLineEnds(text.substr(0, bad)) + 1,
                 "byte " + Excerpt(text.substr(bad, 1)) + " is not UTF-8 text; " + Bytes(advice));
}

Result<Done> RequireJson(ByteView json, std::uint64_t first_line) {
  try {
    const auto parsed = nlohmann::json::parse(json);
    return Done{};
  } catch (const nlohmann::json::parse_error& error) {
    const ByteView before = json.substr(0, error.byte - 1);
    const ByteView line = before.substr(before.find_last_of("\r\n") + 1);
    const auto column = std::ranges::count_if(line, [](char c) { return (c & 0xc0) != 0x80; }) + 1;
    // The library's text has its own position before the cause, and unbounded input after it.
    ByteView cause = error.what();
    cause = cause.substr(0, cause.find("; last read"));
    if (const auto dash = cause.find(" - "); dash != ByteView::npos) cause.remove_prefix(dash + 3);
    return BadLine(first_line + CountLineEnds(before),
                   "invalid JSON at column " + std::to_string(column) + ": " + Bytes(cause));
  } catch (const nlohmann::json::out_of_range&) {
    return BadLine(first_line, "the JSON that begins here has a number that is too large");
  }
}

Result<std::string> ReadTokenFile(const std::string& path, const std::string& what) {
  Result<Bytes> bytes = io::ReadFile(path);
  if (!bytes) return bytes;
  const auto in_file = [&path](const Error& error) {
    return Fail(error.code, Printable(path) + ": " + error.message);
  };
  const Result<Bytes> text = DecodeText(std::move(*bytes));
  if (!text) return in_file(text.error());
  for (LineReader lines(*text); lines.Next();) {
    const ByteView token = TrimSpace(lines.text());
    if (token.empty()) continue;
    const auto fits_in_url = [](char c) { return c > ' ' && c <= '~' && c != '#' && c != '&'; };
    if (std::ranges::all_of(token, fits_in_url)) return Bytes(token);
    return in_file(BadLine(lines.number(), Excerpt(token) + " is not a " + what).error);
  }
  return std::string();
}

LineReader::LineReader(ByteView text)
    : rest_(text), separator_(text.find('\n') == ByteView::npos ? '\r' : '\n') {}

bool LineReader::Next() {
  const std::size_t end = rest_.find(separator_);
  line_ = rest_.substr(0, end == ByteView::npos ? end : end + 1);
  rest_.remove_prefix(line_.size());
  ++number_;
  return !line_.empty();
}

ByteView LineReader::text() const {
  ByteView line = line_;
  if (line.ends_with('\n')) line.remove_suffix(1);
  if (line.ends_with('\r')) line.remove_suffix(1);
  return line;
}

Failure BadLine(std::uint64_t number, const std::string& cause) {
  return Fail(ErrorCode::kCorrupt, "line " + std::to_string(number) + ": " + Printable(cause));
}

std::uint64_t CountLineEnds(ByteView text) {
  std::uint64_t count = 0;
  char previous = 0;
  for (const char c : text) {
    if (c == '\r' || (c == '\n' && previous != '\r')) ++count;
    previous = c;
  }
  return count;
}

ByteView TrimSpace(ByteView text) {
  static constexpr ByteView kSpace = " \t\r\n";
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(kSpace)));
  return text.substr(0, text.find_last_not_of(kSpace) + 1);
}

std::string Excerpt(ByteView text) {
  std::size_t size = 60;
  if (text.size() <= size) return '\'' + Printable(text) + '\'';
  while (size > 0 && (text[size] & 0xc0) == 0x80) --size;
  return '\'' + Printable(text.substr(0, size)) + "...'";
}

}  // namespace meridian::cli
