#include "cost/instructions.h"

#include <gtest/gtest.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>

namespace meridian::cost {

std::uint64_t CountInstructions(const std::function<void()>& work) {
  const pid_t child = fork();
  if (child == 0) {
    if (ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) != 0 || raise(SIGTRAP) != 0) _exit(2);
    work();
    _exit(testing::Test::HasFailure() ? 1 : 0);
  }
  std::uint64_t instructions = 0;
  int status = -1;
  while (child > 0 && waitpid(child, &status, 0) == child && WIFSTOPPED(status)) {
    if (WSTOPSIG(status) != SIGTRAP || ptrace(PTRACE_SINGLESTEP, child, nullptr, nullptr) != 0)
      kill(child, SIGKILL);
    ++instructions;
  }
  EXPECT_EQ(status, 0) << "The work failed, or this process may not trace its children.";
  return instructions;
}

}  // namespace meridian::cost
