#include "cli/data/operations.h"

#include "base/printable.h"
#include "cli/data/text_file.h"
#include "io/http/json_body.h"

namespace meridian::cli {
namespace {

using Operations = std::vector<io::Operation>;

constexpr std::string_view kForms =
    R"(expected {"operations": [{"op": "get", "key": "cart"}, ...]}, or one operation a line)";

Result<Operations> FromDocument(nlohmann::json& document, const io::BatchOptions& options) {
  if (const auto known = io::RefuseUnknown(document, {"operations"}); !known) {
    return Fail(ErrorCode::kInvalidArgument, Printable(known.error().message));
  }
  nlohmann::json& listed = document["operations"];
  if (!listed.is_array()) return Fail(ErrorCode::kInvalidArgument, std::string(kForms));
  Operations operations;
  for (nlohmann::json& each : listed) {
    Result<io::Operation> operation = io::ReadOperation(each, options);
    if (!operation) {
      return Fail(ErrorCode::kInvalidArgument, "operation " +
                                                   std::to_string(operations.size() + 1) + ": " +
                                                   Printable(operation.error().message));
    }
    operations.push_back(std::move(*operation));
  }
  return operations;
}

Result<Operations> FromLines(ByteView text, const io::BatchOptions& options) {
  Operations operations;
  for (LineReader lines(text); lines.Next();) {
    if (TrimSpace(lines.text()).empty()) continue;
    Result<nlohmann::json> object = io::ReadObject(lines.text(), kForms);
    if (!object) {
      const auto json = RequireJson(lines.text(), lines.number());
      return json ? BadLine(lines.number(), object.error().message) : json.failure();
    }
    Result<io::Operation> operation = io::ReadOperation(*object, options);
    if (!operation) return BadLine(lines.number(), operation.error().message);
    operations.push_back(std::move(*operation));
  }
  return operations;
}

}  // namespace

// Of several lines that are objects of their own the first is no document.
Result<Operations> ParseOperations(ByteView file, const io::BatchOptions& options) {
  const Result<Bytes> text = DecodeText(Bytes(file));
  if (!text) return text.failure();
  if (const auto valid = RequireUtf8(*text); !valid) return valid.failure();
  Result<nlohmann::json> document = io::ReadObject(*text, kForms);
  if (document && document->contains("operations")) return FromDocument(*document, options);
  const ByteView content = TrimSpace(*text);
  const std::uint64_t line = CountLineEnds({text->data(), content.data()}) + 1;
  if (content.find('{') == ByteView::npos || content.starts_with('[')) {
    return BadLine(line, std::string(kForms));
  }
  if (!document && TrimSpace(content.substr(1)).starts_with(R"("operations")")) {
    const auto json = RequireJson(*text, 1);
    return json ? BadLine(line, document.error().message) : json.failure();
  }
  return FromLines(*text, options);
}

}  // namespace meridian::cli
