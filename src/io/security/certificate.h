// X.509 certificates: who a process is, said by the authority of its system.
//
//     const Result<KeyPair> authority = MakeAuthority("shop", days(3650));
//     const Result<KeyPair> node =
//         IssueCertificate(*authority, {"shop", "us-east-1", {"10.0.0.7"}}, days(365));
//     DescribeCertificate(node->certificate)->name        "us-east-1"
//
// The name is a URI among the alternative names, meridian://shop/us-east-1, beside the hosts for
// which clients of HTTPS want to see a certificate. Keys are ECDSA on P-256: browsers take nothing
// newer. Certificates and keys are DER, as OpenSSL writes them.

#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"

namespace meridian::io {

struct KeyPair {
  Bytes certificate;
  Bytes private_key;
};

struct CertificateSubject {
  std::string system;
  std::string name;                // of a process in the topology
  std::vector<std::string> hosts;  // names and addresses under which clients reach it
};

struct CertificateFacts {
  std::string system;  // empty: the certificate is none of ours
  std::string name;    // empty: an authority
  bool is_authority = false;
  std::chrono::sys_seconds begins;
  std::chrono::sys_seconds ends;
  std::string fingerprint;  // SHA-256 of the whole, hexadecimal
};

using Days = std::chrono::days;

// A certificate that signs itself. kIo when the system has no random numbers.
Result<KeyPair> MakeAuthority(const std::string& system, Days valid_for);
// kInvalidArgument when `authority` is damaged or a host is neither a name nor an address.
Result<KeyPair> IssueCertificate(const KeyPair& authority, const CertificateSubject& subject,
                                 Days valid_for);

// kCorrupt when these bytes are no certificate.
Result<CertificateFacts> DescribeCertificate(ByteView certificate);

}  // namespace meridian::io
