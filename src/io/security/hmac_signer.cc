#include "io/security/hmac_signer.h"

// The one-shot SHA-256 calls: their state is a plain struct that can be copied. The EVP interface
// allocates and copies a provider's context for every signature, several times as slow.
#define OPENSSL_SUPPRESS_DEPRECATED
#include <openssl/crypto.h>
#include <openssl/sha.h>

#include <algorithm>
#include <array>
#include <cstring>

#include "base/check.h"
#include "io/security/secret_file.h"

namespace meridian::io {
namespace {

constexpr std::size_t kBlock = SHA256_CBLOCK;
constexpr std::size_t kLongestFile = 4096;

using Block = std::array<unsigned char, kBlock>;

// SHA-256 after one block: the key, each byte xored with `pad` (RFC 2104).
SHA256_CTX StateAfter(const Block& key, unsigned char pad) {
  Block padded;
  for (std::size_t i = 0; i < kBlock; ++i) padded[i] = static_cast<unsigned char>(key[i] ^ pad);
  SHA256_CTX state;
  SHA256_Init(&state);
  SHA256_Update(&state, padded.data(), padded.size());
  OPENSSL_cleanse(padded.data(), padded.size());
  return state;
}

}  // namespace

struct HmacSigner::Keyed {
  SHA256_CTX inner;
  SHA256_CTX outer;
  ~Keyed() { OPENSSL_cleanse(this, sizeof *this); }
};

HmacSigner::HmacSigner(ByteView secret) {
  Use({Bytes(secret)});
}

void HmacSigner::Use(const std::vector<Bytes>& secrets) {
  MERIDIAN_CHECK(!secrets.empty());
  keyed_.clear();
  for (const Bytes& secret : secrets) keyed_.push_back(KeyedWith(secret));
}

std::unique_ptr<const HmacSigner::Keyed> HmacSigner::KeyedWith(ByteView secret) {
  MERIDIAN_CHECK(secret.size() >= kShortestSecret);
  Block key{};
  if (secret.size() > kBlock) {
    SHA256(reinterpret_cast<const unsigned char*>(secret.data()), secret.size(), key.data());
  } else {
    std::memcpy(key.data(), secret.data(), secret.size());
  }
  std::unique_ptr<const Keyed> keyed(new Keyed{StateAfter(key, 0x36), StateAfter(key, 0x5c)});
  OPENSSL_cleanse(key.data(), key.size());
  return keyed;
}

HmacSigner::HmacSigner() = default;
HmacSigner::~HmacSigner() = default;

std::unique_ptr<HmacSigner> HmacSigner::Clone() const {
  std::unique_ptr<HmacSigner> clone(new HmacSigner());
  for (const auto& keyed : keyed_)
    clone->keyed_.emplace_back(new Keyed{keyed->inner, keyed->outer});
  return clone;
}

Result<std::unique_ptr<HmacSigner>> HmacSigner::FromFile(const std::string& path) {
  Result<Bytes> secret = ReadSecretFile(path, kLongestFile);
  if (!secret) return secret.failure();
  while (!secret->empty() && (secret->back() == '\n' || secret->back() == '\r')) {
    secret->pop_back();
  }
  if (secret->size() < kShortestSecret) {
    return Fail(ErrorCode::kInvalidArgument, "secret file " + path + " must hold at least " +
                                                 std::to_string(kShortestSecret) +
                                                 " bytes, at most " + std::to_string(kLongestFile) +
                                                 "; make one with: openssl rand -hex 32 > " + path);
  }
  auto signer = std::make_unique<HmacSigner>(*secret);
  OPENSSL_cleanse(secret->data(), secret->size());
  return signer;
}

std::uint64_t HmacSigner::Sign(ByteView bytes) const {
  return SignWith(*keyed_.front(), bytes);
}

bool HmacSigner::HasSigned(ByteView bytes, std::uint64_t signature) const {
  return std::ranges::any_of(
      keyed_, [&](const auto& keyed) { return SignWith(*keyed, bytes) == signature; });
}

std::uint64_t HmacSigner::SignWith(const Keyed& keyed, ByteView bytes) {
  std::array<unsigned char, SHA256_DIGEST_LENGTH> digest;
  SHA256_CTX state = keyed.inner;
  SHA256_Update(&state, bytes.data(), bytes.size());
  SHA256_Final(digest.data(), &state);
  state = keyed.outer;
  SHA256_Update(&state, digest.data(), digest.size());
  SHA256_Final(digest.data(), &state);

  std::uint64_t signature = 0;
  for (std::size_t i = 0; i < sizeof signature; ++i) signature = signature << 8 | digest[i];
  return signature;
}

}  // namespace meridian::io
