#include "wan/shipping/page_queue.h"

#include <gtest/gtest.h>

namespace meridian::wan {
namespace {

TEST(PageQueueTest, APageThatIsAskedForAgainGoesOnce) {
  PageQueue queue;
  for (int i = 0; i < 3; ++i) queue.Add({}, {{1}, {2}, {.id = 7}});
  EXPECT_TRUE(queue.Next({}, true));
  EXPECT_TRUE(queue.empty());
}

TEST(PageQueueTest, WithoutRoomOneGoesEachSecond) {
  PageQueue queue;
  for (const std::uint32_t node : {1U, 2U}) queue.Add({}, {{1}, {node}, {.id = 7}});
  const Instant later(std::chrono::seconds(1));
  EXPECT_FALSE(queue.Next({}, false));
  EXPECT_TRUE(queue.Next(later, false));
  EXPECT_FALSE(queue.Next(later, false));
}

}  // namespace
}  // namespace meridian::wan
