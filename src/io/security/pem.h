// PEM (RFC 7468): labelled blocks of base64 in a text file; what stands between them is for people.
//
//     -----BEGIN MERIDIAN RING SECRET-----
//     Region: us-east
//
//     rrXW2hjd...
//     -----END MERIDIAN RING SECRET-----

#pragma once

#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"

namespace meridian::io {

// The labels that the files of processes and of the authority both know.
inline constexpr const char* kCertificate = "CERTIFICATE";
inline constexpr const char* kPrivateKey = "PRIVATE KEY";
inline constexpr const char* kTokenPrivateKey = "MERIDIAN TOKEN KEY";
inline constexpr const char* kRingSecret = "MERIDIAN RING SECRET";
inline constexpr const char* kSigningSecret = "MERIDIAN SIGNING SECRET";

struct PemBlock {
  std::string label;
  std::string region;  // of the block's header; empty: it has none
  Bytes content;
};

std::string FormatPem(const PemBlock& block);
// In their order. kInvalidArgument when a block does not end, or is no base64.
Result<std::vector<PemBlock>> ParsePem(ByteView text);

}  // namespace meridian::io
