#include "redis/jobs/earlier_release.h"

#include "redis/command_table.h"

namespace meridian::redis {
namespace {

// Returns the command that the error calls unknown or not offered, or else nothing.
ByteView CommandRefusedIn(ByteView error) {
  static constexpr ByteView kUnknown = "-ERR unknown command '";
  const bool is_unknown = error.starts_with(kUnknown);
  const std::size_t begin = is_unknown ? kUnknown.size() : ByteView("-ERR ").size();
  const std::size_t end = error.find(is_unknown ? "'" : " is not offered: ", begin);
  return end == Bytes::npos ? ByteView() : error.substr(begin, end - begin);
}

}  // namespace

ProgramResult ExplainedResultIn(api::ClientAnswer answer) {
  static constexpr ByteView kEnd = "; nothing was written\r\n";
  ProgramResult result = ResultIn(std::move(answer));
  for (Bytes& reply : result.replies) {
    if (!reply.starts_with("-ERR ") || !reply.ends_with(kEnd)) continue;
    const ByteView name = CommandRefusedIn(reply);
    const RedisCommand* const command = FindCommand(name);
    if (command == nullptr || command->Has(kNeedsHome)) continue;
    reply =
        "-ERR " + Bytes(name) + " needs release 0.4, and a node of this key is not upgraded yet";
    reply += kEnd;
  }
  return result;
}

}  // namespace meridian::redis
