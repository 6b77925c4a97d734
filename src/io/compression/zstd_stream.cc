#include "io/compression/zstd_stream.h"

#include <zstd.h>

#include <algorithm>
#include <string>
#include <utility>

#include "base/check.h"

namespace meridian::io {

namespace {

constexpr int kWindowLog = 20;     // 1 MiB of history: beyond it the gain is small
constexpr int kWindowLogMax = 22;  // what a later release may use towards this one
constexpr std::size_t kStreamBufferStep = std::size_t{64} << 10;

}  // namespace

bool LooksCompressible(ByteView in) {
  static constexpr std::size_t kPlaces = 4;
  static constexpr std::size_t kBytesAtPlace = 2048;
  const std::size_t part = in.size() / kPlaces;
  const std::size_t taken = std::min(part, kBytesAtPlace);
  Bytes sample;
  sample.reserve(kPlaces * taken);
  for (std::size_t i = 0; i < kPlaces; ++i)
    sample += in.substr(i * part + (part - taken) / 2, taken);
  Bytes out(ZSTD_compressBound(sample.size()), '\0');
  const std::size_t size = ZSTD_compress(out.data(), out.size(), sample.data(), sample.size(), 1);
  return !ZSTD_isError(size) && HasShrunk(sample.size(), size);
}

void Compressor::Free::operator()(ZSTD_CCtx_s* context) const {
  ZSTD_freeCCtx(context);
}

Compressor::Compressor(int level)
    : context_(ZSTD_createCCtx()), level_(level), wanted_level_(level) {
  MERIDIAN_CHECK(context_ != nullptr);
  Set(ZSTD_c_compressionLevel, level);
  Set(ZSTD_c_windowLog, kWindowLog);
  Set(ZSTD_c_checksumFlag, 0);  // would come at the end, and mostly there is none
}

void Compressor::Set(int parameter, int value) {
  const auto which = static_cast<ZSTD_cParameter>(parameter);
  MERIDIAN_CHECK(which != ZSTD_c_compressionLevel || value == kCheapestCompression ||
                 (value >= 1 && value <= 19));
  MERIDIAN_CHECK(!ZSTD_isError(ZSTD_CCtx_setParameter(context_.get(), which, value)));
}

// zstd changes the level of a running frame only with threads of its own.
void Compressor::Add(ByteView in) {
  if (wanted_level_ != level_) {
    Write({}, ZSTD_e_end);
    Set(ZSTD_c_compressionLevel, wanted_level_);
    level_ = wanted_level_;
  }
  Write(in, ZSTD_e_continue);
}

ByteView Compressor::EndBatch() {
  Write({}, ZSTD_e_flush);
  return {buffer_.data(), std::exchange(used_, 0)};
}

void Compressor::Write(ByteView in, int directive) {
  // With room for all that it may hold back, zstd writes here and not to a buffer of its own.
  const std::size_t room = ZSTD_compressBound(in.size()) + ZSTD_CStreamOutSize();
  ZSTD_inBuffer input{in.data(), in.size(), 0};
  std::size_t left = 0;
  do {
    if (buffer_.size() < used_ + room) buffer_.resize(used_ + room);
    ZSTD_outBuffer output{buffer_.data(), buffer_.size(), used_};
    left = ZSTD_compressStream2(context_.get(), &output, &input,
                                static_cast<ZSTD_EndDirective>(directive));
    MERIDIAN_CHECK(!ZSTD_isError(left));  // nothing but a lack of memory
    used_ = output.pos;
  } while (directive == ZSTD_e_continue ? input.pos < input.size : left != 0);
}

void Decompressor::Free::operator()(ZSTD_DCtx_s* context) const {
  ZSTD_freeDCtx(context);
}

Decompressor::Decompressor(std::size_t batch_bytes_max)
    : batch_bytes_max_(batch_bytes_max), context_(ZSTD_createDCtx()) {
  MERIDIAN_CHECK(context_ != nullptr);
  MERIDIAN_CHECK(
      !ZSTD_isError(ZSTD_DCtx_setParameter(context_.get(), ZSTD_d_windowLogMax, kWindowLogMax)));
}

Result<ByteView> Decompressor::Decompress(ByteView in) {
  ZSTD_inBuffer input{in.data(), in.size(), 0};
  std::size_t used = 0;
  do {
    if (used == buffer_.size())
      buffer_.resize(std::min(used + kStreamBufferStep, batch_bytes_max_ + 1));
    ZSTD_outBuffer output{buffer_.data(), buffer_.size(), used};
    const std::size_t code = ZSTD_decompressStream(context_.get(), &output, &input);
    if (ZSTD_isError(code)) {
      return Fail(ErrorCode::kCorrupt, std::string("zstd: ") + ZSTD_getErrorName(code));
    }
    // It may begin anew within a batch, but not end with one.
    if (code == 0 && input.pos == input.size) {
      return Fail(ErrorCode::kCorrupt, "zstd: the stream was ended");
    }
    if (output.pos > batch_bytes_max_) {
      return Fail(ErrorCode::kCorrupt, "zstd: a batch of more than " +
                                           std::to_string(batch_bytes_max_) + " plain bytes");
    }
    used = output.pos;
  } while (used == buffer_.size() || input.pos < input.size);
  return ByteView(buffer_.data(), used);
}

}  // namespace meridian::io
