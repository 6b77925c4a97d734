#include "api/exchange.h"

#include <utility>

namespace meridian::api {

std::shared_ptr<Exchange> ExchangeOf(Command&& command, std::size_t payload_bytes) {
  return std::make_shared<Exchange>(std::move(command), payload_bytes);
}

std::shared_ptr<Exchange> ExchangeOf(const Command& command, std::size_t payload_bytes) {
  return std::make_shared<Exchange>(command, payload_bytes);
}

Result<Command> TakeCommand(Request& request) {
  if (!request.exchange) return DecodeCommand(request.body);
  return std::move(request.exchange->command);
}

Result<ClientAnswer> TakeAnswer(Exchange& exchange, ByteView body) {
  if (!body.empty()) return DecodeAnswer(body);
  return std::move(exchange.answer);
}

Status StatusOf(const Answer& answer) {
  return answer.exchange ? answer.exchange->answer.status : StatusIn(answer.body);
}

Status StatusOf(const Step& step) {
  return step.body->empty() ? step.answer->status : StatusIn(*step.body);
}

std::size_t SizeOf(const Request& request) {
  return request.exchange ? request.exchange->command_bytes : request.body.size();
}

std::size_t SizeOf(const Answer& answer) {
  return answer.exchange ? SizeOf(answer.exchange->answer) : answer.body.size();
}

}  // namespace meridian::api
