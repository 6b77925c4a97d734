#include "io/history/request_timer.h"

#include <type_traits>
#include <utility>

#include "api/command_kind.h"
#include "io/history/history.h"
#include "io/loop/clocks.h"

namespace meridian::io {

RequestTimer::RequestTimer(History* history, ByteView command) {
  using DataCommand = std::variant<api::KeyCommand, api::ManyKeysCommand>;
  if (history == nullptr || !Encodes(command, std::type_identity<DataCommand>())) return;
  history_ = history;
  start_ = Now().monotonic;
  is_long_poll_ = Encodes(command, std::type_identity<api::ReadChanges>());
}

RequestTimer::RequestTimer(History* history, const api::Command& command) {
  if (history == nullptr || std::holds_alternative<api::AdminCommand>(command)) return;
  history_ = history;
  start_ = Now().monotonic;
  is_long_poll_ =
      std::get_if<api::ReadChanges>(std::get_if<api::ManyKeysCommand>(&command)) != nullptr;
}

void RequestTimer::Finish(int http_status) {
  if (history_ == nullptr) return;
  const Moment now = Now();
  const auto latency = is_long_poll_ ? std::nullopt : std::optional(now.monotonic - start_);
  std::exchange(history_, nullptr)->AddRequest(now.wall, latency, http_status >= 500);
}

}  // namespace meridian::io
