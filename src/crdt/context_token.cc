#include "crdt/context_token.h"

#include "base/base64url.h"
#include "base/hash.h"

namespace meridian::crdt {
namespace {

constexpr std::uint8_t kTokenVersion = 1;
// A context of every actor that could plausibly exist; more is an attack on the decoder.
constexpr std::size_t kTokenBytesMax = 64 * 1024;

struct SumDigest {
  Fixed64 digest;

  bool empty() const { return digest.value == 0; }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(digest);
  }
};

struct Content {
  Fixed64 key_digest;
  Stamp stamp;
  Context context;
  std::optional<Dot> own;
  SumDigest sum;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(key_digest, stamp, context, own);
    codec::Trailing(archive, sum);
  }
};

Fixed64 DigestOf(const RowKey& key) {
  const std::uint64_t digest = HashOf(key.key, key.space.value ^ 0x746f6b656eULL);
  return {key.element.empty() ? digest : HashOf(key.element, digest)};
}

}  // namespace

std::uint64_t DigestOfSum(ByteView text) {
  return HashOf(text) | 1U;
}

Bytes SealToken(const ContextToken& token, const RowKey& key, const Signer& signer) {
  Bytes sealed = EncodeVersioned(
      kTokenVersion,
      Content{DigestOf(key), token.stamp, token.context, token.own, {{token.sum_digest}}});
  EncodeTo(sealed, Fixed64{signer.Sign(sealed)});
  return ToBase64Url(sealed);
}

Result<ContextToken> OpenToken(ByteView text, const RowKey& key, const Signer& signer) {
  const auto refuse = [](const char* why) {
    return Fail(ErrorCode::kInvalidArgument,
                std::string("context ") + why + "; read the key again and use the context you get");
  };
  if (text.size() > kTokenBytesMax) return refuse("is too long");
  const std::optional<Bytes> sealed = FromBase64Url(text);
  if (!sealed || sealed->size() < 8) return refuse("is malformed");
  const ByteView signed_part = ByteView(*sealed).substr(0, sealed->size() - 8);
  const Result<Fixed64> signature = Decode<Fixed64>(ByteView(*sealed).substr(signed_part.size()));
  if (!signature || !signer.HasSigned(signed_part, signature->value)) {
    return refuse("is damaged or was signed with another secret");
  }
  Result<Content> content = DecodeVersioned<Content>(kTokenVersion, signed_part);
  if (!content) return refuse("has an unknown format");
  if (content->key_digest != DigestOf(key)) return refuse("belongs to another key");
  return ContextToken{std::move(content->context), content->stamp, content->own,
                      content->sum.digest.value};
}

}  // namespace meridian::crdt
