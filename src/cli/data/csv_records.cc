#include "cli/data/csv_records.h"

#include <algorithm>
#include <cctype>
#include <nlohmann/json.hpp>
#include <set>

#include "cli/data/csv_reader.h"
#include "cli/data/text_file.h"

namespace meridian::cli {
namespace {

constexpr ByteView kCsvDelimiters = ",;\t";
constexpr int kTitleLinesMax = 20;

// pandas and R write the index of a table as its first column, without a name.
enum class CsvIndex : std::uint8_t { kNone, kRowNumbers, kLabels };

struct CsvLayout {
  CsvRow header;
  std::size_t key = 0;
  std::optional<std::size_t> value;  // Without it, the value is the row as JSON.
  bool drops_columns = false;
  bool is_padded = false;  // The header has spaces around a name.
  CsvIndex index = CsvIndex::kNone;
};

bool IsPadded(const CsvField& field) {
  return !field.is_quoted && TrimSpace(field.text).size() != field.text.size();
}

bool IsBlankField(const CsvField& field) {
  return TrimSpace(field.text).empty();
}

std::vector<std::size_t> ColumnsNamed(const CsvRow& header, ByteView name) {
  const auto lower = [](unsigned char c) { return std::tolower(c); };
  std::vector<std::size_t> columns;
  for (std::size_t i = 0; i < header.fields.size(); ++i) {
    if (std::ranges::equal(TrimSpace(header.fields[i].text), TrimSpace(name), {}, lower, lower)) {
      columns.push_back(i);
    }
  }
  return columns;
}

// The delimiters with which the next row has the key column and at least one more.
Bytes FittingDelimiters(const CsvReader& reader, ByteView delimiters, ByteView key) {
  Bytes fitting;
  for (const char delimiter : delimiters) {
    CsvReader trial = reader;
    trial.set_delimiter(delimiter);
    const Result<CsvRow> row = trial.Next();
    if (row && row->fields.size() > 1 && !ColumnsNamed(*row, key).empty()) fitting += delimiter;
  }
  return fitting;
}

std::optional<std::uint64_t> FindHeaderLine(CsvReader reader, ByteView delimiters, ByteView key) {
  for (int i = 0; i <= kTitleLinesMax; ++i, reader.SkipLine()) {
    if (!FittingDelimiters(reader, delimiters, key).empty()) return reader.line();
  }
  return std::nullopt;
}

// Moves to the header. Returns the possible delimiters, of which Excel's "sep=;" names one.
ByteView SkipToHeader(CsvReader& reader, std::uint64_t header_line) {
  ByteView delimiters = kCsvDelimiters;
  for (; !reader.at_end(); reader.SkipLine()) {
    const ByteView line = reader.PeekLine();
    if (line.size() == 5 && line.starts_with("sep=")) {
      delimiters = line.substr(4);
    } else if (reader.line() >= header_line && line.find_first_not_of(" ,;\t") != ByteView::npos) {
      break;
    }
  }
  return delimiters;
}

Result<char> ChooseDelimiter(const CsvReader& reader, ByteView delimiters, ByteView key) {
  const Bytes fitting = FittingDelimiters(reader, delimiters, key);
  if (fitting.size() == 1) return fitting[0];
  const auto refuse = [&reader](const std::string& cause) {
    return BadLine(reader.line(), "the header " + Excerpt(reader.PeekLine()) + ' ' + cause);
  };
  if (!fitting.empty()) return refuse("fits several delimiters; put its names in quotes");
  if (const auto later = FindHeaderLine(reader, delimiters, key)) {
    const std::string line = std::to_string(*later);
    return refuse("has no column " + Excerpt(key) + ", but line " + line +
                  " has; pass --header-line " + line +
                  " to start there, or name another --key-column or --format");
  }
  if (reader.PeekLine().find_first_of(delimiters) == ByteView::npos) {
    return refuse(
        "has one column; separate columns by commas, semicolons or tabs, or remove this line if "
        "JSON Lines follow it");
  }
  return refuse("has no column " + Excerpt(key) +
                "; pass --key-column NAME with --value-column NAME or --row-as-json, or add the "
                "header if the file has none");
}

Result<CsvLayout> CsvLayoutOf(const CsvRow& header, ByteView key, const ColumnOptions& options) {
  const Bytes value = options.value_column.value_or("value");
  const auto keys = ColumnsNamed(header, key);
  const auto values = ColumnsNamed(header, value);
  const auto twice = [&header](ByteView name) {
    return BadLine(header.line, "several columns are named " + Excerpt(name) + "; rename one");
  };
  if (keys.size() > 1) return twice(key);
  CsvLayout layout{header, keys.front(), std::nullopt, options.value_column.has_value(),
                   std::ranges::any_of(header.fields, IsPadded)};
  std::set<ByteView> names;
  std::string listed;
  for (const CsvField& field : header.fields) {
    if (IsBlankField(field)) continue;
    const ByteView name = TrimSpace(field.text);
    if (!names.insert(name).second && options.row_as_json) return twice(name);
    listed += (listed.empty() ? "" : ", ") + Excerpt(name);
  }
  if (options.row_as_json) return layout;
  if (values.size() > 1) return twice(value);
  std::string cause = "there is no column " + Excerpt(value);
  if (!values.empty()) {
    layout.value = values.front();
    names.erase(TrimSpace(header.fields[layout.key].text));
    names.erase(TrimSpace(header.fields[values.front()].text));
    if (names.empty() || layout.drops_columns) return layout;
    cause = "column " + Excerpt(*names.begin()) + " would be lost";
  }
  return BadLine(header.line, cause + "; pass --value-column with one of " + listed +
                                  ", or --row-as-json to store them all");
}

// `rows` stands after the header.
CsvIndex IndexOfTable(CsvReader rows, const CsvLayout& layout) {
  if (!IsBlankField(layout.header.fields.front()) || layout.key == 0 || layout.drops_columns) {
    return CsvIndex::kNone;
  }
  CsvIndex index = CsvIndex::kNone;
  while (!rows.at_end()) {
    const Result<CsvRow> row = rows.Next();
    if (!row) break;
    const ByteView label = TrimSpace(row->fields.front().text);
    if (label.find_first_not_of("0123456789") != ByteView::npos) return CsvIndex::kLabels;
    if (!label.empty()) index = CsvIndex::kRowNumbers;
  }
  return index;
}

// A row may leave out its last fields, which are then empty. One field that holds another delimiter
// is more likely a whole row of another dialect.
Result<Done> FillShortRow(CsvRow& row, const CsvLayout& layout, std::string& notice) {
  const std::size_t columns = layout.header.fields.size();
  if (row.fields.size() >= columns) return Done{};
  const CsvField& first = row.fields.front();
  if (row.fields.size() == 1 && !first.is_quoted &&
      first.text.find_first_of(kCsvDelimiters) != Bytes::npos) {
    return BadLine(row.line, Excerpt(first.text) +
                                 " has another delimiter than the header; if it is one field, put "
                                 "it in quotes");
  }
  if (notice.empty()) {
    notice = "line " + std::to_string(row.line) +
             " is the first with fewer fields than the header; missing fields are read as empty";
  }
  row.fields.resize(columns);
  return Done{};
}

Result<Done> CheckCsvRow(const CsvRow& row, const CsvLayout& layout) {
  const std::vector<CsvField>& names = layout.header.fields;
  if (row.fields.size() != names.size()) {
    return BadLine(row.line, "the header has " + std::to_string(names.size()) +
                                 " fields and this row has " + std::to_string(row.fields.size()) +
                                 "; a field with a delimiter or a line break needs quotes");
  }
  if (row.fields == names) return BadLine(row.line, "the header is repeated; remove this line");
  if (row.fields[layout.key].text.empty()) return BadLine(row.line, "the key is empty");
  for (std::size_t i = 0; i < names.size(); ++i) {
    const CsvField& field = row.fields[i];
    const bool is_chosen = i == layout.key || i == layout.value;
    if (!is_chosen && layout.drops_columns) continue;
    if (i == 0 && layout.index == CsvIndex::kRowNumbers) continue;
    const bool is_kept_label = i == 0 && layout.index == CsvIndex::kLabels && !layout.value;
    if (!is_chosen && !is_kept_label && IsBlankField(names[i]) && !IsBlankField(field)) {
      return BadLine(row.line, Excerpt(field.text) + " is in column " + std::to_string(i + 1) +
                                   ", which has no name; name it" +
                                   (layout.value ? ", or pass --value-column" : " or delete it"));
    }
    if (IsPadded(field) && (layout.is_padded || TrimSpace(field.text).starts_with('"'))) {
      return BadLine(row.line, "the spaces around " + Excerpt(field.text) +
                                   " may be padding or data; remove them, or put them in quotes");
    }
  }
  return Done{};
}

Bytes CsvRowAsJson(const CsvRow& row, const CsvLayout& layout) {
  auto object = nlohmann::ordered_json::object();
  if (layout.index == CsvIndex::kLabels) object[""] = row.fields.front().text;
  for (std::size_t i = 0; i < row.fields.size(); ++i) {
    const Bytes name(TrimSpace(layout.header.fields[i].text));
    if (!name.empty()) object[name] = row.fields[i].text;
  }
  return object.dump();
}

}  // namespace

bool HasCsvHeader(ByteView text) {
  CsvReader reader(text, ',');
  const ByteView delimiters = SkipToHeader(reader, 1);
  return FindHeaderLine(reader, delimiters, "key").has_value();
}

Result<Records> ParseCsv(ByteView text, const ColumnOptions& options) {
  if (const auto valid = RequireUtf8(text, kEncodingAdvice); !valid) return valid.failure();
  CsvReader reader(text, ',');
  const ByteView delimiters = SkipToHeader(reader, options.header_line.value_or(1));
  Records found;
  if (reader.at_end()) return found;
  const Bytes key = options.key_column.value_or("key");
  const Result<char> delimiter = ChooseDelimiter(reader, delimiters, key);
  if (!delimiter) return delimiter.failure();
  reader.set_delimiter(*delimiter);
  Result<CsvLayout> layout = CsvLayoutOf(*reader.Next(), key, options);
  if (!layout) return layout.failure();
  layout->index = IndexOfTable(reader, *layout);
  while (!reader.at_end()) {
    Result<CsvRow> row = reader.Next();
    if (!row) return row.failure();
    if (std::ranges::all_of(row->fields, IsBlankField)) continue;
    if (const auto full = FillShortRow(*row, *layout, found.notice); !full) return full.failure();
    if (const auto valid = CheckCsvRow(*row, *layout); !valid) return valid.failure();
    Bytes value = layout->value ? row->fields[*layout->value].text : CsvRowAsJson(*row, *layout);
    found.records.push_back({row->fields[layout->key].text, std::move(value), {}, row->line});
  }
  if (layout->index == CsvIndex::kRowNumbers) {
    found.notice += std::string(found.notice.empty() ? "" : "; ") +
                    "column 1 has no name and is left out as row numbers (name it to keep it)";
  }
  return found;
}

}  // namespace meridian::cli
