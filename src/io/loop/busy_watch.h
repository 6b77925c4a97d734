// Calls a function on a thread of its own, again and again, while another thread is in one long
// turn and uses the CPU. A thread that waits for a disk, or that is stopped, is not busy.
//
//     { BusyWatch::Work work(&watch); ... }     only in such a stretch can the function be called
//     watch.EndTurn();
//
// A stretch does not end during a call. So the function may use whatever the watched thread uses
// only outside of its stretches.

#pragma once

#include <chrono>
#include <condition_variable>
#include <ctime>
#include <functional>
#include <mutex>
#include <thread>

namespace meridian::io {

class BusyWatch {
 public:
  struct Options {
    std::chrono::milliseconds interval{80};
    // A turn that has used so much CPU time may never end, and is not reported any more.
    std::chrono::milliseconds cpu_time_max{30'000};
  };

  class Work {
   public:
    // Without a watch, this does nothing.
    explicit Work(BusyWatch* watch) : watch_(watch) { Set(true); }
    ~Work() { Set(false); }
    Work(const Work&) = delete;
    Work& operator=(const Work&) = delete;

   private:
    void Set(bool is_working);

    BusyWatch* const watch_;
  };

  // It watches the thread that makes it.
  BusyWatch(std::function<void()> while_busy, Options options);
  ~BusyWatch();
  BusyWatch(const BusyWatch&) = delete;
  BusyWatch& operator=(const BusyWatch&) = delete;

  // Returns whether the turn was reported.
  bool EndTurn();

 private:
  void Watch();
  std::chrono::nanoseconds CpuTime() const;

  const std::function<void()> while_busy_;
  const Options options_;
  const clockid_t cpu_clock_;

  std::mutex mutex_;  // It guards the next five.
  std::condition_variable stop_signal_;
  bool is_stopped_ = false;
  bool is_working_ = false;
  bool was_seen_ = false;  // An earlier look has met this turn.
  bool was_reported_ = false;
  std::thread thread_;
};

}  // namespace meridian::io
