// Sends signed requests to one bucket through libcurl, and repeats those that may yet succeed.
//
// Several threads may send at once. It follows no redirect. Bodies pass between files and the
// socket in small pieces.

#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "io/archive/rate_cap.h"
#include "io/archive/s3_settings.h"
#include "io/process/open_file.h"

namespace meridian::io {

struct S3Request {
  std::string method = "GET";
  std::string key{};
  std::map<std::string, std::string> query{};
  // The body is either the text, or so many bytes of a file.
  Bytes text{};
  const OpenFile* from = nullptr;
  std::uint64_t offset = 0;
  std::uint64_t bytes = 0;
  // This empty file takes the body of a success. A download that breaks off is resumed.
  OpenFile* into = nullptr;
  // The reply with this error code is no failure, but `is_absent`.
  std::string absent_code{};
};

struct S3Reply {
  Bytes text;
  std::string etag;
  bool is_absent = false;
};

class S3Link {
 public:
  // `cap` outlives this.
  S3Link(S3Settings settings, std::string bucket, RateCap& cap);
  ~S3Link();
  S3Link(const S3Link&) = delete;
  S3Link& operator=(const S3Link&) = delete;

  // The error is kInvalidArgument if the settings must change, and otherwise kIo.
  Result<S3Reply> Send(const S3Request& request);
  std::string UrlOf(const std::string& key) const { return "s3://" + bucket_ + '/' + key; }

 private:
  class Transfer;

  std::unique_ptr<Transfer> TakeTransfer();

  const S3Settings settings_;
  const std::string bucket_;
  RateCap& cap_;
  std::mutex mutex_;
  std::vector<std::unique_ptr<Transfer>> idle_;  // These keep their connections open.
};

}  // namespace meridian::io
