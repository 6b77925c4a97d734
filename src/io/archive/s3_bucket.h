// The objects of one bucket of an S3 service, as whole files. Several threads may use it at once.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "io/archive/s3_link.h"

namespace meridian::io {

struct S3Entry {
  std::string name;  // This is what follows the prefix, without a slash.
  std::uint64_t bytes = 0;
};

class S3Bucket {
 public:
  // `cap` outlives this.
  S3Bucket(S3Settings settings, std::string name, RateCap& cap)
      : link_(std::move(settings), std::move(name), cap) {}

  // Returns the objects and the directories that lie directly under the prefix.
  Result<std::vector<S3Entry>> List(const std::string& prefix);
  // Returns a scratch file with the object's content, or null if there is no such object.
  Result<SharedFile> Get(const std::string& key);
  // The object appears whole or not at all. A large file is sent in parts.
  Result<Done> Put(const std::string& key, const OpenFile& content);
  // It is no error if there is no such object.
  Result<Done> Remove(const std::string& key);

 private:
  Result<Done> PutParts(const std::string& key, const OpenFile& content, const std::string& upload);
  Failure NotUnderstood(const std::string& key) const;

  S3Link link_;
};

}  // namespace meridian::io
