#include "io/http/json_members.h"

#include <algorithm>

#include "base/base64url.h"
#include "io/http/json_body.h"

namespace meridian::io {
namespace {

Failure BadJson(std::string message) {
  return Fail(ErrorCode::kInvalidArgument, std::move(message));
}

std::string Quoted(std::string_view name) {
  return '"' + std::string(name) + '"';
}

}  // namespace

Result<JsonMembers> ReadMembers(ByteView text, std::initializer_list<std::string_view> known,
                                std::string_view not_an_object) {
  Result<nlohmann::json> read = ReadObject(text, not_an_object);
  if (!read) return read.failure();
  JsonMembers members;
  for (auto& [name, member] : read->items()) {
    if (std::find(known.begin(), known.end(), name) == known.end()) {
      return BadJson("unknown member " + Quoted(name));
    }
    if (!member.is_string()) return BadJson(Quoted(name) + " must be a string");
    members.emplace(name, std::move(member.get_ref<std::string&>()));
  }
  return members;
}

Result<Bytes> TakeValue(JsonMembers& members) {
  const auto value = members.find("value");
  if (value == members.end()) return BadJson(R"(there is no "value": send {"value": "..."})");
  const auto encoding = members.find("encoding");
  if (encoding == members.end()) return std::move(value->second);
  if (encoding->second != "base64") {
    return BadJson(R"("encoding" must be "base64", or left out)");
  }
  std::optional<Bytes> decoded = FromBase64(value->second);
  if (!decoded) return BadJson("\"value\" is not base64");
  return *std::move(decoded);
}

}  // namespace meridian::io
