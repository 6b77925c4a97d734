#include "redis/reply_queue.h"

#include <gtest/gtest.h>

namespace meridian::redis {
namespace {

TEST(ReplyQueueTest, JoinsShortPiecesAndHandsLongOnesOnWithoutACopy) {
  Bytes page(ReplyQueue::kPieceBytes, 'p');
  const char* const place = page.data();
  ReplyQueue queue;
  queue.Push("a");
  queue.Push("b");
  queue.Push(std::move(page));
  queue.Push("c");
  EXPECT_EQ(queue.size(), ReplyQueue::kPieceBytes + 3);
  EXPECT_EQ(queue.Take(ReplyQueue::kPieceBytes), "ab");
  const Bytes taken = queue.Take(1);
  EXPECT_EQ(static_cast<const void*>(taken.data()), place);
  EXPECT_EQ(queue.Take(1), "c");
  EXPECT_EQ(queue.Take(1), "");
  EXPECT_EQ(queue.size(), 0U);
}

}  // namespace
}  // namespace meridian::redis
