// The content of a file as one frame of zstd, which `zstd -d` reads as well.
//
//     DecompressFile(CompressFile(text), text.size())      text

#pragma once

#include "base/bytes.h"
#include "base/result.h"

namespace meridian::io {

Bytes CompressFile(ByteView content);
// kCorrupt unless it is a frame of just so many bytes.
Result<Bytes> DecompressFile(ByteView frame, std::size_t bytes);

}  // namespace meridian::io
