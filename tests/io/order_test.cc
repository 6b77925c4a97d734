// How the command line ends when a node gets an order and its answer is no success.

#include "cli/admin/order.h"

#include <gtest/gtest.h>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/write.hpp>
#include <string>
#include <thread>
#include <vector>

#include "cli/exit_codes.h"

namespace meridian::cli {
namespace {

// The region's first node never listens. The second answers with these statuses in turn, and hangs
// up for 0.
int ExitCodeOfOrder(const std::vector<int>& statuses) {
  using Tcp = boost::asio::ip::tcp;
  boost::asio::io_context loop;
  const Tcp::endpoint loopback(boost::asio::ip::address_v4::loopback(), 0);
  const Tcp::socket down(loop, loopback);
  Tcp::acceptor acceptor(loop, loopback);
  topology::Region region;
  region.nodes.resize(2);
  region.nodes[0].http = {"127.0.0.1", down.local_endpoint().port()};
  region.nodes[1].http = {"127.0.0.1", acceptor.local_endpoint().port()};
  const std::jthread node([&] {
    for (const int status : statuses) {
      Tcp::socket socket = acceptor.accept();
      std::string head;
      read_until(socket, boost::asio::dynamic_buffer(head), "\r\n\r\n");
      std::string reply = "HTTP/1.1 ";
      reply.append(std::to_string(status)).append(" X\r\nContent-Length: 2\r\n\r\n{}");
      if (status != 0) write(socket, boost::asio::buffer(reply));
    }
  });
  return GiveOrder(region, {.method = "DELETE", .path = "/topology?version=2"}, 2);
}

TEST(GiveOrderTest, ARefusalAndANodeThatWasNeverReachedMeanNotDone) {
  EXPECT_EQ(ExitCodeOfOrder({503, 503, 503}), kExitUnavailable);
  EXPECT_EQ(ExitCodeOfOrder({409}), kExitNo);
}

TEST(GiveOrderTest, ATimeoutAndALostAnswerMeanPerhapsDone) {
  EXPECT_EQ(ExitCodeOfOrder({504}), kExitMaybe);
  EXPECT_EQ(ExitCodeOfOrder({0}), kExitMaybe);
  EXPECT_EQ(ExitCodeOfOrder({503, 0}), kExitMaybe);
}

TEST(GiveOrderTest, AnOrderThatWasPutOffIsRepeated) {
  EXPECT_EQ(ExitCodeOfOrder({503, 503, 200}), kExitOk);
  EXPECT_EQ(ExitCodeOfOrder({503, 409}), kExitNo);
}

}  // namespace
}  // namespace meridian::cli
