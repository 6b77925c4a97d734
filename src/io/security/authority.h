// The authority of a system: it makes the credentials of all others.
//
//     Authority authority = *NewAuthority("shop", {"us-east", "eu-west"});
//     authority.ForProcess("us-east", {"shop", "us-east-1", {"10.0.0.7"}}, Days(365));
//     authority.ForClient({.holder = "web", .role = api::Role::kWrite, .ends_at = ...}, now);
//
// Its file, authority.keys, belongs on no server: whoever has it can be anybody.
//
// Everything that it made is replaced in three steps, between which all processes take their new
// files up, so that nobody ever meets a key that he does not know:
//
//     kNone       one of each                       Advance() makes new ones
//     kBelieved   the old are used, both believed   Advance() has the new ones used
//     kUsed       the new are used, both believed   Advance() forgets the old ones
//
// The previous signing secret is an exception: it verifies until the next rotation has finished.

#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "io/security/access_token.h"
#include "io/security/certificate.h"
#include "io/security/credentials.h"

namespace meridian::io {

enum class Replacement : std::uint8_t { kNone, kBelieved, kUsed };

struct Authority {
  std::string system;
  Replacement replacement = Replacement::kNone;
  // Of each the first is used, and all are believed.
  std::vector<KeyPair> certificates;
  std::vector<TokenKeys> token_keys;
  std::vector<Bytes> signing_secrets;
  std::map<std::string, std::vector<Bytes>> ring_secrets;  // by region

  // kInvalidArgument for a host that is none.
  Result<Credentials> ForProcess(const std::string& region, const CertificateSubject& subject,
                                 Days valid_for);
  Result<Credentials> ForClient(const api::Grant& grant, std::int64_t now) const;
  Result<Done> Advance();
};

Result<Authority> NewAuthority(const std::string& system, const std::vector<std::string>& regions);

std::string FormatAuthority(const Authority& authority);
// kInvalidArgument with what is missing, or is not understood.
Result<Authority> ParseAuthority(ByteView text);

}  // namespace meridian::io
