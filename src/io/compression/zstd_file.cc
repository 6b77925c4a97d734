#include "io/compression/zstd_file.h"

#include <zstd.h>

#include "base/check.h"

namespace meridian::io {

Bytes CompressFile(ByteView content) {
  Bytes frame(ZSTD_compressBound(content.size()), '\0');
  const std::size_t bytes = ZSTD_compress(frame.data(), frame.size(), content.data(),
                                          content.size(), ZSTD_CLEVEL_DEFAULT);
  MERIDIAN_CHECK(ZSTD_isError(bytes) == 0);
  frame.resize(bytes);
  return frame;
}

Result<Bytes> DecompressFile(ByteView frame, std::size_t bytes) {
  if (ZSTD_getFrameContentSize(frame.data(), frame.size()) == bytes) {
    Bytes content(bytes, '\0');
    if (ZSTD_decompress(content.data(), bytes, frame.data(), frame.size()) == bytes) return content;
  }
  return Fail(ErrorCode::kCorrupt, "it cannot be decompressed");
}

}  // namespace meridian::io
