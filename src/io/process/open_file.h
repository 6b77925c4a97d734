// A file that a tool reads and writes in pieces, at any offset.
//
// Only the owner may read one that is made here. Errors name the file.

#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "base/bytes.h"
#include "base/result.h"

namespace meridian::io {

class OpenFile;
using SharedFile = std::shared_ptr<OpenFile>;

class OpenFile {
 public:
  // Returns null if there is no such file.
  static Result<SharedFile> ToRead(const std::string& path);
  // The file gets its path only by Publish, and is removed otherwise. Until then its path ends
  // with kDraftSuffix.
  static Result<SharedFile> Draft(const std::string& path);
  // The file is in $TMPDIR, or else /var/tmp. It has no path, so even a kill leaves nothing behind.
  static Result<SharedFile> Scratch();
  static constexpr std::string_view kDraftSuffix = ".new";

  ~OpenFile();
  OpenFile(const OpenFile&) = delete;
  OpenFile& operator=(const OpenFile&) = delete;

  // Returns fewer bytes only at the end of the file.
  Result<Bytes> ReadAt(std::uint64_t offset, std::size_t most) const;
  Result<Done> WriteAt(std::uint64_t offset, ByteView bytes);
  Result<Done> Append(ByteView bytes) { return WriteAt(size_, bytes); }
  // Requires a draft. It replaces what is at its path as one step, which survives a power cut.
  Result<Done> Publish();
  // Returns HashOf the content.
  Result<std::uint64_t> Hash() const;

  std::uint64_t size() const { return size_; }
  const std::string& name() const { return name_; }

 private:
  OpenFile(int descriptor, std::string name) : descriptor_(descriptor), name_(std::move(name)) {}

  const int descriptor_;
  const std::string name_;
  std::string draft_path_;  // This is empty unless the file is an unpublished draft.
  std::uint64_t size_ = 0;
};

}  // namespace meridian::io
