#include "io/loop/busy_watch.h"

#include <pthread.h>

#include <utility>

#include "base/check.h"

namespace meridian::io {
namespace {

clockid_t CpuClockOfThisThread() {
  clockid_t clock{};
  const int error = pthread_getcpuclockid(pthread_self(), &clock);
  MERIDIAN_CHECK(error == 0);
  return clock;
}

}  // namespace

void BusyWatch::Work::Set(bool is_working) {
  if (watch_ == nullptr) return;
  const std::scoped_lock lock(watch_->mutex_);
  watch_->is_working_ = is_working;
}

BusyWatch::BusyWatch(std::function<void()> while_busy, Options options)
    : while_busy_(std::move(while_busy)),
      options_(options),
      cpu_clock_(CpuClockOfThisThread()),
      thread_([this] { Watch(); }) {}

BusyWatch::~BusyWatch() {
  {
    const std::scoped_lock lock(mutex_);
    is_stopped_ = true;
  }
  stop_signal_.notify_one();
  thread_.join();
}

bool BusyWatch::EndTurn() {
  const std::scoped_lock lock(mutex_);
  was_seen_ = false;
  return std::exchange(was_reported_, false);
}

std::chrono::nanoseconds BusyWatch::CpuTime() const {
  timespec time{};
  clock_gettime(cpu_clock_, &time);
  return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

void BusyWatch::Watch() {
  std::chrono::nanoseconds at_first_look{};
  std::chrono::nanoseconds at_last_look{};
  std::unique_lock lock(mutex_);
  while (!stop_signal_.wait_for(lock, options_.interval, [this] { return is_stopped_; })) {
    if (!is_working_) continue;
    const std::chrono::nanoseconds used = CpuTime();
    if (!std::exchange(was_seen_, true)) {
      at_first_look = used;
    } else if (used > at_last_look && used - at_first_look < options_.cpu_time_max) {
      was_reported_ = true;
      while_busy_();
    }
    at_last_look = used;
  }
}

}  // namespace meridian::io
