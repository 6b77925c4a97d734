// TLS for a process: what its connections are shaken hands with. Gateways speak only 1.3.
//
//     const auto tls = MakeTls(credentials, TlsPeer::kGateway);   both sides show a certificate
//     ... after the handshake: PeerOf(stream.native_handle())     {"shop", "eu-west-gw-1"}
//
// An authority vouches for a name; whether that name may speak here is for the caller to decide.

#pragma once

#include <boost/asio/ssl/context.hpp>
#include <memory>
#include <optional>
#include <string>

#include "base/result.h"
#include "io/security/credentials.h"

namespace meridian::io {

using TlsContext = std::shared_ptr<boost::asio::ssl::context>;

enum class TlsPeer {
  kGateway,  // has to show a certificate, whichever side dialled
  kClient,   // shows none: its access token says who it is
};

// A certificate with its chain, and its key, in PEM. The operator has them from another CA.
struct ExternalCertificate {
  Bytes chain;
  Bytes key;

  friend bool operator==(const ExternalCertificate&, const ExternalCertificate&) = default;
};

// kInvalidArgument when certificate and key are damaged, or do not belong together.
Result<TlsContext> MakeTls(const Credentials& credentials, TlsPeer peer);
// A client gets the external certificate if it asks for a name that only that one has. The command
// line and other nodes trust only the system's CA, so the names of the topology keep theirs.
Result<TlsContext> MakeClientTls(const Credentials& credentials,
                                 const ExternalCertificate& external);

struct PeerName {
  std::string system;
  std::string name;

  friend bool operator==(const PeerName&, const PeerName&) = default;
};
// Of the certificate that the peer has shown; nothing when it has shown none of ours.
std::optional<PeerName> PeerOf(SSL* connection);

// Why a handshake failed, in words for an operator: "its certificate has expired".
std::string DescribeHandshake(const boost::system::error_code& error);

}  // namespace meridian::io
