// The two ways in which the nodes of a scenario get past their loading.

#pragma once

#include <gtest/gtest.h>

#include <algorithm>

#include "sim/scenario.h"

namespace meridian::sim {

inline void AwaitEndOfLoading(Scenario& s) {
  const auto is_loading = [&](ProcessId node) {
    return s.cluster().IsUp(node) && s.cluster().ring_node(node).loading().IsLoading();
  };
  for (int i = 0; i < 3000 && std::ranges::any_of(s.cluster().nodes(), is_loading); ++i)
    s.RunFor(std::chrono::milliseconds(10));
  ASSERT_TRUE(std::ranges::none_of(s.cluster().nodes(), is_loading));
  s.RunFor(std::chrono::milliseconds(10));  // The last one tells its peers.
}

inline void ForceEndOfLoading(Scenario& s, RegionId region) {
  for (const ProcessId node : s.cluster().nodes()) {
    if (node.region != region) continue;
    ASSERT_EQ(s.Ask(node, api::AdmitClients{}).status, api::Status::kOk);
  }
  s.RunFor(std::chrono::milliseconds(10));
}

}  // namespace meridian::sim
