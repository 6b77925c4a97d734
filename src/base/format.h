// The format version: what a system stores, and how its processes behave toward each other.
//
//     1   release 0.1, which only `meridian migrate` reads
//     2   release 0.2; this release opens its disks and backups, but does not run it
//     3   release 0.3; this release runs it too
//     4   this release, once an upgrade is finalized, or in a new system
//
// A system keeps its format while its processes are replaced, so any of them can go back to the
// previous release. The format is raised for good (local/upgrade). The first view of a region has
// the bytes of format 2, and nothing is ordered until a view of a later format has followed.

#pragma once

#include <cstdint>

#include "base/protocol.h"

namespace meridian {

using Format = std::uint8_t;

// An empty disk has no format until it learns that of its system.
inline constexpr Format kNoFormat = 0;
inline constexpr Format kOldestFormat = 2;
// This is the oldest that this release runs.
inline constexpr Format kPreviousFormat = 3;
inline constexpr std::uint32_t kPreviousFormatRevision = 8;
inline constexpr Format kNewestFormat = 4;
// It rises with each incompatible change to the newest format until that is released.
inline constexpr std::uint32_t kFormatRevision = 2;

// Requires a format that this release runs.
constexpr std::uint32_t RevisionOf(Format format) {
  return format == kPreviousFormat ? kPreviousFormatRevision : kFormatRevision;
}

// The oldest protocol that a process must speak to take part in a system of this format.
constexpr Protocol ProtocolRequiredBy(Format format) {
  if (format >= kNewestFormat) return kNewestProtocol;
  return format == kPreviousFormat ? kFormatProtocol : kOldestProtocol;
}

}  // namespace meridian
