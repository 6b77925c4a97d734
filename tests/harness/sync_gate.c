// A library for LD_PRELOAD. Each sync waits while the file $SYNC_GATES/PID is locked, so no process
// goes on hanging after the test that holds the lock has died.

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/syscall.h>
#include <unistd.h>

static void PassGate(void) {
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%s/%d", getenv("SYNC_GATES"), getpid());
  const int gate = open(path, O_RDONLY | O_CLOEXEC);
  if (gate < 0) return;
  while (flock(gate, LOCK_SH) != 0 && errno == EINTR) continue;
  close(gate);
}

int fsync(int descriptor) {
  PassGate();
  return (int)syscall(SYS_fsync, descriptor);
}

int fdatasync(int descriptor) {
  PassGate();
  return (int)syscall(SYS_fdatasync, descriptor);
}
