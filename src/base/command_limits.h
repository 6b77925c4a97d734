// How much one command, script or transaction may take at a node (docs/adr/0077-large-commands.md).
//
//     --memory       256M or less    640M      1G or more
//     word_bytes     8 MiB           17 MiB    26 MiB
//
// The topology limits keys and values. All other limits grow with the node's memory budget, because
// a node holds several copies of a command while it runs and replicates it.

#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/time.h"

namespace meridian {

inline constexpr std::size_t kLargestKeyBytes = std::size_t{16} << 10;
inline constexpr std::size_t kLargestValueBytes = std::size_t{16} << 20;
// This holds the largest row, and the vote on the largest transaction of a home with its log entry.
inline constexpr std::size_t kLargestMessageBytes = std::size_t{160} << 20;

struct CommandLimits {
  static constexpr std::size_t kFullGrowth = 16;

  // These two are each other's inverse.
  static std::size_t GrowthAt(std::uint64_t budget_bytes);
  static std::uint64_t BudgetFor(std::size_t growth);
  // Returns the growth from which a command has room for a value of this size.
  static std::size_t GrowthForValue(std::size_t bytes);

  std::size_t words() const { return Between(std::size_t{1} << 16, std::size_t{1} << 20); }
  // This also limits what a transaction outside a home reads, and what it writes.
  std::size_t word_bytes() const { return Between(8, 26) << 20; }
  // A word that waits for EXEC counts with its overhead in memory.
  std::size_t queued_bytes() const { return Between(8, 64) << 20; }
  std::size_t reply_bytes() const { return Between(16, 26) << 20; }
  std::size_t messages() const { return Between(1000, 101'000); }
  std::size_t message_bytes() const { return Between(1, 33) << 20; }
  std::size_t script_memory() const { return Between(32, 128) << 20; }
  std::size_t json_bytes() const { return Between(2, 18) << 20; }
  // A script's steps suffice for about so many commands.
  std::size_t script_commands() const { return Between(125'000, 625'000); }

  // The replies of a request that may write can be smaller, because a receipt has to hold them.
  std::size_t home_reply_bytes(bool writes) const { return writes ? word_bytes() : reply_bytes(); }
  std::size_t home_work() const { return Between(500'000, 2'500'000); }
  std::size_t home_read_bytes() const { return Between(32, 128) << 20; }
  std::size_t home_written_rows() const { return Between(20'000, 132'000); }
  // A sorted set stores each member twice.
  std::size_t home_written_bytes() const { return Between(16, 36) << 20; }

  // So much may wait for one peer of the region.
  std::size_t peer_queue_bytes() const { return Between(8, 64) << 20; }

  // Returns `why`, marked as by OverLimit, and with what would raise the limits that grow.
  [[gnu::cold]] std::string Exceeded(std::string why) const;

  std::size_t key_bytes = 1024;
  std::size_t value_bytes = std::size_t{1} << 20;
  std::size_t growth = 0;

 private:
  std::size_t Between(std::size_t least, std::size_t most) const {
    return least + (most - least) * growth / kFullGrowth;
  }
};

inline constexpr CommandLimits kLargestLimits{kLargestKeyBytes, kLargestValueBytes,
                                              CommandLimits::kFullGrowth};

// Libraries hide errors. So each refusal at a limit has a mark, by which its client's node counts
// and logs it, wherever it was made. A text that has the mark stays as it is.
[[gnu::cold]] std::string OverLimit(std::string why, std::string_view remedy = {});
bool IsOverLimit(std::string_view error);

// These return the refusal of a key or a value that is larger than the topology allows.
std::string KeyTooLarge(std::size_t bytes, std::size_t allowed);
std::string ValueTooLarge(std::size_t bytes, std::size_t allowed);

// These return "16 MiB" and "640M".
std::string MebibytesText(std::size_t bytes);
std::string BudgetTextFor(std::size_t growth);

// Returns how much longer than a usual message one of this size is waited for.
Duration ExtraTimeFor(std::size_t bytes);

}  // namespace meridian
