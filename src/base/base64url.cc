#include "base/base64url.h"

#include <sodium/utils.h>

#include <algorithm>

namespace meridian {
namespace {

Bytes EncodeBase64(ByteView bytes, int variant) {
  Bytes text(sodium_base64_encoded_len(bytes.size(), variant), '\0');
  sodium_bin2base64(text.data(), text.size(), reinterpret_cast<const unsigned char*>(bytes.data()),
                    bytes.size(), variant);
  text.pop_back();  // This is the zero byte that ends a string of C.
  return text;
}

std::optional<Bytes> DecodeBase64(ByteView text, int variant) {
  // libsodium 1.0.18 reads every byte above 127 as the last letter of the alphabet.
  if (std::ranges::any_of(text, [](unsigned char c) { return c > 127; })) return std::nullopt;
  Bytes bytes(text.size() * 3 / 4, '\0');
  std::size_t size = 0;
  if (sodium_base642bin(reinterpret_cast<unsigned char*>(bytes.data()), bytes.size(), text.data(),
                        text.size(), nullptr, &size, nullptr, variant) != 0) {
    return std::nullopt;
  }
  bytes.resize(size);
  return bytes;
}

}  // namespace

Bytes ToBase64(ByteView bytes) {
  return EncodeBase64(bytes, sodium_base64_VARIANT_ORIGINAL);
}

Bytes ToBase64Url(ByteView bytes) {
  return EncodeBase64(bytes, sodium_base64_VARIANT_URLSAFE_NO_PADDING);
}

std::optional<Bytes> FromBase64(ByteView text) {
  return DecodeBase64(text, text.ends_with('=') ? sodium_base64_VARIANT_ORIGINAL
                                                : sodium_base64_VARIANT_ORIGINAL_NO_PADDING);
}

std::optional<Bytes> FromBase64Url(ByteView text) {
  return DecodeBase64(text, sodium_base64_VARIANT_URLSAFE_NO_PADDING);
}

}  // namespace meridian
