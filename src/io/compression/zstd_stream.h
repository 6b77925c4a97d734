// A compressed stream that is cut into batches: each batch may be read as soon as it has arrived,
// and each profits from what the batches before it held.
//
//     Compressor zip;                      Decompressor unzip;
//     zip.Add(one), zip.Add(other);
//     wire = zip.EndBatch();               batch = unzip.Decompress(wire);
//
// One pair a connection, and batches in order, none left out: a batch means nothing without those
// before it. With another level the stream begins anew, within a batch. Input of a Decompressor is
// not trusted: neither the size of its window nor of what it puts out is for the sender to choose.
// Bytes altered on the way may go unnoticed; the layer below vouches for them (TLS). zstd ends
// here.

#pragma once

#include <cstddef>
#include <memory>

#include "base/bytes.h"
#include "base/result.h"

struct ZSTD_CCtx_s;
struct ZSTD_DCtx_s;

namespace meridian::io {

inline constexpr int kDefaultCompression = 3;
// At this level zstd hardly looks at its input, and costs about as much as a copy.
inline constexpr int kCheapestCompression = -(1 << 17);
inline constexpr std::size_t kPlainBatchBytesMax = std::size_t{64} << 20;

// Whether compression has saved at least a sixteenth.
constexpr bool HasShrunk(std::size_t plain_bytes, std::size_t bytes) {
  return bytes <= plain_bytes - plain_bytes / 16;
}

// Tries a few KiB from several places, so it costs the same for input of any size.
bool LooksCompressible(ByteView in);

class Compressor {
 public:
  // Requires a level in 1..19.
  explicit Compressor(int level = kDefaultCompression);

  // Call between batches. Each change costs what the next would have gained from those before it.
  // Requires a level in 1..19, or kCheapestCompression.
  void SetLevel(int level) { wanted_level_ = level; }
  // Appends to the batch.
  void Add(ByteView in);
  // Returns all that a Decompressor needs to give the batch back. It is valid until the next Add.
  ByteView EndBatch();

 private:
  struct Free {
    void operator()(ZSTD_CCtx_s* context) const;
  };
  void Write(ByteView in, int directive);
  void Set(int parameter, int value);

  std::unique_ptr<ZSTD_CCtx_s, Free> context_;
  int level_;
  int wanted_level_;
  Bytes buffer_;  // It never shrinks, so that it is not filled with zeros again.
  std::size_t used_ = 0;
};

class Decompressor {
 public:
  explicit Decompressor(std::size_t batch_bytes_max = kPlainBatchBytesMax);

  // Returns the plain batch, which is valid until the next call. kCorrupt if this is no batch, or
  // one of more than `batch_bytes_max` bytes; the stream is then of no further use.
  Result<ByteView> Decompress(ByteView in);

 private:
  struct Free {
    void operator()(ZSTD_DCtx_s* context) const;
  };
  const std::size_t batch_bytes_max_;
  std::unique_ptr<ZSTD_DCtx_s, Free> context_;
  Bytes buffer_;  // It never shrinks either.
};

}  // namespace meridian::io
