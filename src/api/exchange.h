// A request and its answer within one process, where neither is encoded.
//
//     server                              machine
//     serve(exchange, answered)  ──────>  TakeCommand(request)
//     TakeAnswer(exchange, body) <──────  exchange.answer = ...
//
// Only one side touches it at a time, so they may be different threads. An answer that is encoded
// already, such as another node's, comes in the body instead.
//
// The steps that one Redis connection has ready are one exchange, with a small entry for each. The
// machine answers that once, when each step has its own answer. A body is then a refusal of all.

#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "api/answer.h"
#include "api/command.h"
#include "base/ports.h"

namespace meridian::api {

// A step on merged data stays with its connection, which keeps all three in their places until the
// exchange is answered.
struct Step {
  KeyCommand* command;  // The machine only reads this.
  ClientAnswer* answer;
  Bytes* body;  // An answer that is encoded already is left here instead.
};

struct Exchange {
  Command command;
  std::size_t command_bytes = 0;  // Queues are bounded by this estimate.
  ClientAnswer answer{};
  std::vector<Step> steps{};  // If there are any, `command` means nothing.
  // A node with several shards notes here which of them gets the request.
  std::optional<std::uint8_t> shard{};
};

// `payload_bytes` is about the size of the keys and values in the command.
std::shared_ptr<Exchange> ExchangeOf(Command&& command, std::size_t payload_bytes = 0);
std::shared_ptr<Exchange> ExchangeOf(const Command& command, std::size_t payload_bytes = 0);

// These two move the struct out of the exchange, or decode the body.
Result<Command> TakeCommand(Request& request);
Result<ClientAnswer> TakeAnswer(Exchange& exchange, ByteView body);

Status StatusOf(const Answer& answer);
Status StatusOf(const Step& step);
// These return about the size of the encoding.
std::size_t SizeOf(const Request& request);
std::size_t SizeOf(const Answer& answer);

}  // namespace meridian::api
