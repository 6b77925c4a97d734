#include "wan/shipping/client_traffic.h"

#include <gmock/gmock.h>

#include "wan/messages/messages.h"

namespace meridian::wan {
namespace {

class ClientTrafficTest : public testing::Test, public LinkGauge {
 protected:
  using Ids = std::vector<std::uint64_t>;
  static constexpr std::uint64_t kLog = 0;

  std::optional<std::size_t> RoomTo(ProcessId /*peer*/) const override { return room_; }
  // Returns which messages leave. Any other number than that of the log stands for an answer.
  Ids Send(const Ids& ids, std::size_t bytes = ClientTraffic::kAllowanceBytes) {
    std::vector<Outgoing> messages;
    for (const std::uint64_t id : ids) {
      const Bytes body =
          id == kLog ? Pack(RegionHomeLog{})
                     : Pack(RegionHomeAnswer{{NodeProcess({2}, {1}), id, Bytes(bytes, 'v')}});
      messages.push_back({{{{1}, Role::kGateway, 1}, {{2}, Role::kGateway, 1}, body}, {}});
    }
    traffic_.Pace(now_, *this, messages);
    Ids sent;
    for (const Outgoing& one : messages) {
      const auto answer = UnpackIf<RegionHomeAnswer>(one.message.body);
      sent.push_back(answer ? answer->id : kLog);
    }
    return sent;
  }

  Instant now_{};
  std::optional<std::size_t> room_ = 0;
  ClientTraffic traffic_;
};

TEST_F(ClientTrafficTest, AFewSmallAnswersPassAFullLink) {
  EXPECT_EQ(Send({1, 2, 3}, 100), (Ids{1, 2, 3}));
  EXPECT_EQ(traffic_.NextDeadline(), kNever);
}

TEST_F(ClientTrafficTest, TheLogOvertakesAnswersAndARepeatedOneLeavesOnce) {
  EXPECT_EQ(Send({1, 2, 3, kLog, 2}), (Ids{1, kLog}));
  EXPECT_NE(traffic_.NextDeadline(), kNever);
  room_ = 1 << 20;
  EXPECT_EQ(Send({3, 4, kLog}), (Ids{kLog, 2, 3, 4}));
  EXPECT_EQ(Send({2}), Ids{2});
}

TEST_F(ClientTrafficTest, WhatWaitsIsBoundedInBytesAndInTime) {
  Send({1, 2, 3, 4}, ClientTraffic::kWaitingBytesMax / 2);
  room_ = SIZE_MAX;
  EXPECT_EQ(Send({}), (Ids{2, 3}));
  room_ = 1;
  EXPECT_EQ(Send({5, 6}), Ids{5});
  now_ += std::chrono::minutes(1);
  EXPECT_EQ(Send({}), Ids{});
}

TEST_F(ClientTrafficTest, WhatWaitsIsLostWithItsConnection) {
  Send({1, 2});
  room_.reset();
  EXPECT_EQ(Send({}), Ids{});
  EXPECT_EQ(traffic_.NextDeadline(), kNever);
}

}  // namespace
}  // namespace meridian::wan
