// What a process or a person needs to prove who it is, and to know the others: one file, mode 600.
//
//     us-east-1.keys    of a process: certificate, key, authorities, the secret of its region's
//                       ring, the secret that signs context tokens, the keys of access tokens
//     admin.keys        of a person or a program: an access token, authorities, the keys of the
//                       regions' client ports
//
// The file is PEM, so that OpenSSL's tools read it too (`openssl x509 -in us-east-1.keys -text`,
// `curl --cacert admin.keys`). Where there are several of a kind the first is used and the others
// are accepted: that is how keys are replaced while everything serves. docs/security.md.

#pragma once

#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"

namespace meridian::io {

// The public key that the client ports of a region have, for the client library.
struct RegionKey {
  std::string region;
  Bytes key;

  friend bool operator==(const RegionKey&, const RegionKey&) = default;
};

struct Credentials {
  std::string system;
  std::string name;   // of the process, or of whom the token is for
  Bytes certificate;  // DER; empty: these are no process's
  Bytes private_key;
  std::vector<Bytes> authorities;  // certificates
  std::vector<Bytes> token_keys;   // public, of those whose access tokens are good
  std::vector<Bytes> ring_secrets;
  std::vector<Bytes> signing_secrets;
  std::string token;  // to show to HTTP and to client ports
  std::vector<RegionKey> region_keys;

  bool IsOfProcess() const { return !certificate.empty(); }
  friend bool operator==(const Credentials&, const Credentials&) = default;
};

// kInvalidArgument with what is missing, or is not understood.
Result<Credentials> ParseCredentials(ByteView text);
std::string FormatCredentials(const Credentials& credentials);

// The same from a file, which nobody but its owner's group may read. The error names the file.
Result<Credentials> ReadCredentials(const std::string& path);

// Certificates as OpenSSL and curl want them.
std::string PemOf(const std::vector<Bytes>& certificates);

}  // namespace meridian::io
