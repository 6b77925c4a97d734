#include "io/archive/s3_signature.h"

#include <openssl/hmac.h>
#include <openssl/sha.h>

#include <array>
#include <boost/algorithm/hex.hpp>
#include <boost/algorithm/string/replace.hpp>
#include <ctime>

#include "base/bytes.h"
#include "io/url/url_encoding.h"

namespace meridian::io {
namespace {

const unsigned char* OctetsToSign(ByteView bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

Bytes Sha256OfText(ByteView text) {
  std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
  const bool is_hashed = SHA256(OctetsToSign(text), text.size(), digest.data()) != nullptr;
  MERIDIAN_CHECK(is_hashed);
  return {digest.begin(), digest.end()};
}

Bytes HmacOfText(ByteView key, ByteView text) {
  std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
  const bool is_hashed = HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
                              OctetsToSign(text), text.size(), digest.data(), nullptr) != nullptr;
  MERIDIAN_CHECK(is_hashed);
  return {digest.begin(), digest.end()};
}

std::string S3TimestampOf(WallTime now) {
  const auto seconds = static_cast<std::time_t>(EpochMilliseconds(now) / 1000);
  std::tm parts{};
  gmtime_r(&seconds, &parts);
  std::array<char, 32> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%Y%m%dT%H%M%SZ", &parts)};
}

// The parameters are in the order of their encoded names.
std::string CanonicalQueryOf(const UnsignedS3Request& request) {
  std::map<std::string, std::string> encoded;
  for (const auto& [name, value] : request.query)
    encoded.emplace(PercentEncoded(name), PercentEncoded(value));
  std::string query;
  for (const auto& [name, value] : encoded)
    query.append(query.empty() ? "" : "&").append(name).append("=").append(value);
  return query;
}

std::string S3AuthorizationOf(const std::string& canonical_request, const std::string& header_names,
                              const std::string& timestamp, const S3Settings& settings) {
  const std::string algorithm = "AWS4-HMAC-SHA256";
  const std::string day = timestamp.substr(0, timestamp.find('T'));
  Bytes key = "AWS4" + settings.secret;
  std::string scope;
  for (const ByteView part : std::array<ByteView, 4>{day, settings.region, "s3", "aws4_request"}) {
    key = HmacOfText(key, part);
    scope.append(scope.empty() ? "" : "/").append(part);
  }
  const std::string text = algorithm + '\n' + timestamp + '\n' + scope + '\n' +
                           boost::algorithm::hex_lower(Sha256OfText(canonical_request));
  return algorithm + " Credential=" + settings.key_id + '/' + scope +
         ", SignedHeaders=" + header_names +
         ", Signature=" + boost::algorithm::hex_lower(HmacOfText(key, text));
}

}  // namespace

SignedS3Request SignS3Request(const UnsignedS3Request& request, const S3Settings& settings,
                              WallTime now) {
  const std::string path = boost::replace_all_copy(PercentEncoded(request.path), "%2F", "/");
  const std::string query = CanonicalQueryOf(request);
  const std::string timestamp = S3TimestampOf(now);
  std::map<std::string, std::string> headers{{"host", request.host},
                                             {"x-amz-content-sha256", request.body_sha256},
                                             {"x-amz-date", timestamp}};
  if (!request.body_md5.empty()) headers["content-md5"] = request.body_md5;
  if (!settings.session_token.empty()) headers["x-amz-security-token"] = settings.session_token;

  SignedS3Request sent{query.empty() ? path : path + '?' + query, {}};
  std::string canonical = request.method + '\n' + path + '\n' + query + '\n';
  std::string names;
  for (const auto& [name, value] : headers) {
    canonical.append(name).append(":").append(value).append("\n");
    names.append(names.empty() ? "" : ";").append(name);
    sent.headers.emplace_back(name).append(": ").append(value);
  }
  canonical += '\n' + names + '\n' + request.body_sha256;
  sent.headers.push_back("authorization: " +
                         S3AuthorizationOf(canonical, names, timestamp, settings));
  return sent;
}

}  // namespace meridian::io
