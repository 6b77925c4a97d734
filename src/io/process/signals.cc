#include "io/process/signals.h"

#include <pthread.h>

#include <atomic>
#include <initializer_list>

namespace meridian::io {
namespace {

std::atomic<bool> was_interrupted = false;

void NoteInterrupt(int) {
  was_interrupted = true;
  for (const int signal : {SIGINT, SIGTERM}) std::signal(signal, SIG_DFL);
}

}  // namespace

void CatchInterrupt() {
  for (const int signal : {SIGINT, SIGTERM}) std::signal(signal, NoteInterrupt);
}

bool WasInterrupted() {
  return was_interrupted;
}

void IgnoreBrokenPipes() {
  std::signal(SIGPIPE, SIG_IGN);
}

void IgnoreHangups() {
  std::signal(SIGHUP, SIG_IGN);
}

HeldSignals::HeldSignals() {
  sigset_t held;
  sigemptyset(&held);
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) sigaddset(&held, signal);
  pthread_sigmask(SIG_BLOCK, &held, &before_);
}

HeldSignals::~HeldSignals() {
  pthread_sigmask(SIG_SETMASK, &before_, nullptr);
}

}  // namespace meridian::io
