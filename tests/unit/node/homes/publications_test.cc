#include "node/homes/publications.h"

#include <gtest/gtest.h>

#include "support/memory_disk.h"
#include "support/three_regions.h"

namespace meridian::node {
namespace {

class PublicationsTest : public testing::Test {
 protected:
  static topology::Topology WithRestricted() {
    topology::Topology topology = test::ThreeRegions(4, 2);
    topology.placements[1].restricted = true;
    return topology;
  }
  PublicationsTest() { publications_.Tick(now_); }

  // Returns "gap", "new", both or neither.
  std::string Receive(std::uint64_t number, std::optional<Bytes> body, std::uint64_t quiet_ms = 0,
                      std::uint64_t start = 1) {
    const auto verdict = publications_.Receive(
        now_,
        {test::Node(1, test::kEu), start, test::kEverywhere, number, quiet_ms, std::move(body)});
    return std::string(verdict.has_gap ? "gap " : "") + (verdict.is_new ? "new" : "");
  }

  Instant now_{std::chrono::seconds(100)};
  const topology::Ring ring_{WithRestricted(), test::Node(1)};
  MemoryDisk disk_;
  Turn turn_{test::Node(1), disk_};
  Publications publications_{ring_, turn_, 9};
};

TEST_F(PublicationsTest, TheyAreNumberedAndTheLastNumberIsRepeated) {
  publications_.Heard(now_, test::Gateway(test::kUs, 2));
  publications_.Publish(now_, test::kEverywhere, "a");
  publications_.Publish(now_, test::kUsOnly, "restricted");
  publications_.Publish(now_, test::kEverywhere, "b");
  publications_.Tick(now_ + std::chrono::seconds(1));
  const auto sent = test::Sent<local::Publication>(turn_.Take());
  ASSERT_EQ(sent.size(), 3U);
  EXPECT_EQ(sent[0].first, test::Gateway(test::kUs, 2));
  EXPECT_EQ(sent[1].second.body, "b");
  EXPECT_EQ(sent[1].second.number, 2U);
  EXPECT_EQ(sent[2].second.number, 2U);
  EXPECT_FALSE(sent[2].second.body);
}

TEST_F(PublicationsTest, AGapIsToldOnceAndNothingComesTwice) {
  EXPECT_EQ(Receive(1, "a"), "new");
  EXPECT_EQ(Receive(1, "a"), "");
  EXPECT_EQ(Receive(3, "c"), "gap new");
  EXPECT_EQ(Receive(2, "b"), "");
  EXPECT_EQ(Receive(3, std::nullopt), "");
  EXPECT_EQ(Receive(4, std::nullopt), "gap ");
  EXPECT_EQ(Receive(1, "after a restart", 0, 2), "new");
}

TEST_F(PublicationsTest, WhatCameBeforeThisProcessIsNoGap) {
  now_ += std::chrono::seconds(10);
  EXPECT_EQ(Receive(50, "a", 11'000), "new");
  EXPECT_EQ(Receive(50, "a", 9000, 2), "gap new");
}

}  // namespace
}  // namespace meridian::node
