// The format version: what a system stores, and how its processes behave toward each other.
//
//     1   release 0.1, which only `meridian migrate` reads
//     2   release 0.2; this release opens its disks and backups, but does not run it
//     3   release 0.3; the same
//     4   release 0.4; the same
//     5   release 0.5; this release runs it too
//     6   this release, once an upgrade is finalized, or in a new system
//
// A system keeps its format while its processes are replaced, so any of them can go back to the
// previous release. The format is raised for good (local/upgrade). The first view of a region has
// the bytes of format 2, and nothing is ordered until a view of a later format has followed.
//
// Only the code of upgrades may name the newest or the previous format, because those rise with
// each release. Everything else asks for a capability (base/capability.h).

#pragma once

#include <algorithm>
#include <array>
#include <cstdint>

#include "base/protocol.h"

namespace meridian {

using Format = std::uint8_t;

// An empty disk has no format until it learns that of its system.
inline constexpr Format kNoFormat = 0;
inline constexpr Format kOldestFormat = 2;
inline constexpr Format kOldestRunningFormat = 5;

struct FormatRelease {
  Format format;
  // It rises with each incompatible change to the format until that is released.
  std::uint32_t revision;
  // A process must speak this protocol, or a later one, to take part in a system of the format.
  Protocol protocol;
};

inline constexpr std::array kFormatReleases{
    FormatRelease{.format = 2, .revision = 0, .protocol = 1},
    FormatRelease{.format = 3, .revision = 8, .protocol = 3},
    FormatRelease{.format = 4, .revision = 2, .protocol = 4},
    FormatRelease{.format = 5, .revision = 1, .protocol = 5},
    FormatRelease{.format = 6, .revision = 2, .protocol = 6},
};

inline constexpr Format kNewestFormat = kFormatReleases.back().format;
inline constexpr Format kPreviousFormat = kNewestFormat - 1;

constexpr bool IsKnownFormat(unsigned format) {
  return format >= kOldestFormat && format <= kNewestFormat;
}

// Whether this release opens disks of the format without running it.
constexpr bool IsRetiredFormat(Format format) {
  return format >= kOldestFormat && format < kOldestRunningFormat;
}

// An unknown format gets the row of the nearest known one.
constexpr const FormatRelease& ReleaseOf(Format format) {
  return kFormatReleases[std::size_t{std::clamp(format, kOldestFormat, kNewestFormat)} -
                         kOldestFormat];
}

constexpr std::uint32_t RevisionOf(Format format) {
  return ReleaseOf(format).revision;
}
constexpr Protocol ProtocolRequiredBy(Format format) {
  return ReleaseOf(format).protocol;
}

// A release that speaks less knows no format that this one runs.
inline constexpr Protocol kOldestPeerProtocol = ProtocolRequiredBy(kOldestRunningFormat);

inline constexpr std::uint32_t kFormatRevision = RevisionOf(kNewestFormat);
inline constexpr std::uint32_t kPreviousFormatRevision = RevisionOf(kPreviousFormat);

// The newest format that a process knows if this is the newest protocol that it speaks.
constexpr Format NewestFormatOf(Protocol speaks) {
  Format newest = kOldestFormat;
  for (const FormatRelease& release : kFormatReleases) {
    if (release.protocol <= speaks) newest = release.format;
  }
  return newest;
}

static_assert(NewestFormatOf(kNewestProtocol) == kNewestFormat);

}  // namespace meridian
