// What signals do to this process, where the system's way does not suit it.

#pragma once

#include <csignal>

namespace meridian::io {

// For whoever must not be ended by the end of who reads its output: a write there fails instead.
void IgnoreBrokenPipes();
// For servers: the terminal that one was started from may be closed.
void IgnoreHangups();

// From now on the first SIGINT or SIGTERM is only noted. The second ends the process as usual.
void CatchInterrupt();
bool WasInterrupted();

// While this lives, SIGINT, SIGTERM and SIGHUP wait for its end: for steps that must not be left
// half done.
//
//     const HeldSignals held;
//     start a process and note its pid;   // Ctrl-C comes after both, or before
class HeldSignals {
 public:
  HeldSignals();
  ~HeldSignals();
  HeldSignals(const HeldSignals&) = delete;
  HeldSignals& operator=(const HeldSignals&) = delete;

 private:
  sigset_t before_;
};

}  // namespace meridian::io
