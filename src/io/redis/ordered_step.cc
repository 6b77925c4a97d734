#include "io/redis/ordered_step.h"

#include <utility>

#include "redis/program.h"

namespace meridian::io::redis {

api::Transact OrderedStepOf(const api::OnKey& on, std::vector<CommandWords> commands) {
  api::Transact step = meridian::redis::TransactOf(on.space, {.commands = std::move(commands)});
  const std::uint32_t usual_timeout_ms = step.options.timeout_ms;
  step.options = on.options;
  if (on.options.timeout_ms == 0) step.options.timeout_ms = usual_timeout_ms;
  return step;
}

std::optional<std::vector<ParsedReply>> RepliesOfStep(const api::ClientAnswer& answer) {
  std::vector<ParsedReply> replies;
  ReplyReader reader;
  for (const Bytes& bytes : meridian::redis::ResultIn(answer).replies) {
    reader.Feed(bytes);
    Result<std::optional<ParsedReply>> reply = reader.Next();
    if (!reply || !*reply) return std::nullopt;
    replies.push_back(std::move(**reply));
  }
  return replies.empty() ? std::nullopt : std::optional(std::move(replies));
}

}  // namespace meridian::io::redis
