// The refusal that a node gives its own clients until it has started. Nothing was done.

#pragma once

#include <string>
#include <string_view>

#include "api/answer.h"

namespace meridian::api {

// Released clients cannot decode a new status, so the refusal is known by these words.
inline constexpr std::string_view kStartingMessage = "this node is starting; try again";

inline ClientAnswer StartingRefusal() {
  return {.status = Status::kUnavailable, .message = std::string(kStartingMessage)};
}

inline bool IsStarting(const ClientAnswer& answer) {
  return answer.status == Status::kUnavailable && answer.message == kStartingMessage;
}

}  // namespace meridian::api
