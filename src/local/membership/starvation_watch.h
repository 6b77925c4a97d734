// Finds out whether this node is starved: it runs for only a small part of the time that it needs.
//
//     calm ── a timer is late ──> measuring ── two bad seconds ──> starved ── 30 good ones ──> calm
//
// While it measures, it sets short timers and adds up how late they come, less the CPU time that
// the thread has used meanwhile. So a node that is only busy is not starved, and neither is one
// that has stood still once.

#pragma once

#include "local/part.h"

namespace meridian::local {

class StarvationWatch final : public Part {
 public:
  // Returns the CPU time of the machine's thread. Without one, its turns take no time.
  using CpuClock = Duration (*)();

  explicit StarvationWatch(CpuClock cpu_clock) : cpu_clock_(cpu_clock) {}

  void Tick(Moment now) override;
  Instant NextDeadline() const override { return next_; }
  void Describe(Moment now, api::Report& report) const override;

  bool is_starved() const { return is_starved_; }

 private:
  Duration CpuTime() const { return cpu_clock_ == nullptr ? Duration{} : cpu_clock_(); }
  void Judge(Instant now);

  const CpuClock cpu_clock_;
  Instant next_ = kNever;
  Duration cpu_time_{};            // It was read when the timer was set.
  Instant window_began_ = kNever;  // This is kNever while the node is calm.
  Duration lost_{};
  unsigned bad_windows_ = 0;  // These came in a row.
  Instant starved_until_{};
  bool is_starved_ = false;
};

}  // namespace meridian::local
