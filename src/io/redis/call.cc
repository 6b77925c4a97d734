#include "io/redis/call.h"

#include <algorithm>
#include <utility>

#include "io/redis/command_table.h"

namespace meridian::io::redis {
namespace {

bool IsFailure(const api::ClientAnswer& answer) {
  return answer.status != api::Status::kOk && answer.status != api::Status::kNotFound &&
         answer.status != api::Status::kSiblings &&
         answer.status != api::Status::kPreconditionFailed;
}

}  // namespace

// Clients repeat whatever was answered with CLUSTERDOWN: so only what has changed nothing is.
std::string ErrorOf(const api::ClientAnswer& answer, const RedisCommand& command) {
  if (!IsFailure(answer)) return {};
  const bool may_repeat =
      command.name != "exec" && command.use != Use::kWrites &&
      (answer.status == api::Status::kUnavailable || answer.status == api::Status::kOverloaded);
  if (answer.status == api::Status::kForbidden) return "NOPERM " + answer.message;
  return (may_repeat ? "CLUSTERDOWN " : "ERR ") + answer.message;
}

void Call::Resume() {
  const auto failure = std::ranges::find_if(answers, IsFailure);
  if (failure != answers.end() && !takes_failures) return Fail(ErrorOf(*failure, *command));
  std::exchange(then, nullptr)(*this);
}

void Call::Fail(ByteView error) {
  reply = Reply(reply.resp());
  reply.Error(error);
  then = nullptr;
  asked.clear();
}

Call Call::Inner(std::vector<Bytes> inner_words) const {
  const RedisCommand* const inner = FindCommand(inner_words.at(0));
  Call call{inner, std::move(inner_words), database,   client, around,
            now,   Reply(reply.resp()),    transaction};
  call.number = number;
  return call;
}

}  // namespace meridian::io::redis
