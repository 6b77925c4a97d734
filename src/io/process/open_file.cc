#include "io/process/open_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <system_error>
#include <utility>

#include "base/hasher.h"
#include "io/process/files.h"
#include "io/process/this_process.h"

namespace meridian::io {
namespace {

constexpr std::size_t kHashedPieceBytes = 64 << 10;

Failure FileCallFailed(const char* attempt, const std::string& name) {
  const std::string why = std::generic_category().message(errno);
  return Fail(ErrorCode::kIo, std::string("cannot ") + attempt + ' ' + name + ": " + why);
}

}  // namespace

Result<SharedFile> OpenFile::ToRead(const std::string& path) {
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0 && (errno == ENOENT || errno == ENOTDIR)) return SharedFile();
  if (descriptor < 0) return FileCallFailed("read", path);
  SharedFile file(new OpenFile(descriptor, path));
  struct stat status {};
  if (::fstat(descriptor, &status) != 0) return FileCallFailed("read", path);
  file->size_ = static_cast<std::uint64_t>(status.st_size);
  return file;
}

Result<SharedFile> OpenFile::Draft(const std::string& path) {
  std::string draft = path + std::string(kDraftSuffix);
  ::unlink(draft.c_str());
  const int descriptor = ::open(draft.c_str(), O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (descriptor < 0) return FileCallFailed("write", path);
  SharedFile file(new OpenFile(descriptor, path));
  file->draft_path_ = std::move(draft);
  return file;
}

Result<SharedFile> OpenFile::Scratch() {
  std::string folder = EnvironmentVariable("TMPDIR").value_or("");
  if (folder.empty()) folder = "/var/tmp";
  const std::string name = "a temporary file in " + folder + " ($TMPDIR)";
  std::string path = folder + "/meridian-" + std::string(6, 'X');
  const int descriptor = ::mkostemp(path.data(), O_CLOEXEC);
  if (descriptor < 0) return FileCallFailed("write", name);
  ::unlink(path.c_str());
  return SharedFile(new OpenFile(descriptor, name));
}

OpenFile::~OpenFile() {
  if (!draft_path_.empty()) ::unlink(draft_path_.c_str());
  ::close(descriptor_);
}

Result<Bytes> OpenFile::ReadAt(std::uint64_t offset, std::size_t most) const {
  Bytes bytes(std::min<std::uint64_t>(most, size_ - std::min(offset, size_)), '\0');
  for (std::size_t done = 0; done < bytes.size();) {
    const ssize_t count = ::pread(descriptor_, bytes.data() + done, bytes.size() - done,
                                  static_cast<off_t>(offset + done));
    if (count < 0) return FileCallFailed("read", name_);
    if (count == 0) return Fail(ErrorCode::kIo, name_ + " was shortened while it was read");
    done += static_cast<std::size_t>(count);
  }
  return bytes;
}

Result<Done> OpenFile::WriteAt(std::uint64_t offset, ByteView bytes) {
  while (!bytes.empty()) {
    const ssize_t count =
        ::pwrite(descriptor_, bytes.data(), bytes.size(), static_cast<off_t>(offset));
    if (count < 0) return FileCallFailed("write", name_);
    bytes.remove_prefix(static_cast<std::size_t>(count));
    offset += static_cast<std::uint64_t>(count);
    size_ = std::max(size_, offset);
  }
  return Done{};
}

Result<Done> OpenFile::Publish() {
  MERIDIAN_CHECK(!draft_path_.empty());
  if (::fdatasync(descriptor_) != 0) return FileCallFailed("write", name_);
  Result<Done> moved = MoveFile(draft_path_, name_);
  if (moved) draft_path_.clear();
  return moved;
}

Result<std::uint64_t> OpenFile::Hash() const {
  Result<Bytes> piece = Bytes();
  std::uint64_t offset = 0;
  const std::uint64_t hash = HashOfPieces([&] {
    piece = ReadAt(offset, kHashedPieceBytes);
    offset += kHashedPieceBytes;
    return piece ? ByteView(*piece) : ByteView();
  });
  if (!piece) return piece.failure();
  return hash;
}

}  // namespace meridian::io
