// How much the links to other regions take now.
//
// A link takes little more than what is on the wire: so what waits, waits in the machine, where a
// fresh mutation may still overtake a backlog. Who finds no room looks again a few milliseconds
// later.

#pragma once

#include <cstddef>
#include <optional>

#include "base/ids.h"

namespace meridian {

class LinkGauge {
 public:
  virtual ~LinkGauge() = default;
  // Bytes of messages that would reach the wire soon; nothing when the process is not connected.
  virtual std::optional<std::size_t> RoomTo(ProcessId peer) const = 0;
};

}  // namespace meridian
