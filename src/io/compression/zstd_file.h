// A file that is one frame of zstd, which `zstd -d` reads as well. It is written and read in
// pieces, and takes less than a megabyte of memory, whatever its size.

#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "base/bytes.h"
#include "base/result.h"

namespace meridian::io {

// All errors name the file.
class ZstdFileWriter {
 public:
  // Replaces what is there. Only the owner may read the file.
  static Result<std::unique_ptr<ZstdFileWriter>> Create(const std::string& path);
  // Removes the file unless it is finished.
  ~ZstdFileWriter();

  Result<Done> Append(ByteView content);
  // Syncs the file, though not its name, and returns its size.
  Result<std::uint64_t> Finish();
  std::uint64_t content_bytes() const;

 private:
  struct State;
  explicit ZstdFileWriter(std::unique_ptr<State> state);
  Result<Done> Compress(ByteView content, bool is_last);

  std::unique_ptr<State> state_;
};

class ZstdFileReader {
 public:
  static Result<std::unique_ptr<ZstdFileReader>> Open(const std::string& path);
  ~ZstdFileReader();

  // Returns the next so many bytes. The error is kCorrupt if there are fewer, or they are damaged.
  Result<Bytes> Read(std::size_t size);

 private:
  struct State;
  explicit ZstdFileReader(std::unique_ptr<State> state);

  std::unique_ptr<State> state_;
};

// Returns HashOf the file as it is stored.
Result<std::uint64_t> HashOfFile(const std::string& path);

}  // namespace meridian::io
