#include "cli/data/json_documents.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <sstream>

#include "cli/data/text_file.h"

namespace meridian::cli {
namespace {

struct DocumentMember {
  Bytes name;
  ByteView json;  // This is the value as it was written.
};
using DocumentMembers = std::vector<DocumentMember>;

Failure BadDocument(std::string cause) {
  return Fail(ErrorCode::kCorrupt, std::move(cause));
}

// The parser rounds long numbers, so each value is cut from the text at the parser's position.
Result<DocumentMembers> MembersOfDocument(ByteView document) {
  using Event = nlohmann::json::parse_event_t;
  std::istringstream stream{Bytes(document)};
  DocumentMembers members;
  std::size_t begin = 0;
  const auto note = [&](int depth, Event event, const nlohmann::json& parsed) {
    if (depth != 1) return true;
    const auto at =
        static_cast<std::size_t>(stream.rdbuf()->pubseekoff(0, std::ios::cur, std::ios::in));
    if (event == Event::key) {
      members.push_back({parsed.get<Bytes>(), {}});
      begin = std::min(at, document.size());
    } else if (!members.empty()) {
      // The parser has read one character beyond a number.
      const ByteView read = document.substr(begin, at - begin - (parsed.is_number() ? 1 : 0));
      members.back().json = TrimSpace(read.substr(read.find(':') + 1));
    }
    return true;
  };
  if (!nlohmann::json::parse(stream, note, /*allow_exceptions=*/false).is_object()) {
    return BadDocument("expected a JSON object");
  }
  return members;
}

// A name with a dot is that of a nested member, unless a member has exactly this name.
Result<ByteView> FindMember(const DocumentMembers& members, ByteView name, const char* option) {
  const bool is_own = std::ranges::count(members, name, &DocumentMember::name) > 0;
  const ByteView outer = is_own ? name : name.substr(0, name.find('.'));
  if (std::ranges::count(members, outer, &DocumentMember::name) > 1) {
    return BadDocument("several members are named " + Excerpt(outer));
  }
  const auto found = std::ranges::find(members, outer, &DocumentMember::name);
  if (found != members.end()) {
    if (is_own) return found->json;
    if (const Result<DocumentMembers> inner = MembersOfDocument(found->json)) {
      return FindMember(*inner, name.substr(outer.size() + 1), option);
    }
  }
  std::string listed;
  for (const DocumentMember& member : members) {
    listed += (listed.empty() ? std::string("; pass ") + option + " with one of " : ", ") +
              Excerpt(member.name);
  }
  return BadDocument("there is no member " + Excerpt(name) + listed);
}

Bytes TextOfMember(ByteView json) {
  return json.starts_with('"') ? nlohmann::json::parse(json).get<Bytes>() : Bytes(json);
}

Result<Bytes> KeyOfDocument(const DocumentMembers& members, const Bytes& name) {
  const Result<ByteView> json = FindMember(members, name, "--key-column");
  if (!json) return json.failure();
  if (json->find_first_of("\"-0123456789") != 0) {
    std::string cause = "the key " + Excerpt(*json) + " is neither a string nor a number";
    if (const auto inner = MembersOfDocument(*json); inner && !inner->empty()) {
      cause +=
          "; name a member of it, as in --key-column " + Excerpt(name + '.' + inner->front().name);
    }
    return BadDocument(std::move(cause));
  }
  Bytes key = TextOfMember(*json);
  if (key.empty()) return BadDocument("the key is empty");
  return key;
}

}  // namespace

Result<Record> RecordOfDocument(ByteView document, const ColumnOptions& options) {
  const Result<DocumentMembers> members = MembersOfDocument(document);
  if (!members) return members.failure();
  const Bytes key_name = options.key_column.value_or("key");
  Result<Bytes> key = KeyOfDocument(*members, key_name);
  if (!key) return key.failure();
  if (options.row_as_json) return Record{std::move(*key), Bytes(document)};
  const Bytes value_name = options.value_column.value_or("value");
  for (const DocumentMember& member : *members) {
    if (options.value_column || member.name == key_name || member.name == value_name) continue;
    return BadDocument("member " + Excerpt(member.name) +
                       " would be lost; pass --value-column NAME, or --row-as-json to store the "
                       "whole document");
  }
  const Result<ByteView> value = FindMember(*members, value_name, "--value-column");
  if (!value) return value.failure();
  if (*value == "null") {
    return BadDocument(Excerpt(value_name) + " is null; give it a value, or remove the line");
  }
  return Record{std::move(*key), TextOfMember(*value)};
}

}  // namespace meridian::cli
