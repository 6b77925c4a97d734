// Text files as editors and spreadsheets save them: in any encoding, and with any line end.
//
//     Result<Bytes> text = DecodeText(bytes);
//     for (LineReader lines(*text); lines.Next();) Use(lines.number(), lines.text());
//
// Errors about a file's content begin with "line N: " and are safe to print.

#pragma once

#include <cstdint>
#include <string>

#include "base/bytes.h"
#include "base/result.h"

namespace meridian::cli {

inline constexpr ByteView kUtf8Mark = "\xef\xbb\xbf";

// The path "-" is standard input.
Result<Bytes> ReadInput(const std::string& path);
std::string InputName(const std::string& path);

// Converts to UTF-8 from the encoding that a byte-order mark names, or else from `encoding`, which
// is a name of iconv. The mark is removed. With neither, or the mark of UTF-8, the bytes stay.
Result<Bytes> DecodeText(Bytes bytes, const std::string& encoding = "");
// Refuses invalid UTF-8 and NUL bytes.
Result<Done> RequireUtf8(ByteView text, ByteView advice = "save the file as UTF-8");
// Says at which line and column `json` is malformed. It begins on `first_line` of its file.
Result<Done> RequireJson(ByteView json, std::uint64_t first_line);
// The token on the first line that is not blank; empty if there is none. `what` names it in errors.
Result<std::string> ReadTokenFile(const std::string& path, const std::string& what);

// Lines end in LF or CRLF. CR alone ends them only in a text without any LF, because formats
// without quoting may have it in a value.
class LineReader {
 public:
  explicit LineReader(ByteView text);

  bool Next();
  std::uint64_t number() const { return number_; }
  ByteView text() const;
  ByteView with_line_end() const { return line_; }

 private:
  ByteView rest_;
  char separator_;
  ByteView line_;
  std::uint64_t number_ = 0;
};

Failure BadLine(std::uint64_t number, const std::string& cause);
// LF, CRLF and CR count once each.
std::uint64_t CountLineEnds(ByteView text);
// Without the spaces, tabs and line ends around it.
ByteView TrimSpace(ByteView text);
// The start of a text in quotes, for an error message.
std::string Excerpt(ByteView text);

}  // namespace meridian::cli
