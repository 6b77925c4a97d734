// Damaged files of records, as `meridian load` reads them. What is refused must say in which line;
// what is accepted must have no key twice and count its bytes. And damaged files of operations, as
// `meridian batch` reads them.

#include <algorithm>
#include <cctype>
#include <set>

#include "base/printable.h"
#include "base/utf8.h"
#include "cli/data/operations.h"
#include "cli/data/records.h"
#include "fuzz/fuzzing.h"

namespace meridian::fuzz {
namespace {

void RequirePrintable(const std::string& target, const std::string& text, ByteView bytes) {
  const bool has_control =
      std::ranges::any_of(text, [](unsigned char c) { return c < 0x20 || c == 0x7f; });
  if (has_control || Utf8Prefix(text) != text.size() || Printable(text) != text) {
    Stop(target, "shows a control character", bytes);
  }
}

bool ParsesAs(ByteView bytes, std::optional<cli::RecordFormat> format,
              const cli::ColumnOptions& csv) {
  const auto parsed = cli::ParseRecords(Bytes(bytes), format, csv);
  if (!parsed) {
    if (!parsed.error().message.starts_with("line ")) {
      Stop("ParseRecords", "refuses without a line", bytes);
    }
    RequirePrintable("ParseRecords", parsed.error().message, bytes);
    return false;
  }
  std::set<Bytes> keys;
  std::uint64_t size = 0;
  for (const cli::Record& record : parsed->records) {
    if (!keys.insert(record.key).second) Stop("ParseRecords", "has a key twice", bytes);
    size += record.key.size() + record.value.size();
  }
  if (size != parsed->bytes) Stop("ParseRecords", "counts its bytes wrongly", bytes);
  return true;
}

template <cli::RecordFormat kFormat>
bool Parses(ByteView bytes) {
  return ParsesAs(bytes, kFormat, {});
}

// A CSV header may name that column in any case.
bool MayNameKeyColumn(ByteView bytes) {
  const auto lower = [](unsigned char c) { return static_cast<char>(std::tolower(c)); };
  return !std::ranges::search(bytes, ByteView("key"), {}, lower).empty();
}

// dpkg used to be the default, so detection must not read such a file differently.
bool ParsesDetected(ByteView bytes) {
  const auto dpkg = cli::ParseRecords(Bytes(bytes), cli::RecordFormat::kDpkg);
  const auto detected = cli::ParseRecords(Bytes(bytes), std::nullopt);
  if (dpkg && !MayNameKeyColumn(bytes) && (!detected || detected->records != dpkg->records)) {
    Stop("DetectFormat", "misses dpkg", bytes);
  }
  return ParsesAs(bytes, std::nullopt, {});
}

bool SurvivesQuoting(ByteView value) {
  RequirePrintable("Printable", Printable(value), value);
  Bytes file = "key,value\nk,\"";
  for (const char c : value) file.append(c == '"' ? 2 : 1, c);
  const auto parsed = cli::ParseRecords(file + '"', std::nullopt);
  const bool is_text = Utf8Prefix(value) == value.size() && value.find('\0') == ByteView::npos;
  const bool is_same = parsed && parsed->records == std::vector<cli::Record>{{"k", Bytes(value)}};
  if (is_same != is_text) Stop("ParseCsv", "changes a value", value);
  return is_text;
}

// What is accepted must be understood by a node.
bool ParsesOperations(ByteView bytes) {
  const auto parsed = cli::ParseOperations(bytes, {});
  if (!parsed) {
    RequirePrintable("ParseOperations", parsed.error().message, bytes);
    return false;
  }
  for (const io::Operation& operation : *parsed) {
    if (!api::DecodeCommand(api::EncodeKeyCommand(operation.command))) {
      Stop("ParseOperations", "makes a command that nobody reads", bytes);
    }
  }
  return true;
}

}  // namespace

std::vector<Target> Targets() {
  using cli::RecordFormat;
  return {{"ParseRecords, dpkg",
           {"Package: vim\nVersion: 2:9.0\nDescription: an editor\n of text\n\n"
            "Package: nano\nVersion: 7.2\n\n"},
           Parses<RecordFormat::kDpkg>},
          {"ParseRecords, lines", {"milk\t1\nbread\t2\nmilk\t3\n"}, Parses<RecordFormat::kLines>},
          {"ParseRecords, jsonl",
           {R"({"key": "milk", "value": "1"})"
            "\n"
            R"({"key": "br\u00e4d", "value": "//4=", "encoding": "base64"})"
            "\n"},
           Parses<RecordFormat::kJsonLines>},
          {"ParseRecords, detected",
           {"sep=;\r\nKey;Value\r\na;\"1;\"\"\n\"\r\n;\r\n", "a\t1\rb\t2\r",
            "Version: 1\nPackage: a\n", Bytes("\xff\xfek\0\t\0\x3d\xd8\0\xde", 10)},
           ParsesDetected},
          {"ParseRecords, rows as JSON",
           {"id,name,\n7,\"Zoë\",\n"},
           [](ByteView bytes) {
             return ParsesAs(bytes, RecordFormat::kCsv, {.key_column = "id", .row_as_json = true});
           }},
          {"ParseRecords, documents",
           {R"({"id": {"n": 7}, "v": [1.50, {"a": "\u00e4"}], "w": "x"})"},
           [](ByteView bytes) {
             return ParsesAs(bytes, RecordFormat::kJsonLines,
                             {.key_column = "id.n", .value_column = "v"});
           }},
          {"ParseRecords, quoted values", {"a,\"ü\"\r\n;\t\033"}, SurvivesQuoting},
          {"ParseOperations",
           {R"({"operations": [{"op": "put", "key": "a", "value": "x", "expires_in": 9}]})",
            R"({"op": "add", "key": "cart", "member": "milk"})"
            "\n"
            R"({"op": "increment", "key": "visits", "by": 2, "id": "0.order-17"})"
            "\n"},
           ParsesOperations}};
}

}  // namespace meridian::fuzz
