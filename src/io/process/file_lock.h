// A lock between processes: a file that one of them holds at a time.
//
//     Result<FileLock> lock = FileLock::Take(path, [](Pid holder) { /* tell who holds it */ });
//
// The kernel gives it back when its holder ends, however that comes about. Processes that the
// holder starts do not have it. The file stays when the lock is given back: who waits has it open
// already, and would otherwise hold a lock that nobody else can see.

#pragma once

#include <functional>
#include <string>
#include <utility>

#include "base/result.h"
#include "io/process/processes.h"

namespace meridian::io {

class FileLock {
 public:
  // Makes the file if it is missing, and waits until nobody else holds it. `on_wait` is called once
  // if that takes any time; its argument is 0 when the kernel does not tell who holds it. A process
  // must not take a lock that it has already: the kernel would let it.
  static Result<FileLock> Take(const std::string& path, const std::function<void(Pid)>& on_wait);

  FileLock(FileLock&& other) noexcept : file_(std::exchange(other.file_, -1)) {}
  FileLock& operator=(FileLock&&) = delete;
  ~FileLock() { Release(); }

  // Gives it back before the end of this object.
  void Release();

 private:
  explicit FileLock(int file) : file_(file) {}

  int file_;
};

}  // namespace meridian::io
