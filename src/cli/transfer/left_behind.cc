#include "cli/transfer/left_behind.h"

#include "cli/text.h"
#include "cli/transfer/server_info.h"
#include "types/string.h"

namespace meridian::cli {
namespace {

std::uint64_t CountInInfo(const ParsedReply& info, const Bytes& name) {
  const Bytes field = InfoField(info, name);
  return static_cast<std::uint64_t>(
      types::IntegerIn(field.substr(field.find(':') + 1)).value_or(0));
}

std::string LeftBehindLine(const char* kind, const Bytes& name, const char* command) {
  return std::string(kind) + ' ' + name + " is left behind, and Meridian has no " + command;
}

// INFO comes first, so that a server without such things logs no refusal of its ACL.
Result<Done> AddLeftBehind(io::redis::RedisLink& link, bool is_dump, std::set<std::string>& lines) {
  const auto told = link.Ask({{"INFO"}});
  if (!told) return told.failure();
  const ParsedReply& info = told->front();
  const std::uint64_t functions = CountInInfo(info, "number_of_functions");
  if (functions != 0 || info.IsError()) {
    const auto libraries = link.Ask({{"FUNCTION", "LIST"}});
    if (!libraries) return libraries.failure();
    for (const ParsedReply& one : libraries->front().list)
      lines.insert(LeftBehindLine("function library", HelloField(one, "library_name"), "FCALL"));
    if (functions != 0 && libraries->front().IsError())
      lines.insert("the source's functions are left behind; FUNCTION LIST there names them");
  }
  if (info.text.find("module:name=search") != Bytes::npos) {
    const auto indexes = link.Ask({{"FT._LIST"}});
    if (!indexes) return indexes.failure();
    for (const ParsedReply& index : indexes->front().list)
      lines.insert(LeftBehindLine("search index", index.text, "FT.SEARCH"));
  }
  const std::uint64_t expired = CountInInfo(info, "rdb_last_load_keys_expired");
  if (is_dump && expired != 0)
    lines.insert(FormatCount(expired) + " keys of the dump have expired, and are left behind");
  return Done{};
}

}  // namespace

std::set<std::string> LeftBehindIn(RedisStore& source, bool is_dump) {
  std::set<std::string> lines;
  const auto links = source.OpenLinks();
  Result<Done> asked = Done{};
  if (!links) asked = links.failure();
  for (std::size_t i = 0; asked && i < links->size(); ++i)
    asked = AddLeftBehind(*(*links)[i], is_dump, lines);
  if (!asked)
    lines.insert("it is unknown whether functions are left behind: " + asked.error().message);
  return lines;
}

}  // namespace meridian::cli
