#include "cli/data/record_format.h"

#include <algorithm>

#include "cli/data/csv_records.h"
#include "cli/data/text_file.h"

namespace meridian::cli {
namespace {

// dpkg was the default, so this holds for its fields in any order. The first line alone may be a
// CSV header, above quoted paragraphs.
bool StartsDpkgParagraph(LineReader lines) {
  if (lines.text().starts_with("Package:")) return true;
  if (HasCsvHeader(lines.text())) return false;
  while (lines.Next() && !lines.text().empty()) {
    if (lines.text().starts_with("Package:")) return true;
  }
  return false;
}

// Column names are words. A record shows itself by a key such as user:1, or by a value that begins
// like a number or a JSON object.
bool MayBeHeader(ByteView line) {
  const std::size_t telltale = line.find_first_of("0123456789:{@");
  return telltale > line.find('\t') + 1;
}

// Tab-separated text without a known header is `lines`, unless something in it suggests a table.
Result<RecordFormat> DetectTabSeparated(LineReader lines) {
  const auto ambiguous = [](const LineReader& at, const std::string& doubt) {
    return BadLine(at.number(), Excerpt(at.text()) + ' ' + doubt +
                                    "; pass --format lines if each line is key<TAB>value, or "
                                    "--key-column NAME if the file has a header");
  };
  const LineReader first = lines;
  std::uint64_t count = 0;
  do {
    const ByteView line = lines.text();
    if (TrimSpace(line).empty()) continue;
    ++count;
    if (std::ranges::count(line, '\t') > 1) return ambiguous(lines, "has several tabs");
    if (line.starts_with('"') || line.find("\t\"") != ByteView::npos) {
      return ambiguous(lines, "has quotes that may be data or CSV quoting");
    }
  } while (lines.Next());
  if (count > 1 && MayBeHeader(first.text()))
    return ambiguous(first, "may be a header or a record");
  return RecordFormat::kLines;
}

}  // namespace

// A key with a hash tag, such as {user}:1, does not count.
bool StartsJson(ByteView text) {
  const ByteView line = text.substr(0, text.find_first_of("\r\n"));
  const std::size_t content = line.find_first_not_of("[{ \t");
  return line.find_first_of("[{") < content && (content == ByteView::npos || line[content] == '"');
}

Result<RecordFormat> DetectFormat(ByteView text) {
  LineReader lines(text);
  do {
    if (!lines.Next()) return RecordFormat::kDpkg;  // There are no records in any format.
  } while (TrimSpace(lines.text()).empty());
  const ByteView first = lines.text();
  if (StartsDpkgParagraph(lines)) return RecordFormat::kDpkg;
  if (const auto valid = RequireUtf8(text, kEncodingAdvice); !valid) return valid.failure();
  if (StartsJson(first)) return RecordFormat::kJsonLines;
  if (HasCsvHeader(text)) return RecordFormat::kCsv;
  if (first.find('\t') != ByteView::npos) return DetectTabSeparated(lines);
  if (first.starts_with('{')) return RecordFormat::kJsonLines;
  if (first.find_first_of(",;") != ByteView::npos) return RecordFormat::kCsv;
  return BadLine(lines.number(), "cannot tell the format from " + Excerpt(first) +
                                     "; expected a CSV header, a JSON object, key<TAB>value or a "
                                     "dpkg paragraph (see --format and --header-line)");
}

}  // namespace meridian::cli
