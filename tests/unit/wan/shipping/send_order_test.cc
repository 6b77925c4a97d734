#include "wan/shipping/send_order.h"

#include <gtest/gtest.h>

namespace meridian::wan {
namespace {

constexpr std::size_t kLive = 0;
constexpr std::size_t kCatchUp = 2;
constexpr std::size_t kBootstrap = 4;
constexpr std::size_t kMessage = 1000;

class SendOrderTest : public ::testing::Test {
 protected:
  // What each line has sent after so many messages, while these are always ready.
  std::array<std::size_t, SendOrder::kLines> Send(const SendOrder::Ready& ready, int messages,
                                                  std::size_t bytes = kMessage) {
    std::array<std::size_t, SendOrder::kLines> sent{};
    for (int i = 0; i < messages; ++i) {
      const auto line = order.Choose(ready);
      if (!line) break;
      order.OnSent(*line, bytes, ready);
      sent[*line] += bytes;
    }
    return sent;
  }
  SendOrder order;
};

TEST_F(SendOrderTest, NothingReadyNothingChosen) {
  EXPECT_FALSE(order.Choose({}));
}

TEST_F(SendOrderTest, LiveRowsGoFirst) {
  EXPECT_EQ(order.Choose({true, true, true, true, true}), kLive);
  EXPECT_EQ(order.Choose({false, false, true, true, true}), kCatchUp);
}

TEST_F(SendOrderTest, EveryLineHasItsShareWhileAllWantEverything) {
  const auto sent = Send({true, true, true, true, true}, 10'000);
  const double all = 10'000.0 * kMessage;
  for (const std::size_t line : {2U, 3U, 4U}) {
    EXPECT_GT(static_cast<double>(sent[line]), 0.05 * all) << line;
    EXPECT_LT(static_cast<double>(sent[line]), 0.07 * all) << line;
  }
  EXPECT_GT(static_cast<double>(sent[kLive]), 0.6 * all);
}

TEST_F(SendOrderTest, ALineThatIsAloneHasTheLinkAndOwesNothingForIt) {
  EXPECT_EQ(Send({false, false, true, false, false}, 1000)[kCatchUp], 1000 * kMessage);
  const auto sent = Send({true, false, true, false, false}, 1000);
  EXPECT_GT(sent[kCatchUp], 50 * kMessage);
}

TEST_F(SendOrderTest, NobodySavesUpForABurst) {
  Send({true, false, true, false, false}, 10);  // catch-up earns
  Send({true, false, false, false, false}, 1000);
  Send({true, false, true, false, false}, 1);
  EXPECT_LE(Send({true, false, true, false, false}, 10)[kCatchUp], kMessage);
}

TEST_F(SendOrderTest, ALargeMessageIsPaidForBeforeTheNext) {
  const SendOrder::Ready both{true, false, false, false, true};
  order.OnSent(kLive, kMessage, both);
  EXPECT_EQ(order.Choose(both), kBootstrap);
  order.OnSent(kBootstrap, 100 * kMessage, both);
  EXPECT_EQ(Send(both, 1500)[kBootstrap], 0U);
  EXPECT_GT(Send(both, 300)[kBootstrap], 0U);
}

}  // namespace
}  // namespace meridian::wan
