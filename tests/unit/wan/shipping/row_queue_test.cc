#include "wan/shipping/row_queue.h"

#include <gtest/gtest.h>

#include "support/three_regions.h"

namespace meridian::wan {
namespace {

crdt::RowUpdate RowOf(std::uint16_t number) {
  const std::size_t value_bytes = number % 7 == 0 ? 100'000 : 9000;
  return test::Written(test::Key("key"), {test::kA, number}, Bytes(value_bytes, 'v'));
}

Instant TimeOf(std::uint16_t number) {
  return test::At(std::chrono::seconds(number)).monotonic;
}

class RowQueueTest : public testing::Test {
 protected:
  RowQueueTest() {
    for (std::uint16_t number = 1; number <= 30; ++number) {
      const crdt::EncodedRows message{RowOf(number)};
      queue_.Push({{test::kEverywhere, {number}}, message[0]}, TimeOf(number));
    }
  }

  // Each row's partition has the number of the row.
  void ExpectPopped(std::uint16_t number) {
    EXPECT_EQ(queue_.Front().partition.partition.value, number);
    EXPECT_TRUE(queue_.Front().row.Decode() == RowOf(number));
    EXPECT_EQ(queue_.FrontSince(), TimeOf(number));
    const std::size_t bytes = queue_.bytes();
    queue_.Pop();
    EXPECT_EQ(bytes - queue_.bytes(), RowOf(number).ApproximateBytes());
  }

  RowQueue queue_;
};

TEST_F(RowQueueTest, RowsOutliveTheirMessagesAndLeaveInOrder) {
  for (std::uint16_t number = 1; number <= 30; ++number) ExpectPopped(number);
  EXPECT_TRUE(queue_.empty());
  EXPECT_EQ(queue_.bytes(), 0U);
}

TEST_F(RowQueueTest, OnlyRowsThatWaitAreVisited) {
  ExpectPopped(1);
  std::uint16_t next = 2;
  queue_.ForEach([&](const OutgoingRow& row) {
    EXPECT_EQ(row.partition.partition.value, next);
    EXPECT_EQ(row.row.dots().front().dot.sequence, next++);
  });
  EXPECT_EQ(next, 31);
}

TEST_F(RowQueueTest, TheRowsThatAreNotErasedKeepTheirOrderAndTheirAge) {
  ExpectPopped(1);
  queue_.EraseIf([](const OutgoingRow& row) { return row.partition.partition.value % 10 != 0; });
  ExpectPopped(10);
  ExpectPopped(20);
  ExpectPopped(30);
  EXPECT_EQ(queue_.bytes(), 0U);
}

}  // namespace
}  // namespace meridian::wan
