// A file that is one frame of zstd, which `zstd -d` reads as well. It is written and read in
// pieces, and takes less than a megabyte of memory, whatever its size.

#pragma once

#include <cstdint>
#include <memory>

#include "base/bytes.h"
#include "base/result.h"
#include "io/process/open_file.h"

namespace meridian::io {

// All errors name the file.
class ZstdFileWriter {
 public:
  // Requires an empty file.
  explicit ZstdFileWriter(SharedFile file);
  ~ZstdFileWriter();

  Result<Done> Append(ByteView content);
  Result<Done> Finish();
  std::uint64_t content_bytes() const;

 private:
  struct State;
  Result<Done> Compress(ByteView content, bool is_last);

  std::unique_ptr<State> state_;
};

class ZstdFileReader {
 public:
  explicit ZstdFileReader(SharedFile file);
  ~ZstdFileReader();

  // Returns the next so many bytes. The error is kCorrupt if there are fewer, or they are damaged.
  Result<Bytes> Read(std::size_t size);

 private:
  struct State;

  std::unique_ptr<State> state_;
};

}  // namespace meridian::io
