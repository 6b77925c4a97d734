// Who holds which slots of a namespace, as clients of a cluster of Redis want to know it.
//
//     slots 0 to 63        us-east-2, us-east-1, us-east-3       the first is asked first
//     slots 64 to 127      us-east-3, ...
//
// Only nodes that serve clients of Redis. Those that are up come first, so that nobody is sent to
// one that is down while another copy can be had.

#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/codec.h"

namespace meridian::api {

struct ClusterNode {
  std::string name;
  std::string host;
  std::uint16_t port = 0;
  bool is_up = true;

  friend bool operator==(const ClusterNode&, const ClusterNode&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(name, host, port, is_up);
  }
};

struct SlotRange {
  std::uint16_t first = 0;
  std::uint16_t last = 0;
  std::vector<std::uint32_t> nodes;  // places in ClusterMap::nodes; at least one

  friend bool operator==(const SlotRange&, const SlotRange&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(first, last, nodes);
  }
};

struct ClusterMap {
  std::uint64_t epoch = 0;  // of the topology
  std::vector<ClusterNode> nodes;
  std::vector<SlotRange> ranges;  // ascending, without gaps

  // Returns the first slot from that one on whose master is that node, if there is any.
  std::optional<std::uint16_t> NextSlotOf(const std::string& node, std::uint16_t slot) const {
    for (auto range = std::ranges::lower_bound(ranges, slot, {}, &SlotRange::last);
         range != ranges.end(); ++range) {
      if (nodes.at(range->nodes.at(0)).name == node) return std::max(slot, range->first);
    }
    return std::nullopt;
  }
  // Returns null if no range has the slot.
  const ClusterNode* MasterOf(std::uint16_t slot) const {
    const auto range = std::ranges::lower_bound(ranges, slot, {}, &SlotRange::last);
    return range == ranges.end() ? nullptr : &nodes.at(range->nodes.at(0));
  }
  friend bool operator==(const ClusterMap&, const ClusterMap&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(epoch, nodes, ranges);
  }
};

}  // namespace meridian::api
