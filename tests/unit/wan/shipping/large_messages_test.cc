#include "wan/shipping/large_messages.h"

#include <gtest/gtest.h>

namespace meridian::wan {
namespace {

class LargeMessagesTest : public testing::Test, public LinkGauge {
 protected:
  std::optional<std::size_t> RoomTo(ProcessId /*peer*/) const override { return room_; }

  std::vector<Outgoing> Send(const std::vector<Bytes>& bodies) {
    std::vector<Outgoing> messages;
    messages.reserve(bodies.size());
    for (const Bytes& body : bodies) messages.push_back({{here_, there_, body}, {}});
    sender_.Split({}, *this, messages);
    return messages;
  }
  std::vector<Fragment> FragmentsOf(const std::vector<Bytes>& bodies) {
    std::vector<Fragment> fragments;
    for (auto sent = Send(bodies); !sent.empty(); sent = Send({})) {
      for (const Outgoing& one : sent)
        fragments.push_back(UnpackIf<Fragment>(one.message.body).value());
    }
    return fragments;
  }
  std::vector<Bytes> Deliver(const std::vector<Fragment>& fragments) {
    std::vector<Bytes> bodies;
    for (const Fragment& fragment : fragments) {
      if (const auto joined = receiver_.Join({}, here_, fragment)) bodies.push_back(joined->body);
    }
    return bodies;
  }

  const ProcessId here_{{1}, Role::kGateway, 1};
  const ProcessId there_{{2}, Role::kGateway, 1};
  const Bytes layout_ = Pack(LayoutAnswer{Bytes(500, 'a') + Bytes(500, 'b')});
  std::optional<std::size_t> room_ = 100;
  LargeMessages sender_{1, {200, 50, 2000}};
  LargeMessages receiver_{1, {200, 50, 2000}};
};

TEST_F(LargeMessagesTest, FragmentsWaitForRoomAndSmallMessagesOvertakeThem) {
  const Bytes small = Pack(Credit{5});
  const std::vector<Outgoing> first = Send({layout_, small});
  ASSERT_EQ(first.size(), 3U);
  EXPECT_EQ(first[0].message.body, small);
  room_ = 0;
  EXPECT_TRUE(Send({}).empty());
  EXPECT_NE(sender_.NextDeadline(), kNever);
  room_.reset();
  EXPECT_TRUE(Send({}).empty());
  EXPECT_EQ(sender_.NextDeadline(), kNever) << "Nothing is kept for a link that is down.";
}

TEST_F(LargeMessagesTest, ARepeatIsDroppedWhileTheFirstIsOnItsWay) {
  EXPECT_EQ(Deliver(FragmentsOf({layout_, layout_})), std::vector<Bytes>{layout_});
  EXPECT_EQ(Deliver(FragmentsOf({layout_})), std::vector<Bytes>{layout_});
}

TEST_F(LargeMessagesTest, AMessageWithAGapIsNeverCompletedByAnother) {
  std::vector<Fragment> first = FragmentsOf({layout_});
  const std::vector<Fragment> second = FragmentsOf({layout_});
  first[3] = second[3];
  EXPECT_TRUE(Deliver(first).empty());
  EXPECT_EQ(Deliver(second), std::vector<Bytes>{layout_});
}

TEST_F(LargeMessagesTest, WhatExceedsTheLimitOrHasStalledIsNotKept) {
  EXPECT_TRUE(Deliver(FragmentsOf({Pack(LayoutAnswer{Bytes(3000, 'a')})})).empty());
  const std::vector<Fragment> all = FragmentsOf({layout_});
  Deliver({all.begin(), all.end() - 1});
  receiver_.Tick(Instant(std::chrono::minutes(1)));
  EXPECT_TRUE(Deliver({all.back()}).empty());
}

TEST_F(LargeMessagesTest, ALogGoesFirstAnswersAreSentOnceAndPublicationsKeepTheirOrder) {
  const auto body = [](std::uint8_t kind, std::size_t size, char filler) {
    return static_cast<char>(kind) + Bytes(size, filler);
  };
  const Bytes one = body(RegionHomeAnswer::kNumber, 500, 'a');
  const Bytes other = body(RegionHomeAnswer::kNumber, 500, 'b');
  const Bytes large = body(RegionPublication::kNumber, 500, 'c');
  const Bytes small = body(RegionPublication::kNumber, 5, 'd');
  const Bytes log = body(RegionHomeLog::kNumber, 500, 'e');
  EXPECT_EQ(Deliver(FragmentsOf({one, other, one, large, small, log, log})),
            (std::vector{log, one, other, large, small}));
}

}  // namespace
}  // namespace meridian::wan
