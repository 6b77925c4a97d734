// What a node tells Sentinel clients at the moment.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "redis/sentinel/sentinel_choice.h"

namespace meridian::redis {

inline constexpr std::string_view kSwitchMasterChannel = "+switch-master";

enum class SentinelRole : std::uint8_t { kMaster, kReplica };

// This is a node with a Redis port, under the address that clients use.
struct SentinelNode {
  std::string name;
  std::string region;
  std::string host;
  std::uint16_t port = 0;
  Vicinity vicinity = Vicinity::kSelf;
  std::string sentinel_host{};
  std::uint16_t sentinel_port = 0;

  friend bool operator==(const SentinelNode&, const SentinelNode&) = default;
};

struct SentinelView {
  std::vector<std::string> master_names;  // SENTINEL MASTERS lists these.
  std::vector<SentinelNode> nodes;        // The nearer ones come first.
  // A fitter node has taken this one's own name, so the clients of Sentinel have to leave it.
  bool is_displaced = false;
  // The node keeps its clients for want of a better one, but is cut off from a home. That home's
  // clients are named nobody, so that they ask the other sentinels that they know.
  bool is_stranded = false;
  // These names have masters of their own. Any other means the first region.
  std::map<std::string, std::optional<SentinelNode>> masters{};
  std::string first_region{};

  // Returns null if nobody can be named.
  const SentinelNode* MasterNamed(const std::string& name) const {
    const auto found = masters.find(masters.contains(name) ? name : first_region);
    if (found == masters.end()) return nullptr;
    const std::optional<SentinelNode>& named = found->second;
    return named ? &*named : nullptr;
  }
  friend bool operator==(const SentinelView&, const SentinelView&) = default;
};

}  // namespace meridian::redis
