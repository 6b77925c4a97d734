// Times one HTTP or native request, and adds it to the history if it reads or writes data.
//
// Requests are counted at the ports because the node's state machine sees something else: a Redis
// pipeline may be one request there, an MGET many, and a request refused for overload none.

#pragma once

#include "api/command.h"
#include "base/bytes.h"
#include "base/time.h"

namespace meridian::io {

class History;

class RequestTimer {
 public:
  RequestTimer() = default;
  // `command` is an encoded api::Command. Nothing is counted if `history` is null.
  RequestTimer(History* history, ByteView command);
  RequestTimer(History* history, const api::Command& command);

  // Only the first call counts. A status of 500 or more is an error.
  void Finish(int http_status);

 private:
  History* history_ = nullptr;
  Instant start_;
  bool is_long_poll_ = false;  // Waiting for a change is not latency.
};

}  // namespace meridian::io
