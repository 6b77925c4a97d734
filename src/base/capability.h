// What a system may store and do in each format (base/format.h).
//
//     if (ring.Supports(Capability::kMergeChoice)) ...
//
// A capability comes with one format, and all later formats have it. Its number never changes once
// it is released, so a new format switches nothing off in a system that has not been finalized.
// Every format that runs has those of format 3, so only readers of stored views ask for them.

#pragma once

#include <cstdint>

#include "base/format.h"

namespace meridian {

enum class Capability : std::uint8_t {
  kShortFallbackLists,  // Preference lists have few fallbacks, and views say since when.
  kChosenIds,           // The system chooses and retires the ids of a topology.
  kMergeChoice,         // A topology says how Redis keys merge, and no write leaves the order.
  kCommutingUpdates,    // Float increments, those of fields with a TTL, and best scores merge.
  kLoadingOnReturn,     // A region with intact disks asks the others what it has missed.
  kClosingLostHomes,    // A home that has lost its only disks stays closed.
  kWholeEvictions,      // An eviction ends its key's era, and regions share which keys are used.
  kOneWayCuts,          // A gateway tells its nodes which regions serve without hearing theirs.
  kEarlyAnswers,      // A standby releases its region's answers as soon as it holds their entries.
  kPrefixes,          // A database may consist of several namespaces, and keys move between them.
  kBatchMarks,        // Messages between nodes carry the mark of their sender's last synced batch.
  kSystemWidePubSub,  // Messages name their writes and tenants, and regions share their counts.
  kShards,            // A node may be several members of its ring.
};

// Returns the first format that has the capability.
constexpr Format FirstFormatWith(Capability capability) {
  switch (capability) {
    case Capability::kShortFallbackLists:
    case Capability::kChosenIds: return 3;
    case Capability::kMergeChoice:
    case Capability::kCommutingUpdates:
    case Capability::kLoadingOnReturn:
    case Capability::kClosingLostHomes:
    case Capability::kWholeEvictions:
    case Capability::kOneWayCuts:
    case Capability::kSystemWidePubSub:
    case Capability::kEarlyAnswers:
    case Capability::kPrefixes:
    case Capability::kShards:
    case Capability::kBatchMarks: return 6;
  }
  return UINT8_MAX;  // No format has a number that is no capability.
}

constexpr bool Supports(Format format, Capability capability) {
  return format >= FirstFormatWith(capability);
}

}  // namespace meridian
