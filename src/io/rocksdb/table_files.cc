#include "io/rocksdb/table_files.h"

#include <fcntl.h>
#include <rocksdb/env.h>
#include <rocksdb/file_system.h>
#include <sys/uio.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <chrono>
#include <string>
#include <system_error>

namespace meridian::io {

using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;

namespace {

using Clock = std::chrono::steady_clock;

// RocksDB does not tell when it has finished. It reads a footer and a few blocks.
constexpr std::chrono::milliseconds kOpeningTakes{50};

std::atomic<Clock::time_point> last_opening;
thread_local std::uint64_t blocking_read_bytes = 0;

IOStatus Miss(NoWaiting& scope) {
  scope.NoteMiss();
  return IOStatus::IOError("not cached");
}

IOStatus ErrnoStatus(const char* attempt, const std::string& path) {
  const int cause = errno;
  const std::string why = std::generic_category().message(cause);
  return cause == ENOENT ? IOStatus::PathNotFound(attempt + path, why)
                         : IOStatus::IOError(attempt + path, why);
}

class TableFile final : public rocksdb::FSRandomAccessFile {
 public:
  TableFile(std::string path, int file) : path_(std::move(path)), file_(file) {}
  ~TableFile() override { ::close(file_); }
  TableFile(const TableFile&) = delete;
  TableFile& operator=(const TableFile&) = delete;

  IOStatus Read(std::uint64_t offset, std::size_t size, const IOOptions&, rocksdb::Slice* result,
                char* scratch, IODebugContext*) const override {
    *result = {scratch, 0};
    if (NoWaiting* const scope = NoWaiting::Current()) {
      // A file system without RWF_NOWAIT fails here, which leaves it with the block cache.
      const iovec all{scratch, size};
      const ssize_t read = ::preadv2(file_, &all, 1, static_cast<off_t>(offset), RWF_NOWAIT);
      if (read != static_cast<ssize_t>(size)) return Miss(*scope);
      *result = {scratch, size};
      return IOStatus::OK();
    }
    std::size_t done = 0;
    while (done < size) {
      const ssize_t read =
          ::pread(file_, scratch + done, size - done, static_cast<off_t>(offset + done));
      if (read == 0) break;
      if (read < 0 && errno != EINTR) return ErrnoStatus("While pread: ", path_);
      if (read > 0) done += static_cast<std::size_t>(read);
    }
    blocking_read_bytes += done;
    *result = {scratch, done};
    return IOStatus::OK();
  }

  // This is advice. If it fails, the read that follows says why.
  IOStatus Prefetch(std::uint64_t offset, std::size_t size, const IOOptions&,
                    IODebugContext*) override {
    if (NoWaiting::Current() == nullptr) ::readahead(file_, static_cast<off_t>(offset), size);
    return IOStatus::OK();
  }

  void Hint(AccessPattern pattern) override {
    if (pattern == kRandom) ::posix_fadvise(file_, 0, 0, POSIX_FADV_RANDOM);
    if (pattern == kNormal) ::posix_fadvise(file_, 0, 0, POSIX_FADV_NORMAL);
    if (pattern == kSequential) ::posix_fadvise(file_, 0, 0, POSIX_FADV_SEQUENTIAL);
  }

 private:
  const std::string path_;
  const int file_;
};

class TableFileSystem final : public rocksdb::FileSystemWrapper {
 public:
  TableFileSystem() : FileSystemWrapper(rocksdb::FileSystem::Default()) {}

  const char* Name() const override { return "TableFileSystem"; }

  IOStatus NewRandomAccessFile(const std::string& path, const rocksdb::FileOptions&,
                               std::unique_ptr<rocksdb::FSRandomAccessFile>* result,
                               IODebugContext*) override {
    if (NoWaiting* const scope = NoWaiting::Current()) return Miss(*scope);
    const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
    if (file < 0) return ErrnoStatus("While open a file for random read: ", path);
    last_opening.store(Clock::now(), std::memory_order_relaxed);
    *result = std::make_unique<TableFile>(path, file);
    return IOStatus::OK();
  }
};

}  // namespace

std::unique_ptr<rocksdb::Env> NewTableReadingEnv() {
  return rocksdb::NewCompositeEnv(std::make_shared<TableFileSystem>());
}

bool IsTableBeingOpened() {
  return Clock::now() < last_opening.load(std::memory_order_relaxed) + kOpeningTakes;
}

std::uint64_t BlockingReadBytes() {
  return blocking_read_bytes;
}

}  // namespace meridian::io
