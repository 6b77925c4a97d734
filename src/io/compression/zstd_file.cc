#include "io/compression/zstd_file.h"

#include <zstd.h>

#include <utility>

#include "base/check.h"

namespace meridian::io {
namespace {

constexpr int kFileWindowLog = 18;  // A reader holds a window for each file that it has open.
constexpr std::size_t kFilePieceBytes = 64 << 10;

}  // namespace

struct ZstdFileWriter::State {
  SharedFile file;
  std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> context{ZSTD_createCCtx(), ZSTD_freeCCtx};
  Bytes piece = Bytes(kFilePieceBytes, '\0');
  std::uint64_t content_bytes = 0;
  std::uint64_t file_bytes = 0;
};

ZstdFileWriter::ZstdFileWriter(SharedFile file)
    : state_(std::make_unique<State>(State{std::move(file)})) {
  MERIDIAN_CHECK(state_->context != nullptr);
  ZSTD_CCtx_setParameter(state_->context.get(), ZSTD_c_windowLog, kFileWindowLog);
}

ZstdFileWriter::~ZstdFileWriter() = default;

Result<Done> ZstdFileWriter::Compress(ByteView content, bool is_last) {
  State& state = *state_;
  ZSTD_inBuffer input{content.data(), content.size(), 0};
  for (bool is_done = false; !is_done;) {
    ZSTD_outBuffer output{state.piece.data(), state.piece.size(), 0};
    const std::size_t left = ZSTD_compressStream2(state.context.get(), &output, &input,
                                                  is_last ? ZSTD_e_end : ZSTD_e_continue);
    MERIDIAN_CHECK(ZSTD_isError(left) == 0);
    is_done = is_last ? left == 0 : input.pos == input.size;
    const ByteView made(state.piece.data(), output.pos);
    if (auto written = state.file->WriteAt(state.file_bytes, made); !written) return written;
    state.file_bytes += made.size();
  }
  return Done{};
}

Result<Done> ZstdFileWriter::Append(ByteView content) {
  state_->content_bytes += content.size();
  return Compress(content, false);
}

std::uint64_t ZstdFileWriter::content_bytes() const {
  return state_->content_bytes;
}

Result<Done> ZstdFileWriter::Finish() {
  return Compress({}, true);
}

struct ZstdFileReader::State {
  SharedFile file;
  std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)> context{ZSTD_createDCtx(), ZSTD_freeDCtx};
  std::uint64_t offset = 0;
  Bytes piece = {};
  ZSTD_inBuffer input = {};
};

ZstdFileReader::ZstdFileReader(SharedFile file)
    : state_(std::make_unique<State>(State{std::move(file)})) {
  MERIDIAN_CHECK(state_->context != nullptr);
}

ZstdFileReader::~ZstdFileReader() = default;

Result<Bytes> ZstdFileReader::Read(std::size_t size) {
  State& state = *state_;
  Bytes content(size, '\0');
  ZSTD_outBuffer output{content.data(), size, 0};
  while (output.pos < size) {
    if (state.input.pos == state.input.size) {
      Result<Bytes> piece = state.file->ReadAt(state.offset, kFilePieceBytes);
      if (!piece) return piece.failure();
      state.piece = std::move(*piece);
      state.offset += state.piece.size();
      state.input = {state.piece.data(), state.piece.size(), 0};
    }
    const std::size_t before = output.pos;
    const std::size_t hint = ZSTD_decompressStream(state.context.get(), &output, &state.input);
    if (ZSTD_isError(hint) != 0 || (state.input.size == 0 && output.pos == before)) {
      return Fail(ErrorCode::kCorrupt, state.file->name() + " cannot be decompressed");
    }
  }
  return content;
}

}  // namespace meridian::io
