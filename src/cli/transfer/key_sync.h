// Compares some keys of two stores, and makes those of the target equal to those of the source.
//
//     types and TTLs ──> strings, or pages of the source's entries ──> the target's other entries
//     ──> lists and streams (sequence_sync.h) ──> TTLs
//
// Only what differs is written. The keys go through each stage together, and a key of any size is
// read in pages. Nothing here is atomic: a key that changes meanwhile must be synced again.

#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "cli/transfer/batch_size.h"
#include "cli/transfer/key_store.h"
#include "cli/transfer/own_keys.h"

namespace meridian::cli {

enum class SyncMode : std::uint8_t {
  kVerify,  // Nothing is written.
  kAdd,     // Nothing that the target had is removed.
  kReplace,
};

struct SyncSide {
  // Whether it may be changed without consent.
  bool Owns(ByteView key) const;

  KeyStore* store = nullptr;
  std::uint32_t database = 0;
  bool is_followed = false;  // A key that changes while it is read will be synced again.
  OwnKeys* own = nullptr;    // If a target has this, its other keys are left as they are.
};

struct KeyOutcome {
  bool is_in_source = false;
  bool is_stream = false;
  bool has_changed = false;  // The target differed, and not just by a key that was about to expire.
  std::string problem{};     // This says why the key is not equal now.
  bool needs_consent = false;  // It would have been changed, but it is not the copy's own.
};

// Returns an outcome for each key. The keys must be distinct. They should be sorted, because a
// pipeline waits whenever its writes pass from one namespace to another.
Result<std::vector<KeyOutcome>> SyncKeys(SyncSide source, SyncSide target,
                                         std::span<const Bytes> keys, SyncMode mode,
                                         BatchSize& batch_size, const TransferClock& clock);

// Returns those of the streams that are not known to be equal in all but the content of their
// entries.
Result<std::vector<Bytes>> StreamsOutOfStep(SyncSide source, SyncSide target,
                                            std::span<const Bytes> keys,
                                            const TransferClock& clock);

}  // namespace meridian::cli
