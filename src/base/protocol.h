// The protocol: what processes say to each other, as one number. A release that says something new
// gets the next number and still speaks the one before, so that the processes of a running system
// are replaced one by one.
//
//     1   the first
//     2   large messages within a region are compressed
//     3   processes agree on the format version (base/format.h)
//     4   a region that has lost its disks finds out when it has caught up (api/loading.h),
//         and format 4
//     5   format 5
//     6   format 6
//
// Both ends of a connection tell the newest that they speak; what is sent is of the older of the
// two, or of an earlier one that says the same.

#pragma once

#include <cstdint>

namespace meridian {

using Protocol = std::uint8_t;

inline constexpr Protocol kOldestProtocol = 1;
inline constexpr Protocol kNewestProtocol = 6;
// The first that has compressed frames.
inline constexpr Protocol kCompressedFrames = 2;

}  // namespace meridian
