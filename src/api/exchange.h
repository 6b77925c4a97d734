// A request and its answer within one process, where neither is encoded.
//
//     server                              machine
//     serve(exchange, answered)  ──────>  TakeCommand(request)
//     TakeAnswer(exchange, body) <──────  exchange.answer = ...
//
// Only one side touches it at a time, so they may be different threads. An answer that is encoded
// already, such as another node's, comes in the body instead.
//
// The steps that one Redis connection has ready are the parts of one exchange. The machine answers
// that once, when each part has its own answer. A body is then a refusal of all of them.

#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "api/answer.h"
#include "api/command.h"
#include "base/ports.h"

namespace meridian::api {

struct Exchange {
  Command command;
  std::size_t command_bytes = 0;  // Queues are bounded by this estimate.
  ClientAnswer answer{};
  std::vector<std::shared_ptr<Exchange>> parts{};  // If there are any, `command` means nothing.
  Bytes body{};                                    // The encoded answer to a part is left here.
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
Status StatusOfPart(const Exchange& part);
// These return about the size of the encoding.
std::size_t SizeOf(const Request& request);
std::size_t SizeOf(const Answer& answer);

}  // namespace meridian::api
