#include "io/tcp/moved_peers.h"

#include <gtest/gtest.h>

namespace meridian::io {
namespace {

// Both ports are held, and refuse connections until they listen.
class MovedPeersTest : public testing::Test {
 protected:
  MovedPeersTest() {
    for (tcp::acceptor* const port : {&old_, &new_})
      port->bind({asio::ip::address_v4::loopback(), 0});
  }
  static PeerEndpoints At(const tcp::acceptor& port) {
    return {{NodeProcess({1}, {2}), {"127.0.0.1", port.local_endpoint().port()}}};
  }
  bool HasMovedBy(std::uint64_t epoch) const {
    return FindMovedPeers({{epoch}, At(new_)}, {{5}, At(old_)}) == At(new_);
  }

  asio::io_context loop_;
  tcp::acceptor old_{loop_, tcp::v4()};
  tcp::acceptor new_{loop_, tcp::v4()};
};

TEST_F(MovedPeersTest, AFileCountsOnlyWhereSomebodyListensAndNeverIfItIsOlder) {
  EXPECT_FALSE(HasMovedBy(6));
  new_.listen();
  for (const unsigned epoch : {0U, 5U, 6U}) EXPECT_TRUE(HasMovedBy(epoch)) << epoch;
  EXPECT_FALSE(HasMovedBy(4));
}

TEST_F(MovedPeersTest, OnlyALaterFileOverridesAnAddressThatAnswers) {
  old_.listen();
  new_.listen();
  EXPECT_FALSE(HasMovedBy(0));
  EXPECT_FALSE(HasMovedBy(5));
  EXPECT_TRUE(HasMovedBy(6));
}

TEST_F(MovedPeersTest, AServerFollowsAPeerThatStartsLaterUntilItsFileIsOutdated) {
  MovedPeers peers({{6}, At(new_)});
  peers.SetInForce({{5}, At(old_)});
  EXPECT_TRUE(peers.TakeChange());
  EXPECT_EQ(peers.ToDial(), At(old_));
  new_.listen();
  while (!peers.TakeChange()) std::this_thread::sleep_for(std::chrono::milliseconds(5));
  EXPECT_EQ(peers.ToDial(), At(new_));
  peers.SetInForce({{7}, At(old_)});
  EXPECT_EQ(peers.ToDial(), At(old_));
}

}  // namespace
}  // namespace meridian::io
