// Tells a write that met a busy node, and is worth sending again, from one whose disk hangs.

#pragma once

#include <chrono>
#include <string_view>

#include "api/answer.h"
#include "base/time.h"

namespace meridian::api {

// A disk counts as hung once it has held writes back for this long without a break.
inline constexpr Duration kDiskHungAfter = std::chrono::seconds(5);

// Returns the refusal of a node whose disk has been behind for so long. Nothing was done.
ClientAnswer StallRefusal(std::string_view node, Duration stalled_for);

// Whether nothing was done, and only because of a load that should pass soon.
bool IsPassingOverload(const ClientAnswer& answer);

}  // namespace meridian::api
