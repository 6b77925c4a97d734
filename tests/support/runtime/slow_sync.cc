// A library for LD_PRELOAD that makes every fdatasync last at least 50 ms, as on a slow disk.

#include <sys/syscall.h>
#include <unistd.h>

#include <ctime>

// NOLINTNEXTLINE(readability-identifier-naming,readability-inconsistent-declaration-parameter-name)
extern "C" [[gnu::visibility("default")]] int fdatasync(int descriptor) {
  const timespec latency{.tv_sec = 0, .tv_nsec = 50'000'000};
  nanosleep(&latency, nullptr);
  return static_cast<int>(syscall(SYS_fdatasync, descriptor));
}
