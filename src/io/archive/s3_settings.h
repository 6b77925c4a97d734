// Where an S3 service is and who asks it, from the usual AWS_* variables.
//
// There is no default endpoint. Credentials come from variables or the shared credentials file, and
// never from a metadata service.

#pragma once

#include <string>

#include "base/result.h"

namespace meridian::io {

struct S3Settings {
  // All errors are kInvalidArgument, and say what to set.
  static Result<S3Settings> FromEnvironment();

  // Returns the URL that keys are appended to, which ends with a slash. The bucket is the first
  // part of the path, unless the endpoint has a place for it: "https://{bucket}.example.com".
  std::string UrlOf(const std::string& bucket) const;

  std::string endpoint;
  std::string region;
  std::string key_id;
  std::string secret;
  std::string session_token;
  std::string authorities;  // This is a file. If it is empty, the machine's are trusted.
  int attempts = 10;
};

}  // namespace meridian::io
