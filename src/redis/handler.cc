#include "redis/handler.h"

#include "redis/command_table.h"

namespace meridian::redis {

Bytes QuotedCommandOf(Words words) {
  return '\'' + Bytes(FindCommand(words[0])->name) + "' command";
}

Bytes WrongArityOf(Words words) {
  return "ERR wrong number of arguments for " + QuotedCommandOf(words);
}

void ReplyWithItem(Reply& reply, const std::optional<Item>& item) {
  item ? reply.Text(item->text()) : reply.Null();
}

void ReplyWithSum(Reply& reply, const types::Incremented& sum, ByteView not_an_integer) {
  if (const auto* const number = std::get_if<std::int64_t>(&sum)) return reply.Integer(*number);
  switch (std::get<types::IncrementFailure>(sum)) {
    case types::IncrementFailure::kNotAnInteger: return reply.Error(not_an_integer);
    case types::IncrementFailure::kOverflow:
      return reply.Error("ERR increment or decrement would overflow");
    case types::IncrementFailure::kSumUnknown:
      return reply.Error("ERR the increment is done, but the sum could not be read");
  }
}

}  // namespace meridian::redis
