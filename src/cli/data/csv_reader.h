// Splits CSV (RFC 4180) into rows. LF, CRLF and CR all end a row, except within quotes.
//
//     for (CsvReader reader(text, ';'); !reader.at_end();) Use(reader.Next());
//
// A quote within an unquoted field (5" disk) is text, but text after a closing quote is an error.
// libcsv is not used because it can only accept both or refuse both.

#pragma once

#include <cstdint>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"

namespace meridian::cli {

struct CsvField {
  Bytes text;
  bool is_quoted = false;
  friend bool operator==(const CsvField&, const CsvField&) = default;
};

struct CsvRow {
  std::uint64_t line = 0;        // The line on which it begins.
  std::vector<CsvField> fields;  // There is at least one.
};

class CsvReader {
 public:
  CsvReader(ByteView text, char delimiter) : rest_(text), delimiter_(delimiter) {}

  bool at_end() const { return rest_.empty(); }
  std::uint64_t line() const { return line_; }
  void set_delimiter(char delimiter) { delimiter_ = delimiter; }

  Result<CsvRow> Next();
  // These two ignore quotes.
  ByteView PeekLine() const { return rest_.substr(0, rest_.find_first_of("\r\n")); }
  void SkipLine();

 private:
  bool Consume(char symbol);
  ByteView TakeUnquoted();
  Result<CsvField> TakeField();

  ByteView rest_;
  char delimiter_;
  std::uint64_t line_ = 1;
};

}  // namespace meridian::cli
