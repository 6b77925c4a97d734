// Access tokens: what a client shows to HTTP and to client ports, as JSON Web Tokens (RFC 7519).
//
//     Authorization: Bearer eyJhbGciOiJFZERTQSJ9.eyJpc3MiOiJzaG9wIi...
//     {"iss":"shop","sub":"web","role":"write","ns":["carts"],"iat":1766000000,"exp":1773776000}
//
// Signed with Ed25519 (RFC 8037); no other algorithm is believed, whatever a token says of itself.
// Processes have the public key only, so none of them can make a token.

#pragma once

#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "api/access.h"
#include "base/bytes.h"
#include "base/result.h"
#include "base/time.h"

namespace meridian::io {

struct TokenKeys {
  Bytes private_key;  // DER, PKCS #8
  Bytes public_key;   // DER
};

Result<TokenKeys> MakeTokenKeys();
// kInvalidArgument when the key is damaged. `now`: seconds since 1970.
// A grant that has a token id keeps it, so that signing a token again cannot undo its revocation.
Result<std::string> MintAccessToken(const std::string& system, const api::Grant& grant,
                                    ByteView private_key, std::int64_t now);
// What a token grants, whoever signed it and whether or not it has ended; to show it to people.
Result<api::Grant> ReadAccessToken(std::string_view token);
// Returns the name of the system that the token claims to be for.
std::string IssuerOfToken(std::string_view token);

// Judges tokens. Remembers those that were good, for a signature costs more than a get. Any thread
// may call it.
class TokenChecker {
 public:
  TokenChecker(std::string system, std::vector<Bytes> public_keys)
      : system_(std::move(system)), public_keys_(std::move(public_keys)) {}

  // kInvalidArgument with the reason, which may be told to the client.
  Result<api::Grant> Check(std::string_view token, std::int64_t now);

 private:
  Result<api::Grant> CheckAnew(std::string_view token) const;

  std::string system_;
  std::vector<Bytes> public_keys_;
  std::mutex mutex_;  // It guards good_, and is not held while a signature is checked.
  std::map<std::string, api::Grant, std::less<>> good_;
};

}  // namespace meridian::io
