#include "io/process/files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <deque>
#include <filesystem>
#include <fstream>

namespace meridian::io {
namespace {

namespace fs = std::filesystem;

Failure Failed(const std::string& what, const std::string& path, const std::string& why) {
  return Fail(ErrorCode::kIo, "cannot " + what + ' ' + path + ": " + why);
}

Failure Failed(const std::string& what, const std::string& path) {
  return Failed(what, path, std::strerror(errno));
}

Result<Bytes> ReadAll(int file, const std::string& path) {
  Bytes content;
  char buffer[1 << 16];
  for (;;) {
    const ssize_t size = ::read(file, buffer, sizeof buffer);
    if (size == 0) return content;
    if (size < 0 && errno == EINTR) continue;
    if (size < 0) return Failed("read", path);
    content.append(buffer, static_cast<std::size_t>(size));
  }
}

bool WriteAll(int file, ByteView content) {
  while (!content.empty()) {
    const ssize_t size = ::write(file, content.data(), content.size());
    if (size < 0 && errno == EINTR) continue;
    if (size < 0) return false;
    content.remove_prefix(static_cast<std::size_t>(size));
  }
  return true;
}

// Makes the entry of `path` in its directory durable.
Result<Done> SyncNameOf(const fs::path& path) {
  const std::string directory = path.has_parent_path() ? path.parent_path().string() : ".";
  const int file = ::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  // A directory that may be written but not read cannot be synced alone.
  if (file < 0) return errno == EACCES ? SyncFiles(path) : Failed("sync", directory);
  const int error = ::fsync(file) == 0 ? 0 : errno;
  ::close(file);
  // EINVAL comes from a file system that has no syncs of directories.
  if (error != 0 && error != EINVAL) return Failed("sync", directory, std::strerror(error));
  return Done{};
}

}  // namespace

Result<Bytes> ReadFile(const std::string& path) {
  const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return Failed("read", path);
  Result<Bytes> content = ReadAll(file, path);
  ::close(file);
  return content;
}

Result<Bytes> ReadStandardInput() {
  return ReadAll(STDIN_FILENO, "standard input");
}

Result<Done> WriteFile(const std::string& path, ByteView content, unsigned mode) {
  // With a shared name, one process could rename what another has not finished writing.
  const std::string fresh = path + ".new" + std::to_string(::getpid());
  ::unlink(fresh.c_str());
  const int file = ::open(fresh.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
  if (file < 0) return Failed("write", path);
  const bool replaced = WriteAll(file, content) && ::fdatasync(file) == 0 &&
                        ::rename(fresh.c_str(), path.c_str()) == 0;
  const int error = errno;
  ::close(file);
  if (replaced) return SyncNameOf(path);
  ::unlink(fresh.c_str());
  return Failed("write", path, std::strerror(error));
}

Result<Done> MakeDirectories(const std::string& path) {
  std::vector<fs::path> missing;
  for (fs::path at = path; at.has_relative_path() && !FileExists(at); at = at.parent_path()) {
    missing.push_back(at);
  }
  std::ranges::reverse(missing);
  for (const fs::path& made : missing) {
    if (::mkdir(made.c_str(), S_IRWXU) != 0 && errno != EEXIST) return Failed("create", path);
    if (auto synced = SyncNameOf(made); !synced) return synced;
  }
  std::error_code error;
  if (fs::is_directory(path, error)) return Done{};
  return Failed("create", path, error ? error.message() : std::strerror(ENOTDIR));
}

Result<Done> RestrictToOwner(const std::string& path) {
  static constexpr mode_t kOfOthers = S_IRWXG | S_IRWXO;
  struct stat status {};
  const bool is_done = ::stat(path.c_str(), &status) == 0 &&
                       ((status.st_mode & kOfOthers) == 0 || (status.st_mode & S_ISVTX) != 0 ||
                        ::chmod(path.c_str(), status.st_mode & ALLPERMS & ~kOfOthers) == 0);
  if (is_done || errno == ENOENT) return Done{};
  return Failed("restrict", path);
}

Result<Done> MoveFile(const std::string& from, const std::string& to) {
  if (::rename(from.c_str(), to.c_str()) != 0) return Failed("move", from);
  if (auto synced = SyncNameOf(to); !synced) return synced;
  return SyncNameOf(from);
}

Result<Done> TruncateFile(const std::string& path, std::uint64_t size) {
  const int file = ::open(path.c_str(), O_WRONLY | O_CLOEXEC);
  if (file < 0) return Failed("truncate", path);
  const bool is_cut = ::ftruncate(file, static_cast<off_t>(size)) == 0 && ::fsync(file) == 0;
  const int error = errno;
  ::close(file);
  if (!is_cut) return Failed("truncate", path, std::strerror(error));
  return Done{};
}

Result<Done> Remove(const std::string& path) {
  std::error_code error;
  fs::remove_all(path, error);
  if (error) return Failed("remove", path, error.message());
  return Done{};
}

Result<std::vector<std::string>> ListDirectory(const std::string& path) {
  std::vector<std::string> names;
  std::error_code error;
  fs::directory_iterator entry(path, error);
  if (error == std::errc::no_such_file_or_directory || error == std::errc::not_a_directory)
    return names;
  for (; !error && entry != fs::directory_iterator(); entry.increment(error)) {
    names.push_back(entry->path().filename().string());
  }
  if (error) return Failed("list", path, error.message());
  std::sort(names.begin(), names.end());
  return names;
}

std::vector<std::string> FilesIn(const std::string& path) {
  Result<std::vector<std::string>> names = ListDirectory(path);
  return names ? *std::move(names) : std::vector<std::string>();
}

bool FileExists(const std::string& path) {
  std::error_code error;
  return fs::exists(path, error);
}

std::uint64_t BirthOf(const std::string& path) {
  struct statx facts {};
  if (statx(AT_FDCWD, path.c_str(), 0, STATX_BTIME, &facts) != 0) return 0;
  if ((facts.stx_mask & STATX_BTIME) == 0) return 0;
  return static_cast<std::uint64_t>(facts.stx_btime.tv_sec) * 1'000'000'000 +
         facts.stx_btime.tv_nsec;
}

std::string AbsolutePath(const std::string& path) {
  std::error_code error;
  const fs::path absolute = fs::absolute(path, error).lexically_normal();
  return error ? path : absolute.string();
}

std::string CanonicalPath(const std::string& path) {
  std::error_code error;
  const fs::path canonical = fs::weakly_canonical(fs::absolute(path, error), error);
  return error || canonical.empty() ? AbsolutePath(path) : canonical.string();
}

std::string ParentOf(const std::string& path) {
  return fs::path(path).parent_path().string();
}

std::vector<std::string> LastLines(const std::string& path, std::size_t count) {
  std::ifstream file(path);
  std::deque<std::string> lines;
  for (std::string line; std::getline(file, line);) {
    lines.push_back(std::move(line));
    if (lines.size() > count) lines.pop_front();
  }
  return {lines.begin(), lines.end()};
}

Result<Done> SyncFiles(const std::string& directory) {
  const int file = ::open(directory.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return Failed("sync", directory);
  const int error = ::syncfs(file) == 0 ? 0 : errno;
  ::close(file);
  if (error != 0) return Failed("sync", directory, std::strerror(error));
  return Done{};
}

}  // namespace meridian::io
