// The one place where a node judges itself (base/health.h). The failure detector tells the peers.
//
//     its oldest read or sync has waited for 2 s     the disk is slow, until 30 s after that ends
//     it has waited for 5 s                          the disk hangs, until that ends
//
// Time in which the node itself has stood still does not count against its disk.

#pragma once

#include <cstdint>
#include <string>

#include "base/health.h"
#include "base/turn.h"
#include "local/membership/starvation_watch.h"

namespace meridian::local {

class HealthWatch {
 public:
  // The turn and the log must outlive this object.
  HealthWatch(const Turn& turn, Log& log, StarvationWatch::CpuClock cpu_clock)
      : turn_(turn), log_(log), starvation_(cpu_clock) {}

  // Call this at NextDeadline at the latest.
  void Look(Moment now, DiskRoom room);
  void SetUnfilled(bool is_unfilled) { health_.is_unfilled = is_unfilled; }
  Instant NextDeadline() const { return starvation_.NextDeadline(); }
  // `name` is that of the node.
  void Describe(Moment now, const std::string& name, api::Report& report) const;

  const Health& health() const { return health_; }

 private:
  // How long one and the same operation has been the oldest of its kind. The id 0 stands for none.
  struct Wait {
    std::uint64_t id = 0;
    Duration time{};

    void Follow(std::uint64_t oldest, Duration passed) {
      *this = {oldest, oldest != 0 && oldest == id ? time + passed : Duration{}};
    }
  };

  void LogChanges(const Health& before) const;

  const Turn& turn_;
  Log& log_;
  StarvationWatch starvation_;
  Health health_;
  Wait read_;
  Wait sync_;
  Instant looked_at_{};
  Instant slow_until_{};
};

}  // namespace meridian::local
