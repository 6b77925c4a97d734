#include "cli/data/csv_reader.h"

#include "cli/data/text_file.h"

namespace meridian::cli {

Result<CsvRow> CsvReader::Next() {
  CsvRow row{line_, {}};
  // Files that were joined with `cat` have a mark before each header.
  if (rest_.starts_with(kUtf8Mark)) rest_.remove_prefix(kUtf8Mark.size());
  do {
    Result<CsvField> field = TakeField();
    if (!field) return field.failure();
    row.fields.push_back(std::move(*field));
  } while (Consume(delimiter_));
  SkipLine();
  return row;
}

void CsvReader::SkipLine() {
  rest_.remove_prefix(PeekLine().size());
  Consume('\r');
  Consume('\n');
  ++line_;
}

bool CsvReader::Consume(char symbol) {
  if (!rest_.starts_with(symbol)) return false;
  rest_.remove_prefix(1);
  return true;
}

ByteView CsvReader::TakeUnquoted() {
  const ByteView text = rest_.substr(0, rest_.find_first_of(Bytes{delimiter_, '\r', '\n'}));
  rest_.remove_prefix(text.size());
  return text;
}

Result<CsvField> CsvReader::TakeField() {
  if (!Consume('"')) return CsvField{Bytes(TakeUnquoted()), false};
  Bytes text;
  for (;; text += '"') {
    const std::size_t quote = rest_.find('"');
    if (quote == ByteView::npos) return BadLine(line_, "a quote opens here and is never closed");
    text += rest_.substr(0, quote);
    rest_.remove_prefix(quote + 1);
    if (!Consume('"')) break;
  }
  if (const ByteView after = TakeUnquoted(); !TrimSpace(after).empty()) {
    return BadLine(line_, "the quoted field " + Excerpt(text) + " is followed by " +
                              Excerpt(after) + "; within quotes, write a quote as \"\"");
  }
  line_ += CountLineEnds(text);
  return CsvField{std::move(text), true};
}

}  // namespace meridian::cli
