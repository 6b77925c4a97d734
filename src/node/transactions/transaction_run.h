// What the keys of one run of a transaction share: its rows' source, its clock and its limits.

#pragma once

#include <optional>

#include "api/answer.h"
#include "api/command.h"
#include "local/membership/shortage.h"
#include "local/replica/local_rows.h"
#include "local/replica/minter.h"
#include "topology/ring.h"
#include "types/slot.h"

namespace meridian::node {

// What a run has used of the limits of a transaction.
struct TransactionUsage {
  static constexpr std::size_t kRowsMax = 20'000;
  static constexpr std::size_t kWorkMax = 500'000;  // The node does nothing else meanwhile.
  static constexpr std::size_t kLookupsPerRowVisited = 8;

  bool IsOverworked() const { return work + lookups / kLookupsPerRowVisited > kWorkMax; }
  bool MayRead() const { return rows_read <= kRowsMax && !has_missed; }
  bool HasReadItsBytes() const { return bytes_read > limits.word_bytes(); }
  bool IsTooLarge() const {
    return IsOverworked() || has_missed || rows_written > kRowsMax ||
           bytes_written > limits.word_bytes();
  }

  CommandLimits limits{};
  std::size_t work = 0;     // These are the rows that were visited. A large one counts for more.
  std::size_t lookups = 0;  // A command makes several, most of which find nothing.
  std::size_t rows_read = 0;
  std::size_t bytes_read = 0;
  std::size_t rows_written = 0;
  std::size_t bytes_written = 0;
  bool has_missed = false;  // A row was needed when no more might be read.
};

struct TransactionRun {
  std::uint64_t now_ms() const { return EpochMilliseconds(now); }
  bool IsSpoiled() const { return refusal || waits || usage.IsTooLarge(); }
  // Only the first refusal is kept.
  [[gnu::cold]] void Refuse(api::ClientAnswer answer) {
    if (!refusal) refusal = std::move(answer);
  }
  // Judges an operation by the rules for the request that would do the same outside. Refuses it
  // unless it returns true.
  bool Allows(const api::KeyCommand& request);
  // Does the same for opening a key.
  bool AllowsReading(ByteView key, Token token);
  Token TokenOf(ByteView key) const {
    return first_key && first_key->first == key ? first_key->second
                                                : meridian::TokenOf(space.id, key);
  }
  Random Dice();
  // Whether several regions write under `merge: strict`, so that a write must merge exactly.
  bool MustMergeExactly() const;
  // Whether its deletes also take the concurrent updates of the key, as those of an eviction do.
  bool EndsEras() const { return is_eviction && ring.Supports(Capability::kWholeEvictions); }

  local::LocalRows& copy;
  const topology::Ring& ring;
  local::Minter& minter;
  const topology::Namespace& space;
  std::uint16_t slot = 0;
  WallTime now;
  local::Shortage shortage{};
  std::optional<std::pair<ByteView, Token>> first_key{};  // Its request was routed by this.
  bool may_read_first_key = false;  // The request was admitted in the present view.
  bool may_write = false;
  // A run that has waited takes the summary that it waited for, even if a member's own TTL has
  // passed since.
  bool has_waited = false;

  TransactionUsage usage{};
  bool waits = false;  // A summary or an index has to be made first, and the run is repeated then.
  std::optional<api::ClientAnswer> refusal{};
  std::optional<api::ClientAnswer> no_room{};  // This refuses the whole transaction.
  std::uint64_t seeds = 0;
  bool is_eviction = false;  // It has only one step, however large its key is.
};

}  // namespace meridian::node
