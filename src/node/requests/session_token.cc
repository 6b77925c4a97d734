#include "node/requests/session_token.h"

#include <algorithm>

#include "base/base64url.h"
#include "base/codec.h"

namespace meridian::node {
namespace {

constexpr std::uint8_t kSessionVersion = 0x51;  // no context (crdt/context_token.h) begins so
constexpr std::size_t kSessionBytesMax = 16 * 1024;
constexpr std::size_t kSignatureBytes = 8;

Failure Refusal(const char* why) {
  return Fail(ErrorCode::kInvalidArgument, std::string("the session ") + why +
                                               "; begin a new one with \"new\", or leave it out");
}

Result<SessionToken> OpenOne(ByteView text, const Signer& signer) {
  const std::optional<Bytes> sealed = FromBase64Url(text);
  if (!sealed || sealed->size() < kSignatureBytes) {
    return Refusal("is malformed");
  }
  const ByteView signed_part = ByteView(*sealed).substr(0, sealed->size() - kSignatureBytes);
  const Result<Fixed64> signature = Decode<Fixed64>(ByteView(*sealed).substr(signed_part.size()));
  if (!signature || !signer.HasSigned(signed_part, signature->value)) {
    return Refusal("is damaged or was signed with another secret");
  }
  Result<SessionToken> token = DecodeVersioned<SessionToken>(kSessionVersion, signed_part);
  if (!token) return Refusal("has an unknown format");
  return token;
}

void Merge(SessionToken& token, const SessionToken& other) {
  for (const SessionToken::Served& served : other.served) {
    const auto place =
        std::ranges::lower_bound(token.served, served.in, {}, &SessionToken::Served::in);
    if (place == token.served.end() || place->in != served.in) {
      token.served.insert(place, served);
      continue;
    }
    for (const auto& [region, ms] : served.until) {
      std::uint64_t& known = place->until[region];
      known = std::max(known, ms);
    }
  }
}

}  // namespace

Bytes SealSession(const SessionToken& token, const Signer& signer) {
  Bytes sealed = EncodeVersioned(kSessionVersion, token);
  EncodeTo(sealed, Fixed64{signer.Sign(sealed)});
  return ToBase64Url(sealed);
}

Result<SessionToken> OpenSession(ByteView text, const Signer& signer) {
  if (text.size() > kSessionBytesMax) return Refusal("is too long");
  SessionToken all;
  for (;;) {
    const std::size_t comma = std::min(text.find(','), text.size());
    const Result<SessionToken> one = OpenOne(text.substr(0, comma), signer);
    if (!one) return one.failure();
    Merge(all, *one);
    if (comma == text.size()) return all;
    text.remove_prefix(comma + 1);
  }
}

}  // namespace meridian::node
