// A server that turns connections away is not a dead one.

#include <gtest/gtest.h>

#include <boost/asio/ip/tcp.hpp>
#include <thread>

#include "io/http/http_client.h"

namespace meridian::io {
namespace {

TEST(HttpClientCutOffTest, AClosedConnectionDiffersFromAClosedPort) {
  boost::asio::io_context context;
  boost::asio::ip::tcp::acceptor acceptor(context, {boost::asio::ip::address_v4::loopback(), 0});
  HttpClient client("http://127.0.0.1:" + std::to_string(acceptor.local_endpoint().port()),
                    std::chrono::seconds(30));
  std::thread server([&] { acceptor.accept().close(); });
  EXPECT_FALSE(client.Fetch({}));
  EXPECT_TRUE(client.was_cut_off());
  server.join();
  acceptor.close();
  EXPECT_FALSE(client.Fetch({}));
  EXPECT_FALSE(client.was_cut_off());
}

}  // namespace
}  // namespace meridian::io
