#include "sim/checkers/redis_history.h"

#include <algorithm>

#include "sim/checkers/redis_model.h"

namespace meridian::sim {

void RedisOp::Record(Instant now, const Bytes& reply) {
  ended = now;
  const bool is_list = is_transaction && reply.starts_with('*');
  std::vector<Bytes> parts = is_list ? ElementsOfReply(reply) : std::vector{reply};
  const auto is_unknown = [](const Bytes& part) { return part.starts_with("-ERR perhaps done"); };
  if (std::ranges::any_of(parts, is_unknown)) {
    error = reply;
  } else if (!parts.empty() && std::ranges::all_of(parts, IsRefusal)) {
    outcome = RedisOutcome::kRefused;
    error = reply;
  } else {
    // A transaction that was refused only in part is done, and the model will reject its replies.
    outcome = RedisOutcome::kDone;
    for (std::size_t i = 0; i < std::min(parts.size(), commands.size()); ++i) {
      parts[i] = InModelTerms(commands[i], parts[i]);
    }
    replies = std::move(parts);
  }
}

bool RedisOp::Writes() const {
  return !std::ranges::all_of(commands, IsReadOnly);
}

std::vector<Bytes> KeysOfTag(const Bytes& tag) {
  return {'{' + tag + "}a", '{' + tag + "}b"};
}

std::string ToString(const RedisOp& op) {
  std::string text = '#' + std::to_string(op.id) + (op.is_transaction ? " MULTI" : "");
  for (const RedisWords& words : op.commands) {
    if (&words != &op.commands.front()) text += ',';
    for (const Bytes& word : words) text += ' ' + (word == kShiftScript ? "shift" : word);
  }
  text += " ->";
  for (const Bytes& reply : op.replies) text += ' ' + ReplyToString(reply);
  if (op.outcome == RedisOutcome::kUnknown) text += " unknown";
  if (op.outcome == RedisOutcome::kRefused) text += " refused";
  return op.error.empty() ? text : text + " (" + ReplyToString(op.error) + ')';
}

}  // namespace meridian::sim
