#include "io/security/secret_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

namespace meridian::io {
namespace {

struct OpenFile {
  int fd;
  ~OpenFile() {
    if (fd >= 0) ::close(fd);
  }
};

Failure Unreadable(const std::string& path) {
  return Fail(ErrorCode::kIo, "cannot read " + path + ": " + std::strerror(errno));
}

}  // namespace

Result<Bytes> ReadSecretFile(const std::string& path, std::size_t most) {
  const OpenFile file{::open(path.c_str(), O_RDONLY | O_CLOEXEC)};
  if (file.fd < 0) return Unreadable(path);
  struct stat status {};
  if (::fstat(file.fd, &status) != 0) return Unreadable(path);
  if (!S_ISREG(status.st_mode)) {
    return Fail(ErrorCode::kInvalidArgument, path + " is not a regular file");
  }
  if ((status.st_mode & S_IRWXO) != 0) {
    return Fail(ErrorCode::kInvalidArgument,
                path + " is open to every user; if it has secrets, run: chmod o-rwx " + path);
  }
  Bytes content(most + 1, '\0');
  std::size_t size = 0;
  while (size < content.size()) {
    const ssize_t read = ::read(file.fd, content.data() + size, content.size() - size);
    if (read < 0) return Unreadable(path);
    if (read == 0) break;
    size += static_cast<std::size_t>(read);
  }
  content.resize(size);
  if (size > most) {
    return Fail(ErrorCode::kInvalidArgument,
                path + " has more than " + std::to_string(most) + " bytes: it is another file");
  }
  return content;
}

ByteView WithoutByteOrderMark(ByteView text) {
  static constexpr ByteView kMark = "\xEF\xBB\xBF";
  return text.substr(text.starts_with(kMark) ? kMark.size() : 0);
}

}  // namespace meridian::io
