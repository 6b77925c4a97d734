#include "sim/world/redis_wire.h"

#include <gtest/gtest.h>

#include <vector>

namespace meridian::sim {
namespace {

TEST(RedisWireTest, RepliesAreSplitByTheirLengths) {
  const std::vector<Bytes> replies{"+OK\r\n", "$4\r\na\r\nb\r\n", "$-1\r\n", "*0\r\n",
                                   "*2\r\n*1\r\n:7\r\n-ERR no\r\n"};
  Bytes all;
  for (const Bytes& reply : replies) all += reply;
  EXPECT_EQ(SplitReplies(all), replies);
  EXPECT_EQ(ElementsOfReply(replies.back()), (std::vector<Bytes>{"*1\r\n:7\r\n", "-ERR no\r\n"}));
}

}  // namespace
}  // namespace meridian::sim
