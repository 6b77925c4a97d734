// What the users of TCP in src/io share: where to listen, and how a socket is set up and given up.
//
//     tcp::acceptor acceptor(io);
//     if (Result<Done> listening = Listen(acceptor, {"127.0.0.1", 7119}); !listening) ...
//
// Beyond loopback only who encrypts may listen (io/security/exposure).

#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/address.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <cstdint>
#include <string>

#include "base/result.h"
#include "io/security/exposure.h"

namespace meridian::io {

namespace asio = boost::asio;
using asio::ip::tcp;

struct Endpoint {
  std::string host = "127.0.0.1";  // an address or, to connect to, a name
  std::uint16_t port = 0;          // 0, to listen: any that is free

  friend bool operator==(const Endpoint&, const Endpoint&) = default;
};

// "127.0.0.1:7119", "[::1]:7119"
std::string ToString(const Endpoint& endpoint);

// Nothing is looked up: an address, or localhost, which is 127.0.0.1 wherever we listen.
asio::ip::address AddressOf(const std::string& host, boost::system::error_code& error);

// Whether the kernel supports IPv6.
bool HasIpv6();
// A dual-stack listener sees an IPv4 peer as "::ffff:10.0.0.9". This returns "10.0.0.9".
std::string UnmappedHost(const std::string& host);

enum class PortSharing {
  kNone,
  kFirst,  // The port must be free, and more listeners may join later.
  kJoin,
};

// Opens, binds and listens. kInvalidArgument when it may not be listened there, kIo if the port is
// not to be had.
Result<Done> Listen(tcp::acceptor& acceptor, const Endpoint& endpoint,
                    const Exposure& exposure = {}, PortSharing sharing = PortSharing::kNone);

// For a connection between regions: no Nagle, and a peer that is silent for ten seconds is dead,
// whether there is something to say to it or not.
void Tune(tcp::socket& socket);
// The same, but a peer that is alive may leave its input unread for any time.
void TuneForClient(tcp::socket& socket);

// The system takes no more than about this beyond what is on the wire: the rest waits here, where
// it may still be overtaken.
void LimitUnsent(tcp::socket& socket, int bytes);

// Closes at once; the peer sees a reset, and what is still unsent is lost.
void Abort(tcp::socket& socket);

}  // namespace meridian::io
