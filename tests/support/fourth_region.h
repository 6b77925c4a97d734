// A simulated system of three regions and a topology in which there is a fourth one.
//
//     class RegionsTest : public FourthRegion {};
//     s.cluster().JoinRegion(four, kComer);
//     EXPECT_EQ(s.Apply(Scenario::Node(1, 1), four).status, api::Status::kOk);
//     EXPECT_TRUE(IsComplete(kComer));

#pragma once

#include <gmock/gmock.h>

#include <chrono>
#include <string>

#include "sim/scenario.h"

namespace meridian::sim {

inline constexpr RegionId kComer{4};

class FourthRegion : public ::testing::Test {
 protected:
  // A topology file has at least 16 partitions.
  FourthRegion() : s({3, 1, 1, 3, 4}) {
    four = MakeTopology({3, 1, 1, 3, 4, 4});
    four.epoch = {2};
  }

  static Bytes Key(int i) { return "key" + std::to_string(i); }
  void Fill(int keys) {
    for (int i = 0; i < keys; ++i) {
      const ProcessId at = Scenario::Node(static_cast<std::uint16_t>(1 + i % 3), 1);
      ASSERT_EQ(s.Put(at, Key(i), "v" + std::to_string(i)).status, api::Status::kOk);
    }
  }
  void Join() {
    s.cluster().JoinRegion(four, kComer);
    s.RunFor(std::chrono::seconds(2));
    const api::ClientAnswer applied = s.Apply(Scenario::Node(1, 1), four);
    ASSERT_EQ(applied.status, api::Status::kOk) << applied.message;
  }
  // Whether the region has a view, and holds all that it is to hold.
  bool IsComplete(RegionId region) const {
    const topology::Ring& ring = s.cluster().ring(region);
    return ring.view() > 1 && !ring.IsJoining();
  }
  bool BecomesComplete(RegionId region, int seconds = 60) {
    for (int i = 0; i < seconds && !IsComplete(region); ++i) s.RunFor(std::chrono::seconds(1));
    return IsComplete(region);
  }

  mutable Scenario s;
  topology::Topology four;
};

}  // namespace meridian::sim
