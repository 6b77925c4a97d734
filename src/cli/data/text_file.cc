#include "cli/data/text_file.h"

#include <algorithm>
#include <boost/locale/utf.hpp>
#include <iterator>
#include <nlohmann/json.hpp>

#include "base/printable.h"
#include "base/utf8.h"
#include "io/process/files.h"

namespace meridian::cli {
namespace {

Result<Bytes> DecodeUtf16(ByteView bytes, bool is_big_endian) {
  namespace utf = boost::locale::utf;
  std::u16string units;
  for (; bytes.size() >= 2; bytes.remove_prefix(2)) {
    const auto high = static_cast<unsigned char>(bytes[is_big_endian ? 0 : 1]);
    const auto low = static_cast<unsigned char>(bytes[is_big_endian ? 1 : 0]);
    units += static_cast<char16_t>(high << 8 | low);
  }
  Bytes text;
  for (auto at = units.begin(); at != units.end();) {
    const utf::code_point point = utf::utf_traits<char16_t>::decode(at, units.end());
    if (point == utf::illegal || point == utf::incomplete) {
      return BadLine(CountLineEnds(text) + 1, "invalid UTF-16: an unpaired surrogate");
    }
    utf::utf_traits<char>::encode(point, std::back_inserter(text));
  }
  if (bytes.empty()) return text;
  return BadLine(CountLineEnds(text) + 1, "invalid UTF-16: the file ends within a character");
}

}  // namespace

Result<Bytes> ReadInput(const std::string& path) {
  return path == "-" ? io::ReadStandardInput() : io::ReadFile(path);
}

std::string InputName(const std::string& path) {
  return path == "-" ? "standard input" : Printable(path);
}

Result<Bytes> DecodeText(Bytes bytes) {
  if (bytes.starts_with(ByteView("\xff\xfe\0\0", 4))) {
    return BadLine(1, "UTF-32 is not supported; save the file as UTF-8");
  }
  if (bytes.starts_with("\xff\xfe") || bytes.starts_with("\xfe\xff")) {
    return DecodeUtf16(ByteView(bytes).substr(2), bytes[0] == '\xfe');
  }
  if (bytes.starts_with(kUtf8Mark)) bytes.erase(0, kUtf8Mark.size());
  return bytes;
}

Result<Done> RequireUtf8(ByteView text) {
  const std::size_t bad = std::min(Utf8Prefix(text), text.find('\0'));
  if (bad == text.size()) return Done{};
  if (text.starts_with("\x1f\x8b")) return BadLine(1, "this is a gzip file; decompress it first");
  if (text.starts_with("PK\3\4")) {
    return BadLine(1, "this is a workbook or a ZIP archive; save it as CSV, or extract it");
  }
  return BadLine(CountLineEnds(text.substr(0, bad)) + 1,
                 "byte " + Excerpt(text.substr(bad, 1)) +
                     " is not UTF-8 text, so the file may be " +
                     (text[bad] == '\0' ? "UTF-16" : "Windows-1252") + "; save it as UTF-8");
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
