#include "local/membership/health_watch.h"

#include <algorithm>
#include <utility>

namespace meridian::local {
namespace {

constexpr Duration kDiskSlowAfter = std::chrono::seconds(2);
constexpr Duration kDiskHungAfter = std::chrono::seconds(5);
// A disk looks well once its partitions are gone, so its node must not take them back soon.
constexpr Duration kDiskSlowAtLeast = std::chrono::seconds(30);
// Two looks are further apart only if the node has not run.
constexpr Duration kBetweenHealthLooksMost = std::chrono::milliseconds(500);

}  // namespace

void HealthWatch::Look(Moment now, DiskRoom room) {
  starvation_.Tick(now);
  const Duration passed =
      std::min(now.monotonic - std::exchange(looked_at_, now.monotonic), kBetweenHealthLooksMost);
  read_.Follow(turn_.prefetches().oldest(), passed);
  // Without any room, a sync waits for that and not for the disk.
  const bool syncs = turn_.AwaitsSync() && room != DiskRoom::kNone;
  sync_.Follow(syncs ? turn_.durable().value + 1 : 0, passed);
  const Duration waited = std::max(read_.time, sync_.time);
  if (waited >= kDiskSlowAfter) slow_until_ = now.monotonic + kDiskSlowAtLeast;
  const Health found{room, starvation_.is_starved(), now.monotonic < slow_until_,
                     waited >= kDiskHungAfter, health_.is_unfilled};
  if (found != health_) LogChanges(std::exchange(health_, found));
}

void HealthWatch::LogChanges(const Health& before) const {
  const auto tell = [this](bool was, bool is, const char* onset, const char* end) {
    if (was != is) log_.Write(is ? Severity::kWarning : Severity::kInfo, is ? onset : end);
  };
  tell(before.is_starved, health_.is_starved,
       "is short of CPU time, and leaves its partitions to other sequencers",
       "has enough CPU time again");
  tell(before.is_disk_slow, health_.is_disk_slow, "its disk is slow", "its disk keeps up again");
  tell(before.is_disk_hung, health_.is_disk_hung, "its disk hangs", "its disk answers again");
  tell(before.room != DiskRoom::kPlenty, health_.room != DiskRoom::kPlenty,
       "its disk is nearly full, so it refuses new values", "its disk has room again");
}

void HealthWatch::Describe(Moment now, const std::string& name, api::Report& report) const {
  starvation_.Describe(now, report);
  report.Show({"disk_slow"}, health_.is_disk_slow);
  report.Show({"disk_hung"}, health_.is_disk_hung);
  report.Gauge("disk_slow", "1 if a read or sync has waited for 2 s within the last 30 s.",
               health_.is_disk_slow ? 1U : 0U);
  report.Gauge("disk_hung", "1 while a read or sync has been waiting for 5 s.",
               health_.is_disk_hung ? 1U : 0U);
  const std::string disk = "the disk of " + name;
  if (health_.is_disk_hung) {
    report.Problem("disk", disk + " hangs in a " + (read_.time > sync_.time ? "read" : "sync") +
                               ": docs/runbooks/a-disk-hangs.md");
  }
  if (health_.room == DiskRoom::kPlenty) return;
  report.Problem("space",
                 disk +
                     (health_.room == DiskRoom::kNone ? " is full, and nothing is written there"
                                                      : " is nearly full, and refuses new values") +
                     ": docs/runbooks/a-disk-is-full.md");
}

}  // namespace meridian::local
