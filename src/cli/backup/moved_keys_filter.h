// Keeps a restore by writes from the saved keys that another namespace serves now, and counts them.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "api/restore_plan.h"
#include "cli/backup/partition_files.h"
#include "topology/key_routing.h"

namespace meridian::cli {

class MovedKeysFilter {
 public:
  // The topology must outlive it. Unless `only_key` is empty, no other key counts.
  MovedKeysFilter(const topology::Topology& target, Bytes only_key)
      : target_(target), routing_(target), only_key_(std::move(only_key)) {}

  // Returns the rows that are to be restored, or nothing if the namespace serves all keys.
  std::optional<WholeKeys> ServedOf(const WholeKeys& rows, const api::NamespaceMatch& match);
  // Tells of the keys that were left out, and returns whether there are any.
  bool Report() const;

 private:
  const topology::Topology& target_;
  const topology::KeyRouting routing_;
  const Bytes only_key_;
  // These are keyed by the namespace that is restored, and the one that serves the keys.
  std::map<std::pair<std::string, NamespaceId>, std::uint64_t> counts_;
};

}  // namespace meridian::cli
