#include "io/process/restart.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <climits>
#include <cstring>

#include "io/process/files.h"
#include "io/process/this_process.h"

namespace meridian::io {

Error RestartThisProcess(std::vector<std::string> arguments) {
  std::vector<char*> words;
  words.reserve(arguments.size() + 1);
  for (std::string& argument : arguments) words.push_back(argument.data());
  words.push_back(nullptr);
  const std::string program = ExecutablePath();
  // Asio's sockets would stay open. The first way is atomic, and needs Linux 5.9.
  if (::close_range(STDERR_FILENO + 1, UINT_MAX, CLOSE_RANGE_UNSHARE) != 0) {
    for (const std::string& name : FilesIn("/proc/self/fd")) {
      const int file = std::stoi(name);
      if (file > STDERR_FILENO) ::fcntl(file, F_SETFD, FD_CLOEXEC);
    }
  }
  // The path keeps the name of the process, but an upgrade may have replaced the file there.
  ::execv(program.c_str(), words.data());
  ::execv("/proc/self/exe", words.data());
  return {ErrorCode::kIo, "cannot start " + program + " again: " + std::strerror(errno)};
}

}  // namespace meridian::io
