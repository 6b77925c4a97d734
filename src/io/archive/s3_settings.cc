#include "io/archive/s3_settings.h"

#include <algorithm>
#include <boost/property_tree/ini_parser.hpp>
#include <charconv>
#include <sstream>

#include "io/process/files.h"
#include "io/process/this_process.h"
#include "io/security/secret_file.h"

namespace meridian::io {
namespace {

constexpr std::string_view kPlaceOfBucket = "{bucket}";

// An empty variable counts as unset. One that was made with `echo` often ends with a line break.
std::string VariableOr(const char* name, const std::string& otherwise = {}) {
  std::string value = EnvironmentVariable(name).value_or("");
  value.erase(value.find_last_not_of("\r\n") + 1);
  return value.empty() ? otherwise : value;
}

Result<Done> ReadSharedCredentials(S3Settings& settings) {
  const std::string path =
      VariableOr("AWS_SHARED_CREDENTIALS_FILE", VariableOr("HOME") + "/.aws/credentials");
  const std::string profile = VariableOr("AWS_PROFILE", "default");
  if (!FileExists(path)) {
    return Fail(ErrorCode::kInvalidArgument,
                "a bucket needs credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or "
                "write them into " +
                    path);
  }
  const Result<Bytes> text = ReadSecretFile(path, 1 << 20);
  if (!text) return Fail(ErrorCode::kInvalidArgument, text.error().message);
  boost::property_tree::ptree profiles;
  try {
    std::istringstream lines{Bytes(WithoutByteOrderMark(*text))};
    boost::property_tree::read_ini(lines, profiles);
  } catch (const boost::property_tree::ini_parser_error& error) {
    return Fail(ErrorCode::kInvalidArgument,
                path + ':' + std::to_string(error.line()) + ": " + error.message());
  }
  if (const auto section = profiles.find(profile); section != profiles.not_found()) {
    settings.key_id = section->second.get("aws_access_key_id", "");
    settings.secret = section->second.get("aws_secret_access_key", "");
    settings.session_token = section->second.get("aws_session_token", "");
  }
  if (!settings.key_id.empty() && !settings.secret.empty()) return Done{};
  return Fail(ErrorCode::kInvalidArgument,
              path + " has no aws_access_key_id and aws_secret_access_key under [" + profile + ']');
}

Result<Done> FindS3Credentials(S3Settings& settings) {
  settings.key_id = VariableOr("AWS_ACCESS_KEY_ID");
  settings.secret = VariableOr("AWS_SECRET_ACCESS_KEY");
  if (settings.key_id.empty() && settings.secret.empty()) return ReadSharedCredentials(settings);
  settings.session_token = VariableOr("AWS_SESSION_TOKEN");
  if (!settings.key_id.empty() && !settings.secret.empty()) return Done{};
  return Fail(ErrorCode::kInvalidArgument, "set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
}

}  // namespace

Result<S3Settings> S3Settings::FromEnvironment() {
  S3Settings settings;
  settings.endpoint = VariableOr("AWS_ENDPOINT_URL_S3", VariableOr("AWS_ENDPOINT_URL"));
  settings.endpoint.erase(settings.endpoint.find_last_not_of('/') + 1);
  if ((!settings.endpoint.starts_with("http://") && !settings.endpoint.starts_with("https://")) ||
      settings.endpoint.find_first_of("@?# ") != std::string::npos) {
    return Fail(ErrorCode::kInvalidArgument,
                "set AWS_ENDPOINT_URL to the http:// or https:// address of the S3 service");
  }
  settings.region = VariableOr("AWS_REGION", VariableOr("AWS_DEFAULT_REGION", "us-east-1"));
  settings.authorities = VariableOr("AWS_CA_BUNDLE");
  const std::string attempts = VariableOr("AWS_MAX_ATTEMPTS", std::to_string(settings.attempts));
  const char* const end = attempts.data() + attempts.size();
  const auto parsed = std::from_chars(attempts.data(), end, settings.attempts);
  if (parsed.ec != std::errc() || parsed.ptr != end || settings.attempts < 1)
    return Fail(ErrorCode::kInvalidArgument, "AWS_MAX_ATTEMPTS is not a positive number");
  if (const auto found = FindS3Credentials(settings); !found) return found.failure();
  // These go into headers.
  const std::string sent = settings.region + settings.key_id + settings.session_token;
  if (std::ranges::any_of(sent, [](char letter) { return letter <= ' '; })) {
    return Fail(ErrorCode::kInvalidArgument,
                "the S3 region, key id or session token has a space or a line break in it");
  }
  return settings;
}

std::string S3Settings::UrlOf(const std::string& bucket) const {
  const std::size_t place = endpoint.find(kPlaceOfBucket);
  if (place == std::string::npos) return endpoint + '/' + bucket + '/';
  return endpoint.substr(0, place) + bucket + endpoint.substr(place + kPlaceOfBucket.size()) + '/';
}

}  // namespace meridian::io
