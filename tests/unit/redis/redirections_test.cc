#include "redis/redirections.h"

#include <gtest/gtest.h>

namespace meridian::redis {
namespace {

class RedirectionsTest : public testing::Test {
 protected:
  // The slots from 100 to 199 are those of the third node.
  static Redirections::Map MapWithMiddleAt(std::uint32_t node) {
    return std::make_shared<const api::ClusterMap>(
        api::ClusterMap{1,
                        {{"self", "host", 1}, {"second", "host", 2}, {"third", "host", 3}},
                        {{0, 99, {0}}, {100, 199, {node}}, {200, 16383, {1}}}});
  }
  std::string Moved(std::uint16_t slot, const Redirections::Map& map) {
    const api::ClusterNode* const master = redirections_.Judge(now_, slot, map);
    return master == nullptr ? "" : master->name;
  }
  void Use(std::uint16_t end, const Redirections::Map& map) {
    for (std::uint16_t slot = 0; slot < end; ++slot) EXPECT_EQ(Moved(slot, map), "") << slot;
  }

  const Redirections::Map whole_ = MapWithMiddleAt(2);
  const Redirections::Map degraded_ = MapWithMiddleAt(0);
  Redirections redirections_{"self"};
  Instant now_{};
};

TEST_F(RedirectionsTest, AClientThatKeepsToItsMapLearnsOfEachReturn) {
  Use(100, whole_);
  for (int outage = 0; outage < 2; ++outage) {
    Use(200, degraded_);
    Use(100, whole_);
    EXPECT_EQ(Moved(150, whole_), "third");
  }
}

TEST_F(RedirectionsTest, AClientThatHasReadTheMapNeedsNoEarlierCommand) {
  redirections_.OnTold(degraded_);
  EXPECT_EQ(Moved(150, whole_), "third");
}

TEST_F(RedirectionsTest, AClientThatHasReadTheMapAndIgnoresItIsLeftAlone) {
  redirections_.OnTold(degraded_);
  EXPECT_EQ(Moved(500, degraded_), "");
  EXPECT_EQ(Moved(150, whole_), "");
}

TEST_F(RedirectionsTest, OnlyOneSlotIsRedirectedAndOnlyForAWhile) {
  redirections_.OnTold(degraded_);
  EXPECT_EQ(Moved(150, whole_), "third");
  EXPECT_EQ(Moved(151, whole_), "");
  EXPECT_EQ(Moved(150, whole_), "third");
  now_ += Redirections::kLastsFor;
  EXPECT_EQ(Moved(150, whole_), "");
}

TEST_F(RedirectionsTest, APlainClientIsNeverRedirected) {
  Use(300, degraded_);
  Use(5, degraded_);
  EXPECT_EQ(Moved(150, whole_), "");
  Use(300, whole_);
}

}  // namespace
}  // namespace meridian::redis
