#include "io/security/credentials.h"

#include "io/security/certificate.h"
#include "io/security/pem.h"
#include "io/security/secret_file.h"

namespace meridian::io {
namespace {

constexpr const char* kTokenKey = "PUBLIC KEY";
constexpr const char* kAccessToken = "MERIDIAN ACCESS TOKEN";
constexpr const char* kRegionKey = "MERIDIAN REGION KEY";
constexpr std::size_t kFileMax = std::size_t{256} << 10;
constexpr std::size_t kShortestSecret = 16;
constexpr std::size_t kCurveKeyBytes = 32;

Result<Done> TakeCertificate(PemBlock block, Credentials& into) {
  const Result<CertificateFacts> facts = DescribeCertificate(block.content);
  if (!facts) return facts.failure();
  if (into.system.empty()) into.system = facts->system;
  if (facts->is_authority) {
    into.authorities.push_back(std::move(block.content));
    return Done{};
  }
  if (!into.certificate.empty()) {
    return Fail(ErrorCode::kInvalidArgument, "it has certificates of two processes");
  }
  into.system = facts->system;
  into.name = facts->name;
  into.certificate = std::move(block.content);
  return Done{};
}

// The functions that use them take no others.
bool HasGoodLength(const PemBlock& block) {
  const bool is_secret = block.label == kRingSecret || block.label == kSigningSecret;
  if (is_secret) return block.content.size() >= kShortestSecret;
  return block.label != kRegionKey || block.content.size() == kCurveKeyBytes;
}

Result<Done> TakeBlock(PemBlock block, Credentials& into) {
  if (!HasGoodLength(block)) {
    return Fail(ErrorCode::kInvalidArgument, "its " + block.label + " has the wrong length");
  }
  if (block.label == kCertificate) return TakeCertificate(std::move(block), into);
  if (block.label == kPrivateKey) {
    into.private_key = std::move(block.content);
  } else if (block.label == kTokenKey) {
    into.token_keys.push_back(std::move(block.content));
  } else if (block.label == kRingSecret) {
    into.ring_secrets.push_back(std::move(block.content));
  } else if (block.label == kSigningSecret) {
    into.signing_secrets.push_back(std::move(block.content));
  } else if (block.label == kAccessToken) {
    into.token = std::move(block.content);
  } else if (block.label == kRegionKey) {
    into.region_keys.push_back({std::move(block.region), std::move(block.content)});
  } else if (block.label == kTokenPrivateKey) {
    return Fail(ErrorCode::kInvalidArgument, "it is the CA's file, not a process's");
  } else {
    return Fail(ErrorCode::kInvalidArgument,
                "this release does not know what \"" + block.label + "\" is");
  }
  return Done{};
}

// What a file of this kind cannot do without.
std::string Missing(const Credentials& credentials) {
  if (credentials.authorities.empty()) return "the CA certificate";
  if (!credentials.IsOfProcess()) return credentials.token.empty() ? "an access token" : "";
  if (credentials.private_key.empty()) return "the private key";
  if (credentials.token_keys.empty()) return "the token verification key";
  if (credentials.ring_secrets.empty()) return "the ring secret";
  return credentials.signing_secrets.empty() ? "the signing secret" : "";
}

std::string AllOf(const char* label, const std::vector<Bytes>& contents) {
  std::string text;
  for (const Bytes& content : contents) text += FormatPem({label, {}, content});
  return text;
}

}  // namespace

Result<Credentials> ParseCredentials(ByteView text) {
  Result<std::vector<PemBlock>> blocks = ParsePem(text);
  if (!blocks) return blocks.failure();
  Credentials credentials;
  for (PemBlock& block : *blocks) {
    if (const auto taken = TakeBlock(std::move(block), credentials); !taken) return taken.failure();
  }
  if (const std::string missing = Missing(credentials); !missing.empty()) {
    return Fail(ErrorCode::kInvalidArgument, missing + " is missing");
  }
  return credentials;
}

std::string FormatCredentials(const Credentials& credentials) {
  std::string text;
  if (credentials.IsOfProcess()) {
    text += FormatPem({kCertificate, {}, credentials.certificate});
    text += FormatPem({kPrivateKey, {}, credentials.private_key});
  }
  text += PemOf(credentials.authorities);
  text += AllOf(kTokenKey, credentials.token_keys);
  text += AllOf(kRingSecret, credentials.ring_secrets);
  text += AllOf(kSigningSecret, credentials.signing_secrets);
  if (!credentials.token.empty()) text += FormatPem({kAccessToken, {}, credentials.token});
  for (const RegionKey& key : credentials.region_keys) {
    text += FormatPem({kRegionKey, key.region, key.key});
  }
  return text;
}

Result<Credentials> ReadCredentials(const std::string& path) {
  const Result<Bytes> text = ReadSecretFile(path, kFileMax);
  if (!text) return text.failure();
  Result<Credentials> credentials = ParseCredentials(*text);
  if (credentials) return credentials;
  return Fail(credentials.error().code, path + ": " + credentials.error().message);
}

std::string PemOf(const std::vector<Bytes>& certificates) {
  return AllOf(kCertificate, certificates);
}

}  // namespace meridian::io
