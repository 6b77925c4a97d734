// How SUNION, ZINTERSTORE and their kin combine their sources.

#pragma once

#include <cstdint>

namespace meridian::redis {

enum class SetOperation : std::uint8_t { kUnion, kIntersection, kDifference };

}  // namespace meridian::redis
