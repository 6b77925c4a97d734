// Keys of ZeroMQ's CURVE (https://rfc.zeromq.org/spec/26/), derived instead of handed out.
//
//     DeriveCurveKeys(secret_of_the_ring, "us-east-1")         a process, to its peers
//     DeriveCurveKeys(secret_of_the_ring, kClientPorts)        the client ports of a region
//
// Who has the secret can compute the public key of everybody in the region, so nobody has to keep a
// list of them, and who slept while others got new certificates still knows all.

#pragma once

#include <string>

#include "base/bytes.h"

namespace meridian::io {

struct CurveKeys {
  std::string public_key;  // Z85, 40 letters, as ZeroMQ's options take them
  std::string secret_key;

  friend bool operator==(const CurveKeys&, const CurveKeys&) = default;
};

// No process has this name.
inline constexpr const char* kClientPorts = "client ports";

CurveKeys DeriveCurveKeys(ByteView secret, const std::string& name);
// For whoever is known by something else. Aborts when the system has no random numbers.
CurveKeys RandomCurveKeys();

// 32 bytes <-> Z85.
std::string Z85Of(ByteView key);
Bytes KeyOfZ85(const std::string& text);

}  // namespace meridian::io
