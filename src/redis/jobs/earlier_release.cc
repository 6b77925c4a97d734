#include "redis/jobs/earlier_release.h"

#include "redis/command_table.h"

namespace meridian::redis {

ProgramResult ExplainedResultIn(api::ClientAnswer answer) {
  static constexpr ByteView kBegin = "-ERR ";
  static constexpr ByteView kEnd = "; nothing was written\r\n";
  ProgramResult result = ResultIn(std::move(answer));
  for (Bytes& reply : result.replies) {
    if (!reply.starts_with(kBegin) || !reply.ends_with(kEnd)) continue;
    const std::size_t end = reply.find(" is not offered: ", kBegin.size());
    if (end == Bytes::npos) continue;
    if (FindCommand(ByteView(reply).substr(kBegin.size(), end - kBegin.size())) == nullptr)
      continue;
    reply.resize(end);
    reply += " needs release 0.4, and a node of this key is not upgraded yet";
    reply += kEnd;
  }
  return result;
}

}  // namespace meridian::redis
