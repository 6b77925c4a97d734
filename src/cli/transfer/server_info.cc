#include "cli/transfer/server_info.h"

#include "types/string.h"

namespace meridian::cli {

Bytes InfoField(const ParsedReply& info, const Bytes& name) {
  const std::size_t begin = info.IsError() ? Bytes::npos : info.text.find(name + ':');
  if (begin == Bytes::npos) return {};
  return info.text.substr(begin, info.text.find_first_of(",\r", begin) - begin);
}

std::int64_t KeysInInfo(const ParsedReply& info) {
  static constexpr ByteView kCount = ":keys=";
  std::int64_t keys = 0;
  for (ByteView rest = info.text; rest.find(kCount) != ByteView::npos;) {
    rest.remove_prefix(rest.find(kCount) + kCount.size());
    keys += types::IntegerIn(rest.substr(0, rest.find(','))).value_or(0);
  }
  return keys;
}

Bytes HelloField(const ParsedReply& hello, ByteView name) {
  for (std::size_t i = 0; i + 1 < hello.list.size(); i += 2) {
    if (hello.list[i].text == name) return hello.list[i + 1].text;
  }
  return {};
}

std::int64_t MajorVersionIn(const ParsedReply& hello) {
  const Bytes version = HelloField(hello, "version");
  return types::IntegerIn(version.substr(0, version.find('.'))).value_or(0);
}

bool HasRunId(const ParsedReply& info) {
  return !InfoField(info, "run_id").empty();
}

Bytes ProcessIn(const ParsedReply& info) {
  return InfoField(info, HasRunId(info) ? "run_id" : "process_id");
}

}  // namespace meridian::cli
