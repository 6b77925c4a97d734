#include "io/tcp/can_connect.h"

#include "io/tcp/connector.h"

namespace meridian::io {

bool CanConnect(const Endpoint& endpoint, Duration timeout) {
  asio::io_context loop;
  tcp::socket socket(loop);
  return !ConnectWithin(loop, endpoint, timeout, socket);
}

}  // namespace meridian::io
