// What a system may store and do in each format (base/format.h).
//
//     if (ring.Supports(Capability::kReceipts)) ...
//
// A capability comes with one format, and all later formats have it. Its number never changes once
// it is released, so a new format switches nothing off in a system that has not been finalized.

#pragma once

#include <cstdint>

#include "base/format.h"

namespace meridian {

enum class Capability : std::uint8_t {
  kSequencers,          // One node orders a partition. Without that, this release serves no client.
  kShortFallbackLists,  // Preference lists have few fallbacks, and views say since when.
  kLeftOutNodes,        // A view can leave a dead node out of garbage collection.
  kChosenIds,           // The system chooses and retires the ids of a topology.
  kOneRoundWrites,      // A sequencer answers after one synced round.
  kSlotBarriers,        // A barrier names the slots that it is about.
  kReceipts,            // Sequencers keep receipts of forwarded writes.
  kBundles,             // A turn's messages to one peer travel together.
  kStarvationNotices,   // A node tells its peers that it lacks CPU.
  kStartingRefusals,    // A starting node refuses what is forwarded to it.
  kLeavingDiskChecks,   // Peers answer the disk check of a node that leaves the ring.
  kBlobFiles,           // Large values are stored beside the table files.
  kHyperLogLogs,
  kHomes,  // This includes lists, streams, global Pub/Sub and placements without replicas.
  kQuietFormatGossip,   // Nodes do not poll their peers for a later format.
  kPageStreams,         // Pages come in streams, skip unchanged leaves, and serve large backlogs.
  kLinkSettings,        // A topology caps and pauses links, and names the source of a new region.
  kHealthNotices,       // Nodes tell all of their health, and work moves to those that are fitter.
  kAddressedRows,       // The rows of a home with a log name the start of their receiver.
  kEviction,            // A placement can be a cache.
  kNumberedBroadcasts,  // A node's peers notice when they have missed one of its Pub/Sub messages.
  kLargeCommands,       // Limits grow with the memory budget, and a key may be empty.
  kPagedValues,         // A home keeps a large value in a page, and not in its key's row.
  kRenewedWaits,        // A blocked command goes on waiting without naming its keys again.
  kStepGroups,          // The steps of one connection travel to a sequencer in one request.
  kNearestReads,        // One copy, or a standby, may answer a step that only reads.
  kMergeChoice,         // A topology says how Redis keys merge, and no write leaves the order.
  kCommutingUpdates,    // Float increments, those of fields with a TTL, and best scores merge.
  kLoadingOnReturn,     // A region with intact disks asks the others what it has missed.
  kClosingLostHomes,    // A home that has lost its only disks stays closed.
};

// Returns the first format that has the capability.
constexpr Format FirstFormatWith(Capability capability) {
  switch (capability) {
    case Capability::kSequencers:
    case Capability::kShortFallbackLists:
    case Capability::kLeftOutNodes:
    case Capability::kChosenIds: return 3;
    case Capability::kOneRoundWrites:
    case Capability::kSlotBarriers:
    case Capability::kReceipts:
    case Capability::kBundles:
    case Capability::kStarvationNotices:
    case Capability::kStartingRefusals:
    case Capability::kLeavingDiskChecks:
    case Capability::kBlobFiles:
    case Capability::kHyperLogLogs:
    case Capability::kHomes:
    case Capability::kQuietFormatGossip: return 4;
    case Capability::kPageStreams:
    case Capability::kLinkSettings:
    case Capability::kHealthNotices:
    case Capability::kAddressedRows:
    case Capability::kEviction:
    case Capability::kNumberedBroadcasts:
    case Capability::kLargeCommands:
    case Capability::kPagedValues:
    case Capability::kRenewedWaits:
    case Capability::kStepGroups:
    case Capability::kNearestReads: return 5;
    case Capability::kMergeChoice:
    case Capability::kCommutingUpdates:
    case Capability::kLoadingOnReturn:
    case Capability::kClosingLostHomes: return 6;
  }
  return UINT8_MAX;  // No format has a number that is no capability.
}

constexpr bool Supports(Format format, Capability capability) {
  return format >= FirstFormatWith(capability);
}

}  // namespace meridian
