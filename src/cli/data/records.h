// Reads many records from one text: what `meridian load` writes and `meridian verify` compares.
//
//     csv    a table with a header (cli/data/csv_records.h)
//     jsonl  {"key": "...", "value": "..."} on each line; also "encoding" and "context", as in HTTP
//            or, with ColumnOptions, any document on each line (cli/data/json_documents.h)
//     lines  key<TAB>value on each line
//     dpkg   paragraphs of `apt-cache dumpavail`, each stored under "name/version"
//
// A key that comes again replaces the earlier record, so that what is loaded does not depend on the
// order in which a store takes writes in flight; how often that was is told. The byte-order mark
// that some editors put in front of UTF-8 is no part of the first key. All is held in memory.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"

namespace meridian::cli {

enum class RecordFormat : std::uint8_t { kDpkg, kLines, kJsonLines, kCsv };

inline constexpr ByteView kEncodingAdvice =
    "the file must be plain text; pass its --encoding, such as windows-1252, or save it as UTF-8";

// These choose among the columns of a table, or the members of a JSON document.
struct ColumnOptions {
  std::optional<std::string> key_column = {};    // "key" by default
  std::optional<std::string> value_column = {};  // "value" by default
  std::optional<std::uint32_t> header_line = {};
  bool row_as_json = false;

  bool is_given() const { return key_column || value_column || header_line || row_as_json; }
};

struct Record {
  Bytes key;
  Bytes value;
  std::string context = {};  // what a load replaces; empty: nothing
  std::uint64_t line = 0;    // where it begins in its file
  friend bool operator==(const Record& a, const Record& b) {
    return a.key == b.key && a.value == b.value && a.context == b.context;
  }
};

struct Records {
  std::vector<Record> records;   // one a key, in the order of their last appearance
  std::uint64_t duplicates = 0;  // records that a later one of the same key replaced
  std::uint64_t bytes = 0;       // of keys and values
  std::string notice;            // for the user, if the file could have been meant otherwise
};

// kCorrupt with the number of the line that is not as the format says. Without a format,
// the content decides; any column option narrows that to CSV and JSON Lines.
Result<Records> ParseRecords(Bytes file, std::optional<RecordFormat> format,
                             const ColumnOptions& columns = {}, const std::string& encoding = "");

}  // namespace meridian::cli
