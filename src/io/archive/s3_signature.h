// Signs a request to an S3 service with AWS Signature Version 4.
//
// The target that is sent and the one that is signed are the same text. libcurl can sign too, but
// its versions disagree about how a path and a query are encoded.

#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/time.h"
#include "io/archive/s3_settings.h"

namespace meridian::io {

// Nothing in here is percent-encoded.
struct UnsignedS3Request {
  std::string method;
  std::string host;  // This includes the port, unless that is the default one.
  std::string path;
  std::map<std::string, std::string> query;
  std::string body_sha256;  // This is in lower-case hex digits.
  std::string body_md5{};   // This is in base64, or empty.
};

// All of this must be sent unchanged.
struct SignedS3Request {
  std::string target;                // These are the encoded path and query.
  std::vector<std::string> headers;  // Each is a line like "host: example.com".
};

SignedS3Request SignS3Request(const UnsignedS3Request& request, const S3Settings& settings,
                              WallTime now);

}  // namespace meridian::io
