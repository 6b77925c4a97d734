// A TCP connection, in clear or under TLS: what Asio's and Beast's functions read and write.
//
//     ByteStream stream(std::move(socket), tls);            no TLS context: in clear
//     stream.Handshake(ByteStream::Side::kAccepted, [](const std::string& why) { ... });
//     asio::async_write(stream, ...)
//
// In clear the handshake succeeds at once. Afterwards peer() says who the other side is.

#pragma once

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "io/security/tls.h"

namespace meridian::io {

class ByteStream {
 public:
  using Socket = boost::asio::ip::tcp::socket;
  using executor_type = Socket::executor_type;
  enum class Side { kDialled, kAccepted };

  explicit ByteStream(Socket socket, TlsContext tls = nullptr);
  ByteStream(const ByteStream&) = delete;
  ByteStream& operator=(const ByteStream&) = delete;

  executor_type get_executor() { return socket_.get_executor(); }
  Socket& socket() { return socket_; }
  const Socket& socket() const { return socket_; }
  bool is_encrypted() const { return tls_.has_value(); }

  // `done` is told why it failed; empty: it succeeded. The stream outlives it.
  void Handshake(Side side, std::function<void(const std::string& why)> done);
  // Like Handshake for an accepted connection, but a client that begins in plaintext stays so.
  void AcceptTlsOrPlaintext(std::function<void(const std::string& why)> done);
  std::optional<PeerName> peer();

  template <class Buffers, class Handler>
  void async_read_some(const Buffers& buffers, Handler&& handler) {
    if (tls_) {
      tls_->async_read_some(buffers, std::forward<Handler>(handler));
    } else {
      socket_.async_read_some(buffers, std::forward<Handler>(handler));
    }
  }
  template <class Buffers, class Handler>
  void async_write_some(const Buffers& buffers, Handler&& handler) {
    if (tls_) {
      tls_->async_write_some(buffers, std::forward<Handler>(handler));
    } else {
      socket_.async_write_some(buffers, std::forward<Handler>(handler));
    }
  }

 private:
  Socket socket_;
  TlsContext context_;
  std::optional<boost::asio::ssl::stream<Socket&>> tls_;
  std::string objection_;  // to the certificate that the peer has shown
};

}  // namespace meridian::io
