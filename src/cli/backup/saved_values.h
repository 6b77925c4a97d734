// What a backup's rows show now: its values, members, fields and counters, without the expired
// ones.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "api/command.h"
#include "cli/backup/partition_files.h"
#include "topology/topology.h"

namespace meridian::cli {

struct SavedValue {
  api::OnKey on;
  bool is_counter = false;
  std::vector<Bytes> values{};          // A counter has one, which is its sum; so has a score.
  std::vector<std::uint64_t> ttl_ms{};  // Each value of a register has its own.
  std::uint64_t whole_ttl_ms = 0;       // This is the TTL of its set, map or counter.
  // Redis reads a number as a register plus a counter. This is the index of the other of the two,
  // which is listed without values if the backup lacks it.
  std::optional<std::size_t> other_half{};
  bool is_sum = false;  // It stands for both of them.
};

// Returns those of `key`, or of all keys in the namespace if it is empty.
std::vector<SavedValue> SavedValuesIn(const WholeKeys& rows, const topology::Namespace& space,
                                      const Bytes& key, std::uint64_t now_ms);

bool IsOneInteger(const std::vector<Bytes>& values);

}  // namespace meridian::cli
