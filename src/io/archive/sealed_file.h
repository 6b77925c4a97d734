// Encrypts and authenticates a file with AES-256-GCM (docs/adr/0073-backups-in-buckets.md).
//
//     "MRDSEAL1"  key id (8)  salt (32)  |  64 KiB + tag (16)  |  ...  |  less + tag (16)
//
// The file's own key is an HMAC of its salt and its name, so it opens under no other name. A
// piece's nonce is its number. Only the last piece is short, so a truncation is noticed too.

#pragma once

#include <string>

#include "base/bytes.h"
#include "base/result.h"
#include "io/process/open_file.h"

namespace meridian::io {

class SealingKey {
 public:
  // The file holds 64 hex digits. All errors are kInvalidArgument.
  static Result<SealingKey> Read(const std::string& path);

  // Both append to an empty file.
  Result<Done> Seal(const std::string& name, const OpenFile& plain, OpenFile& sealed) const;
  // The error is kInvalidArgument for another key or none, and kCorrupt for damage. Their messages
  // continue a sentence that begins with the file's name.
  Result<Done> Unseal(const std::string& name, const OpenFile& sealed, OpenFile& plain) const;
  // Whether the header has this key's id. Damage there looks like another key, or none.
  Result<bool> IsNamedIn(const OpenFile& sealed) const;

 private:
  explicit SealingKey(Bytes secret) : secret_(std::move(secret)) {}
  Bytes Derive(const std::string& purpose) const;
  Bytes Id() const;

  Bytes secret_;
};

bool IsSealed(ByteView content);

}  // namespace meridian::io
