// Turns a name into an address without holding anybody up, for sockets that would.
//
//     ResolveThen(loop, "tcp://gw.example.com:7301", [](Result<std::string> endpoint) { ... });
//
// ZeroMQ looks names up in the one thread that moves all its messages, once, and keeps what it was
// told. So whoever dials asks here first, each time.

#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <string>

#include "base/host_port.h"
#include "base/result.h"

namespace meridian::io {

// Fails with kInvalidArgument unless `endpoint` is "tcp://host:port".
Result<HostPort> ParseTcpEndpoint(const std::string& endpoint);

// Whether nothing has to be looked up.
bool HasAddress(const std::string& endpoint);

// `endpoint` is "tcp://host:port". Calls `done` from the loop, or at once for what has an address
// already. Of a name with several addresses the first that accepts a connection is taken.
void ResolveThen(boost::asio::io_context& loop, const std::string& endpoint,
                 std::function<void(Result<std::string> resolved)> done);

}  // namespace meridian::io
