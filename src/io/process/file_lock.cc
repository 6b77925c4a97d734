#include "io/process/file_lock.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

namespace meridian::io {
namespace {

struct flock WholeFile() {
  struct flock lock {};
  lock.l_type = F_WRLCK;
  lock.l_whence = SEEK_SET;
  return lock;
}

Pid HolderOf(int file) {
  struct flock lock = WholeFile();
  const bool known = ::fcntl(file, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
  return known && lock.l_pid > 0 ? lock.l_pid : 0;
}

bool AwaitLock(int file) {
  struct flock lock = WholeFile();
  int taken = 0;
  do {
    taken = ::fcntl(file, F_SETLKW, &lock);
  } while (taken != 0 && errno == EINTR);
  return taken == 0;
}

}  // namespace

Result<FileLock> FileLock::Take(const std::string& path, const std::function<void(Pid)>& on_wait) {
  const int file = ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  if (file < 0) return Fail(ErrorCode::kIo, "cannot open " + path + ": " + std::strerror(errno));
  FileLock lock(file);
  struct flock wanted = WholeFile();
  if (::fcntl(file, F_SETLK, &wanted) == 0) return lock;
  if (errno == EACCES || errno == EAGAIN) {
    on_wait(HolderOf(file));
    if (AwaitLock(file)) return lock;
  }
  return Fail(ErrorCode::kIo, "cannot lock " + path + ": " + std::strerror(errno));
}

void FileLock::Release() {
  if (file_ >= 0) ::close(std::exchange(file_, -1));
}

}  // namespace meridian::io
