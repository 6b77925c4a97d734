#include "cli/data/records.h"

#include <map>
#include <optional>

#include "cli/data/csv_records.h"
#include "cli/data/json_documents.h"
#include "cli/data/record_format.h"
#include "cli/data/text_file.h"
#include "io/http/json_members.h"

namespace meridian::cli {
namespace {

// The rest of a line that begins with `field`, or nothing.
std::optional<ByteView> FieldOf(ByteView line, ByteView field) {
  if (line.substr(0, field.size()) != field) return std::nullopt;
  line.remove_prefix(field.size());
  while (!line.empty() && line.front() == ' ') line.remove_prefix(1);
  return line;
}

Result<Records> ParseDpkg(ByteView text) {
  Records found;
  for (LineReader lines(text); lines.Next();) {
    const std::uint64_t first = lines.number();
    const char* start = lines.text().data();
    std::size_t size = 0;
    std::optional<ByteView> name;
    std::optional<ByteView> version;
    for (; !lines.text().empty(); lines.Next()) {
      size += lines.with_line_end().size();
      if (const auto package = FieldOf(lines.text(), "Package:")) {
        if (name) return BadLine(lines.number(), "a second Package: needs an empty line before it");
        name = package;
      }
      if (!version) version = FieldOf(lines.text(), "Version:");
    }
    if (TrimSpace({start, size}).empty()) continue;
    if (!name || name->empty() || !version || version->empty()) {
      return BadLine(first, "a paragraph without Package: and Version:");
    }
    found.records.push_back({Bytes(*name) + '/' + Bytes(*version), Bytes(start, size), {}, first});
  }
  return found;
}

Result<Records> ParseLines(ByteView text) {
  // A sole record may have a CR in its value. An LF after it keeps that from ending the line.
  if (text.find('\n') == ByteView::npos && !text.ends_with('\r') &&
      text.rfind('\t') < text.find('\r')) {
    return ParseLines(Bytes(text) + '\n');
  }
  Records found;
  for (LineReader lines(text); lines.Next();) {
    const ByteView line = lines.text();
    const std::size_t tab = line.find('\t');
    if (tab == ByteView::npos || tab == 0) {
      if (TrimSpace(line).empty()) continue;
      return BadLine(lines.number(), "expected key<TAB>value, but " + Excerpt(line) +
                                         (tab == 0 ? " has no key" : " has no tab"));
    }
    const auto notice = [&](const char* doubt) {
      if (found.notice.empty()) found.notice = "line " + std::to_string(lines.number()) + doubt;
    };
    if (found.records.empty() && HasCsvHeader(line)) {
      notice(" is read as a record; if it is a header, pass --format csv");
    }
    if (line.find('\r') != ByteView::npos) notice(" has a CR that is read as data, not a line end");
    if (line.starts_with(kUtf8Mark))
      notice(" has a byte-order mark that is read as part of its key");
    found.records.push_back(
        {Bytes(line.substr(0, tab)), Bytes(line.substr(tab + 1)), {}, lines.number()});
  }
  return found;
}

// The same members as in a PUT over HTTP, and the key.
Result<Record> ParseJsonLine(ByteView line) {
  Result<io::JsonMembers> members = io::ReadMembers(line, {"key", "value", "encoding", "context"},
                                                    R"(expected {"key": "...", "value": "..."})");
  if (!members) return members.failure();
  const std::string key = (*members)["key"];
  if (key.empty()) return Fail(ErrorCode::kInvalidArgument, "there is no \"key\", or it is empty");
  const auto context = members->find("context");
  if (context != members->end() && context->second.empty()) {
    return Fail(ErrorCode::kInvalidArgument, "\"context\" is empty: leave it out");
  }
  Result<Bytes> value = io::TakeValue(*members);
  if (!value) return value.failure();
  return Record{key, std::move(*value), context == members->end() ? "" : context->second};
}

Result<Records> ParseJsonLines(ByteView text, const ColumnOptions& columns) {
  if (const auto valid = RequireUtf8(text, kEncodingAdvice); !valid) return valid.failure();
  Records found;
  for (LineReader lines(text); lines.Next();) {
    ByteView line = lines.text();
    // Files that were joined with `cat` have a mark before each of their first lines.
    if (line.starts_with(kUtf8Mark)) line.remove_prefix(kUtf8Mark.size());
    line = TrimSpace(line);
    if (line.empty()) continue;
    Result<Record> record =
        columns.is_given() ? RecordOfDocument(line, columns) : ParseJsonLine(line);
    if (!record) {
      const std::string& cause = record.error().message;
      if (line == "{" || line.starts_with('[')) {
        return BadLine(lines.number(), cause + " on each line; convert the file with " +
                                           (line == "{" ? "jq -c ." : "jq -c '.[]'"));
      }
      if (const auto json = RequireJson(lines.text(), lines.number()); !json) return json.failure();
      if (columns.is_given()) return BadLine(lines.number(), cause);
      return BadLine(lines.number(), cause +
                                         "; for other documents, pass --key-column NAME with "
                                         "--value-column NAME or --row-as-json");
    }
    record->line = lines.number();
    found.records.push_back(std::move(*record));
  }
  return found;
}

// Leaves the last record of each key.
void DropReplaced(Records& found) {
  std::map<ByteView, std::size_t> last;
  for (std::size_t i = 0; i < found.records.size(); ++i) last[found.records[i].key] = i;
  std::vector<Record> kept;
  kept.reserve(last.size());
  std::vector<bool> keep(found.records.size());
  for (const auto& [key, index] : last) keep[index] = true;
  found.duplicates = found.records.size() - last.size();
  last.clear();  // its views die with the records they borrow from
  for (std::size_t i = 0; i < keep.size(); ++i) {
    if (!keep[i]) continue;
    found.bytes += found.records[i].key.size() + found.records[i].value.size();
    kept.push_back(std::move(found.records[i]));
  }
  found.records = std::move(kept);
}

}  // namespace

Result<Records> ParseRecords(Bytes file, std::optional<RecordFormat> format,
                             const ColumnOptions& columns, const std::string& encoding) {
  const Result<Bytes> text = DecodeText(std::move(file), encoding);
  if (!text) return text.failure();
  if (!format && columns.is_given()) {
    const bool is_json = !columns.header_line && StartsJson(TrimSpace(*text));
    format = is_json ? RecordFormat::kJsonLines : RecordFormat::kCsv;
  }
  const Result<RecordFormat> chosen = format ? *format : DetectFormat(*text);
  if (!chosen) return chosen.failure();
  Result<Records> found = *chosen == RecordFormat::kDpkg    ? ParseDpkg(*text)
                          : *chosen == RecordFormat::kLines ? ParseLines(*text)
                          : *chosen == RecordFormat::kCsv   ? ParseCsv(*text, columns)
                                                            : ParseJsonLines(*text, columns);
  if (!found) return found;
  if (!format && *chosen == RecordFormat::kLines) {
    found->notice =
        "read as key<TAB>value lines with no header (if it has one, pass --key-column)" +
        (found->notice.empty() ? "" : "; " + found->notice);
  }
  DropReplaced(*found);
  return found;
}

}  // namespace meridian::cli
