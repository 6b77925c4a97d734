// These begin the refusals for a namespace that is gone. A move removes its source at the end, so a
// command that was routed before the commit can meet them, and is then routed anew.

#pragma once

#include <string_view>

namespace meridian {

inline constexpr std::string_view kNoSuchNamespace = "there is no namespace '";
inline constexpr std::string_view kNoSuchHome = "the namespace has no home, or has been removed";

}  // namespace meridian
