// A register of which the last write is shown: policy `lww`.
//
//     held [ A:1 "milk" at 12:00:01   B:1 "bread" at 12:00:02 ]    written concurrently
//     a get                       shows "bread"
//     a put, a delete             replaces both, whatever its client had read
//
// The last is the live version with the highest (stamp, actor, sequence). One that lost is kept
// until a write replaces it, and can be listed until then. A delete takes part in no comparison: it
// removes what was known where it was made, and never a value that nobody there had seen. A value
// that has expired still hides those that it won against.

#pragma once

#include <optional>

#include "crdt/row.h"
#include "crdt/types/write_request.h"

namespace meridian::crdt {

struct LwwRegister {
  // Never refuses: nothing stays beside the new version.
  static std::optional<Change> ChangeOf(const Row& held, WriteRequest request,
                                        const RowLimits& limits);
  static bool Shows(const Row& row, const Version& version, std::uint64_t now_ms = 0);
  // The live version that all others have lost against; null: there is none.
  static const Version* WinnerOf(const Row& row);
  // Returns when each replica may erase the version by itself, or 0 if only a delete removes it.
  // That is its own TTL, unless it is the winner and a timer has lengthened it.
  static std::uint64_t ErasableFrom(const Row& row, const Version& version);
};

}  // namespace meridian::crdt
