#include "io/compression/zstd_file.h"

#include <fcntl.h>
#include <unistd.h>
#include <zstd.h>

#include <cerrno>
#include <cstdio>
#include <system_error>
#include <utility>

#include "base/check.h"
#include "base/hasher.h"

namespace meridian::io {
namespace {

// Release 0.2 reads only frames whose header gives the size of the content. That size is not
// known until the end, so room is left for it, and the header is rewritten (RFC 8878, 3.1.1.1).
constexpr std::size_t kHeaderBytes = 6;  // These are the magic number and two descriptors.
constexpr std::size_t kFrameDescriptorAt = 4;
constexpr char kHasEightByteSize = '\xc0';
constexpr std::size_t kSizeBytes = 8;

constexpr int kFileWindowLog = 18;  // A reader holds a window for each file that it has open.
constexpr std::size_t kFilePieceBytes = 64 << 10;

struct CloseFile {
  void operator()(std::FILE* file) const { static_cast<void>(std::fclose(file)); }
};
using StdioFile = std::unique_ptr<std::FILE, CloseFile>;

Failure FileFailed(const char* attempt, const std::string& path) {
  const std::string why = std::generic_category().message(errno);
  return Fail(ErrorCode::kIo, std::string("cannot ") + attempt + ' ' + path + ": " + why);
}

bool WriteTo(std::FILE* file, ByteView bytes) {
  return bytes.empty() || std::fwrite(bytes.data(), 1, bytes.size(), file) == bytes.size();
}

}  // namespace

struct ZstdFileWriter::State {
  std::string path;
  StdioFile file;  // This is null once the file is finished.
  std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> context{ZSTD_createCCtx(), ZSTD_freeCCtx};
  Bytes header = {};
  Bytes piece = Bytes(kFilePieceBytes, '\0');
  std::uint64_t content_bytes = 0;
  std::uint64_t file_bytes = kSizeBytes;
};

ZstdFileWriter::ZstdFileWriter(std::unique_ptr<State> state) : state_(std::move(state)) {}

ZstdFileWriter::~ZstdFileWriter() {
  if (state_->file) ::unlink(state_->path.c_str());
}

Result<std::unique_ptr<ZstdFileWriter>> ZstdFileWriter::Create(const std::string& path) {
  ::unlink(path.c_str());
  const int descriptor = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (descriptor < 0) return FileFailed("write", path);
  auto state = std::make_unique<State>(State{path, StdioFile(::fdopen(descriptor, "w"))});
  MERIDIAN_CHECK(state->file != nullptr && state->context != nullptr);
  ZSTD_CCtx_setParameter(state->context.get(), ZSTD_c_contentSizeFlag, 0);
  ZSTD_CCtx_setParameter(state->context.get(), ZSTD_c_windowLog, kFileWindowLog);
  std::unique_ptr<ZstdFileWriter> writer(new ZstdFileWriter(std::move(state)));
  if (!WriteTo(writer->state_->file.get(), Bytes(kHeaderBytes + kSizeBytes, '\0'))) {
    return FileFailed("write", path);
  }
  return writer;
}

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
    const ByteView of_header = made.substr(0, kHeaderBytes - state.header.size());
    state.header += of_header;
    state.file_bytes += made.size();
    if (!WriteTo(state.file.get(), made.substr(of_header.size()))) {
      return FileFailed("write", state.path);
    }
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

Result<std::uint64_t> ZstdFileWriter::Finish() {
  if (const auto ended = Compress({}, true); !ended) return ended.failure();
  Bytes header = state_->header;
  MERIDIAN_CHECK(header.size() == kHeaderBytes && header[kFrameDescriptorAt] == 0);
  header[kFrameDescriptorAt] = kHasEightByteSize;
  for (std::size_t i = 0; i < kSizeBytes; ++i) {
    header += static_cast<char>(state_->content_bytes >> (8 * i));
  }
  std::FILE* const file = state_->file.get();
  if (std::fseek(file, 0, SEEK_SET) != 0 || !WriteTo(file, header) || std::fflush(file) != 0 ||
      ::fdatasync(::fileno(file)) != 0) {
    return FileFailed("write", state_->path);
  }
  state_->file.reset();
  return state_->file_bytes;
}

struct ZstdFileReader::State {
  std::string path;
  StdioFile file;
  std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)> context{ZSTD_createDCtx(), ZSTD_freeDCtx};
  Bytes piece = Bytes(kFilePieceBytes, '\0');
  ZSTD_inBuffer input = {};
};

ZstdFileReader::ZstdFileReader(std::unique_ptr<State> state) : state_(std::move(state)) {}

ZstdFileReader::~ZstdFileReader() = default;

Result<std::unique_ptr<ZstdFileReader>> ZstdFileReader::Open(const std::string& path) {
  StdioFile file(std::fopen(path.c_str(), "re"));
  if (!file) return FileFailed("read", path);
  auto state = std::make_unique<State>(State{path, std::move(file)});
  MERIDIAN_CHECK(state->context != nullptr);
  return std::unique_ptr<ZstdFileReader>(new ZstdFileReader(std::move(state)));
}

Result<Bytes> ZstdFileReader::Read(std::size_t size) {
  State& state = *state_;
  Bytes content(size, '\0');
  ZSTD_outBuffer output{content.data(), size, 0};
  while (output.pos < size) {
    if (state.input.pos == state.input.size) {
      const std::size_t read =
          std::fread(state.piece.data(), 1, state.piece.size(), state.file.get());
      if (std::ferror(state.file.get()) != 0) return FileFailed("read", state.path);
      state.input = {state.piece.data(), read, 0};
    }
    const std::size_t before = output.pos;
    const std::size_t hint = ZSTD_decompressStream(state.context.get(), &output, &state.input);
    if (ZSTD_isError(hint) != 0 || (state.input.size == 0 && output.pos == before)) {
      return Fail(ErrorCode::kCorrupt, state.path + " cannot be decompressed");
    }
  }
  return content;
}

Result<std::uint64_t> HashOfFile(const std::string& path) {
  const StdioFile file(std::fopen(path.c_str(), "re"));
  if (!file) return FileFailed("read", path);
  Bytes piece(kFilePieceBytes, '\0');
  const std::uint64_t hash = HashOfPieces([&] {
    return ByteView(piece.data(), std::fread(piece.data(), 1, piece.size(), file.get()));
  });
  if (std::ferror(file.get()) != 0) return FileFailed("read", path);
  return hash;
}

}  // namespace meridian::io
