#include "io/security/curve_keys.h"

#include <openssl/hmac.h>
#include <zmq.h>

#include <array>

#include "base/check.h"

namespace meridian::io {
namespace {

constexpr std::size_t kKeyBytes = 32;
constexpr std::size_t kZ85Letters = 40;
constexpr const char* kPurpose = "meridian curve 1: ";

}  // namespace

std::string Z85Of(ByteView key) {
  MERIDIAN_CHECK(key.size() == kKeyBytes);
  std::array<char, kZ85Letters + 1> text{};
  zmq_z85_encode(text.data(), reinterpret_cast<const std::uint8_t*>(key.data()), kKeyBytes);
  return text.data();
}

Bytes KeyOfZ85(const std::string& text) {
  std::array<std::uint8_t, kKeyBytes> key{};
  const bool is_key =
      text.size() == kZ85Letters && zmq_z85_decode(key.data(), text.c_str()) != nullptr;
  return is_key ? Bytes(reinterpret_cast<const char*>(key.data()), key.size()) : Bytes();
}

// Any 32 bytes are a secret key of Curve25519.
CurveKeys DeriveCurveKeys(ByteView secret, const std::string& name) {
  const std::string purpose = kPurpose + name;
  Bytes key(kKeyBytes, '\0');
  unsigned size = 0;
  HMAC(EVP_sha256(), secret.data(), static_cast<int>(secret.size()),
       reinterpret_cast<const unsigned char*>(purpose.data()), purpose.size(),
       reinterpret_cast<unsigned char*>(key.data()), &size);
  MERIDIAN_CHECK(size == kKeyBytes);
  CurveKeys keys{{}, Z85Of(key)};
  std::array<char, kZ85Letters + 1> public_key{};
  MERIDIAN_CHECK(zmq_curve_public(public_key.data(), keys.secret_key.c_str()) == 0);
  keys.public_key = public_key.data();
  return keys;
}

CurveKeys RandomCurveKeys() {
  std::array<char, kZ85Letters + 1> public_key{};
  std::array<char, kZ85Letters + 1> secret_key{};
  MERIDIAN_CHECK(zmq_curve_keypair(public_key.data(), secret_key.data()) == 0);
  return {public_key.data(), secret_key.data()};
}

}  // namespace meridian::io
