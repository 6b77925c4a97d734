#include "io/security/authority.h"

#include <algorithm>
#include <utility>

#include "io/process/this_process.h"
#include "io/security/curve_keys.h"
#include "io/security/openssl_objects.h"
#include "io/security/pem.h"

namespace meridian::io {
namespace {

constexpr Days kAuthorityLasts{3650};
constexpr std::size_t kSecretBytes = 32;
constexpr const char* kReplacement = "MERIDIAN REPLACEMENT";

// Brings the last one to the front: it is used from now on.
template <class T>
void UseLast(std::vector<T>& all) {
  std::ranges::rotate(all, all.end() - 1);
}

Result<Done> AddSecret(std::vector<Bytes>& secrets) {
  Result<Bytes> secret = SecretRandomBytes(kSecretBytes);
  if (!secret) return secret.failure();
  secrets.push_back(std::move(*secret));
  return Done{};
}

Result<Done> AddOfEach(Authority& authority) {
  Result<KeyPair> certificate = MakeAuthority(authority.system, kAuthorityLasts);
  if (!certificate) return certificate.failure();
  Result<TokenKeys> token_keys = MakeTokenKeys();
  if (!token_keys) return token_keys.failure();
  authority.certificates.push_back(std::move(*certificate));
  authority.token_keys.push_back(std::move(*token_keys));
  for (auto& [region, secrets] : authority.ring_secrets) {
    if (const auto added = AddSecret(secrets); !added) return added;
  }
  return AddSecret(authority.signing_secrets);
}

void UseNew(Authority& authority) {
  UseLast(authority.certificates);
  UseLast(authority.token_keys);
  UseLast(authority.signing_secrets);
  for (auto& [region, secrets] : authority.ring_secrets) UseLast(secrets);
}

void ForgetOld(Authority& authority) {
  authority.certificates.resize(1);
  authority.token_keys.resize(1);
  // Clients still hold contexts and sessions that the previous secret signed.
  authority.signing_secrets.resize(std::min<std::size_t>(authority.signing_secrets.size(), 2));
  for (auto& [region, secrets] : authority.ring_secrets) secrets.resize(1);
}

std::vector<Bytes> CertificatesOf(const Authority& authority) {
  std::vector<Bytes> all;
  for (const KeyPair& pair : authority.certificates) all.push_back(pair.certificate);
  return all;
}

Result<TokenKeys> TokenKeysOf(Bytes private_key) {
  const KeyPtr key = ParsePrivateKey(private_key);
  if (!key) return Fail(ErrorCode::kInvalidArgument, "a token signing key is damaged");
  return TokenKeys{std::move(private_key), DerOf(key.get(), &i2d_PUBKEY)};
}

Result<Done> TakeBlock(PemBlock block, Authority& into) {
  if (block.label == kCertificate) {
    into.certificates.push_back({std::move(block.content), {}});
  } else if (block.label == kPrivateKey && !into.certificates.empty()) {
    into.certificates.back().private_key = std::move(block.content);
  } else if (block.label == kTokenPrivateKey) {
    Result<TokenKeys> keys = TokenKeysOf(std::move(block.content));
    if (!keys) return keys.failure();
    into.token_keys.push_back(std::move(*keys));
  } else if (block.label == kSigningSecret) {
    into.signing_secrets.push_back(std::move(block.content));
  } else if (block.label == kRingSecret) {
    into.ring_secrets[block.region].push_back(std::move(block.content));
  } else if (block.label == kReplacement && block.content.size() == 1 && block.content[0] <= 2) {
    into.replacement = static_cast<Replacement>(block.content[0]);
  } else {
    return Fail(ErrorCode::kInvalidArgument,
                "a CA file has no \"" + block.label + "\": is this the right file?");
  }
  return Done{};
}

}  // namespace

Result<Authority> NewAuthority(const std::string& system, const std::vector<std::string>& regions) {
  Authority authority;
  authority.system = system;
  for (const std::string& region : regions) authority.ring_secrets[region];
  if (const auto added = AddOfEach(authority); !added) return added.failure();
  return authority;
}

Result<Done> Authority::Advance() {
  switch (replacement) {
    case Replacement::kNone:
      if (auto added = AddOfEach(*this); !added) return added;
      replacement = Replacement::kBelieved;
      break;
    case Replacement::kBelieved:
      UseNew(*this);
      replacement = Replacement::kUsed;
      break;
    case Replacement::kUsed:
      ForgetOld(*this);
      replacement = Replacement::kNone;
      break;
  }
  return Done{};
}

// A region that has come since has no secret yet.
Result<Credentials> Authority::ForProcess(const std::string& region,
                                          const CertificateSubject& subject, Days valid_for) {
  std::vector<Bytes>& secrets = ring_secrets[region];
  while (secrets.size() < certificates.size()) {
    if (const auto added = AddSecret(secrets); !added) return added.failure();
  }
  Result<KeyPair> own = IssueCertificate(certificates.front(), subject, valid_for);
  if (!own) return own.failure();
  Credentials credentials;
  credentials.system = system;
  credentials.name = subject.name;
  credentials.certificate = std::move(own->certificate);
  credentials.private_key = std::move(own->private_key);
  credentials.authorities = CertificatesOf(*this);
  for (const TokenKeys& keys : token_keys) credentials.token_keys.push_back(keys.public_key);
  credentials.ring_secrets = secrets;
  credentials.signing_secrets = signing_secrets;
  return credentials;
}

Result<Credentials> Authority::ForClient(const api::Grant& grant, std::int64_t now) const {
  const auto token = MintAccessToken(system, grant, token_keys.front().private_key, now);
  if (!token) return token.failure();
  Credentials credentials;
  credentials.system = system;
  credentials.token = *token;
  credentials.authorities = CertificatesOf(*this);
  for (const auto& [region, secrets] : ring_secrets) {
    for (const Bytes& secret : secrets) {
      const CurveKeys port = DeriveCurveKeys(secret, kClientPorts);
      credentials.region_keys.push_back({region, KeyOfZ85(port.public_key)});
    }
  }
  return credentials;
}

std::string FormatAuthority(const Authority& authority) {
  std::string text;
  for (const KeyPair& pair : authority.certificates) {
    text += FormatPem({kCertificate, {}, pair.certificate});
    text += FormatPem({kPrivateKey, {}, pair.private_key});
  }
  for (const TokenKeys& keys : authority.token_keys) {
    text += FormatPem({kTokenPrivateKey, {}, keys.private_key});
  }
  for (const Bytes& secret : authority.signing_secrets) {
    text += FormatPem({kSigningSecret, {}, secret});
  }
  for (const auto& [region, secrets] : authority.ring_secrets) {
    for (const Bytes& secret : secrets) text += FormatPem({kRingSecret, region, secret});
  }
  const Bytes step(1, static_cast<char>(authority.replacement));
  return text + FormatPem({kReplacement, {}, step});
}

Result<Authority> ParseAuthority(ByteView text) {
  Result<std::vector<PemBlock>> blocks = ParsePem(text);
  if (!blocks) return blocks.failure();
  Authority authority;
  for (PemBlock& block : *blocks) {
    if (const auto taken = TakeBlock(std::move(block), authority); !taken) return taken.failure();
  }
  const bool is_whole = !authority.certificates.empty() && !authority.token_keys.empty() &&
                        !authority.signing_secrets.empty();
  if (!is_whole) return Fail(ErrorCode::kInvalidArgument, "this is not a CA file");
  const auto facts = DescribeCertificate(authority.certificates.front().certificate);
  if (!facts) return facts.failure();
  authority.system = facts->system;
  return authority;
}

}  // namespace meridian::io
