// A TCP connection whose descriptor belongs to a library's thread, which may close it at any time.
//
// The number may then be reused, so every operation compares the kernel's socket cookie.

#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace meridian::io {

class BorrowedSocket {
 public:
  // Returns nothing unless the descriptor is a connection to this local port.
  static std::optional<BorrowedSocket> Of(int descriptor, std::uint16_t port);

  // The peer's address. That of an IPv4 peer has no IPv6 prefix.
  const std::string& host() const { return host_; }
  // Returns nothing once the owner has closed the connection.
  std::optional<std::uint64_t> BytesReceived() const;
  // Ends the connection. Its owner then reads the end of the stream, and closes the descriptor.
  void Shutdown() const;

 private:
  BorrowedSocket() = default;

  int descriptor_ = -1;
  std::uint64_t cookie_ = 0;
  std::string host_;
};

}  // namespace meridian::io
