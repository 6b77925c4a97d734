#include "io/security/access_token.h"

#include <openssl/rand.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>

#include "api/token_id.h"
#include "base/base64url.h"
#include "io/security/openssl_objects.h"

namespace meridian::io {
namespace {

using nlohmann::json;

constexpr std::size_t kTokenMax = 4096;
constexpr std::size_t kRemembered = 1024;

struct TokenParts {
  std::string_view content;  // header and claims, which are signed
  json header;
  json claims;
  Bytes signature;
};

json JsonOf(std::string_view base64) {
  const auto text = FromBase64Url(base64);
  return text ? json::parse(*text, nullptr, false) : json(json::value_t::discarded);
}

std::optional<TokenParts> Split(std::string_view token) {
  const std::size_t first = token.find('.');
  const std::size_t last = token.rfind('.');
  if (token.size() > kTokenMax || first == last) return std::nullopt;
  const auto signature = FromBase64Url(token.substr(last + 1));
  TokenParts parts{token.substr(0, last), JsonOf(token.substr(0, first)),
                   JsonOf(token.substr(first + 1, last - first - 1)), signature.value_or("")};
  if (!parts.header.is_object() || !parts.claims.is_object() || !signature) return std::nullopt;
  return parts;
}

std::optional<api::Role> RoleNamed(const json& name) {
  for (const api::Role role :
       {api::Role::kMonitor, api::Role::kRead, api::Role::kWrite, api::Role::kAdmin}) {
    if (name == api::NameOf(role)) return role;
  }
  return std::nullopt;
}

// The previous release gave its tokens no id. They get one from the claims that stay the same when
// a token is signed again.
std::string TokenIdOf(const json& claims) {
  const json id = claims.value("jti", json());
  if (id.is_string() && api::IsTokenId(id.get<std::string>())) return id;
  json lasting = claims;
  lasting.erase("iat");
  return api::TokenIdFrom(lasting.dump());
}

// Nothing when the claims are not as MintAccessToken makes them.
std::optional<api::Grant> GrantIn(const json& claims) {
  const auto holder = claims.find("sub");
  const auto ends = claims.find("exp");
  const auto role = RoleNamed(claims.value("role", json()));
  const bool is_whole = holder != claims.end() && holder->is_string() && ends != claims.end() &&
                        ends->is_number_integer() && role;
  if (!is_whole) return std::nullopt;
  api::Grant grant{holder->get<std::string>(), *role, {}, ends->get<std::int64_t>()};
  grant.token_id = TokenIdOf(claims);
  const auto spaces = claims.find("ns");
  if (spaces == claims.end()) return grant;
  // An empty list would mean all of them.
  if (!spaces->is_array() || spaces->empty()) return std::nullopt;
  for (const json& space : *spaces) {
    if (!space.is_string()) return std::nullopt;
    grant.spaces.push_back(space.get<std::string>());
  }
  return grant;
}

const unsigned char* Unsigned(const char* bytes) {
  return reinterpret_cast<const unsigned char*>(bytes);
}

bool IsSignedBy(ByteView public_key, const TokenParts& parts) {
  const unsigned char* der = Unsigned(public_key.data());
  const KeyPtr key(d2i_PUBKEY(nullptr, &der, static_cast<long>(public_key.size())));
  const DigestPtr digest(EVP_MD_CTX_new());
  const bool is_signed =
      key != nullptr && EVP_PKEY_get_id(key.get()) == EVP_PKEY_ED25519 &&
      EVP_DigestVerifyInit(digest.get(), nullptr, nullptr, nullptr, key.get()) == 1 &&
      EVP_DigestVerify(digest.get(), Unsigned(parts.signature.data()), parts.signature.size(),
                       Unsigned(parts.content.data()), parts.content.size()) == 1;
  ERR_clear_error();
  return is_signed;
}

Failure BadToken(const std::string& why) {
  return Fail(ErrorCode::kInvalidArgument, "the access token " + why);
}

}  // namespace

Result<TokenKeys> MakeTokenKeys() {
  const KeyPtr key(EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519"));
  if (!key) return Fail(ErrorCode::kIo, "cannot make a key: " + OpensslError());
  return TokenKeys{PrivateDerOf(key.get()), DerOf(key.get(), &i2d_PUBKEY)};
}

Result<std::string> MintAccessToken(const std::string& system, const api::Grant& grant,
                                    ByteView private_key, std::int64_t now) {
  Bytes seed(16, '\0');
  if (RAND_bytes(reinterpret_cast<unsigned char*>(seed.data()), static_cast<int>(seed.size())) !=
      1) {
    return Fail(ErrorCode::kIo, "cannot draw a token id: " + OpensslError());
  }
  json claims = {{"iss", system},
                 {"jti", grant.token_id.empty() ? api::TokenIdFrom(seed) : grant.token_id},
                 {"sub", grant.holder},
                 {"role", api::NameOf(grant.role)},
                 {"iat", now},
                 {"exp", grant.ends_at}};
  if (!grant.spaces.empty()) claims["ns"] = grant.spaces;
  const std::string content =
      ToBase64Url(R"({"alg":"EdDSA","typ":"JWT"})") + '.' + ToBase64Url(claims.dump());
  const KeyPtr key = ParsePrivateKey(private_key);
  const DigestPtr digest(EVP_MD_CTX_new());
  Bytes signature(64, '\0');
  std::size_t size = signature.size();
  const bool done = key != nullptr &&
                    EVP_DigestSignInit(digest.get(), nullptr, nullptr, nullptr, key.get()) == 1 &&
                    EVP_DigestSign(digest.get(), reinterpret_cast<unsigned char*>(signature.data()),
                                   &size, Unsigned(content.data()), content.size()) == 1;
  if (!done) {
    return Fail(ErrorCode::kInvalidArgument, "cannot sign an access token: " + OpensslError());
  }
  std::string token = content + '.' + ToBase64Url(signature);
  if (token.size() <= kTokenMax) return token;
  return Fail(ErrorCode::kInvalidArgument,
              "with so many namespaces the access token is too long for servers; leave them out to "
              "grant all, or make several tokens");
}

Result<api::Grant> ReadAccessToken(std::string_view token) {
  const auto parts = Split(token);
  const auto grant = parts ? GrantIn(parts->claims) : std::nullopt;
  if (!grant) return BadToken("is malformed; `meridian credentials token` creates one");
  return *grant;
}

std::string IssuerOfToken(std::string_view token) {
  const auto parts = Split(token);
  const json issuer = parts ? parts->claims.value("iss", json()) : json();
  return issuer.is_string() ? issuer.get<std::string>() : std::string();
}

Result<api::Grant> TokenChecker::CheckAnew(std::string_view token) const {
  const auto parts = Split(token);
  if (!parts || parts->header.value("alg", json()) != "EdDSA") {
    return BadToken("is malformed; `meridian credentials token` creates one");
  }
  const bool is_signed = std::ranges::any_of(
      public_keys_, [&](const Bytes& public_key) { return IsSignedBy(public_key, *parts); });
  if (!is_signed) return BadToken("was not signed by this system");
  if (parts->claims.value("iss", json()) != system_) return BadToken("is for another system");
  const auto grant = GrantIn(parts->claims);
  if (!grant) return BadToken("does not say what it grants");
  return *grant;
}

Result<api::Grant> TokenChecker::Check(std::string_view token, std::int64_t now) {
  std::unique_lock lock(mutex_);
  const auto known = good_.find(token);
  const bool is_known = known != good_.end();
  if (!is_known) lock.unlock();
  const Result<api::Grant> grant = is_known ? Result<api::Grant>(known->second) : CheckAnew(token);
  if (!grant) return grant.failure();
  if (grant->ends_at <= now) return BadToken("of \"" + grant->holder + "\" has expired");
  if (!is_known) {
    lock.lock();
    if (good_.size() == kRemembered) good_.clear();
    good_.emplace(token, *grant);
  }
  return *grant;
}

}  // namespace meridian::io
