#include "cli/data/operations.h"

#include <algorithm>

#include "io/http/json_body.h"

namespace meridian::cli {
namespace {

using Operations = std::vector<io::Operation>;

constexpr std::string_view kForms =
    R"(expected {"operations": [{"op": "get", "key": "cart"}, ...]}, or one operation a line)";

Failure Wrong(const std::string& what, std::size_t number, const Error& error) {
  return Fail(ErrorCode::kInvalidArgument,
              what + ' ' + std::to_string(number) + ": " + error.message);
}

Result<Operations> FromDocument(nlohmann::json& document, const io::BatchOptions& options) {
  if (const auto known = io::RefuseUnknown(document, {"operations"}); !known) {
    return known.failure();
  }
  nlohmann::json& listed = document["operations"];
  if (!listed.is_array()) return Fail(ErrorCode::kInvalidArgument, std::string(kForms));
  Operations operations;
  for (nlohmann::json& each : listed) {
    Result<io::Operation> operation = io::ReadOperation(each, options);
    if (!operation) return Wrong("operation", operations.size() + 1, operation.error());
    operations.push_back(std::move(*operation));
  }
  return operations;
}

bool IsBlank(ByteView line) {
  return line.find_first_not_of(" \t\r") == ByteView::npos;
}

Result<Operations> FromLines(ByteView text, const io::BatchOptions& options) {
  Operations operations;
  for (std::size_t number = 1; !text.empty(); ++number) {
    const ByteView line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (IsBlank(line)) continue;
    Result<nlohmann::json> object = io::ReadObject(line, kForms);
    if (!object) return Wrong("line", number, object.error());
    Result<io::Operation> operation = io::ReadOperation(*object, options);
    if (!operation) return Wrong("line", number, operation.error());
    operations.push_back(std::move(*operation));
  }
  if (operations.empty()) return Fail(ErrorCode::kInvalidArgument, std::string(kForms));
  return operations;
}

}  // namespace

// Of several lines that are objects of their own the first is no document.
Result<Operations> ParseOperations(ByteView text, const io::BatchOptions& options) {
  Result<nlohmann::json> document = io::ReadObject(text, kForms);
  if (document && document->contains("operations")) return FromDocument(*document, options);
  return FromLines(text, options);
}

}  // namespace meridian::cli
