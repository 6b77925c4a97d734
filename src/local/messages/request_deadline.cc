#include "local/messages/request_deadline.h"

#include <algorithm>

namespace meridian::local {
namespace {

constexpr Duration kWindow = std::chrono::seconds(10);
// No request waits longer, so this is a clock that jumped, or a machine that slept.
constexpr std::int64_t kOldestMs = 60'000;
// Lateness that lasts longer is a clock jump, not a queue; a request this quick was in no queue.
constexpr Duration kQueueMost = std::chrono::seconds(1);
constexpr std::int64_t kSoonMs = 500;

std::int64_t SenderMilliseconds(Instant instant) {
  return Milliseconds(instant.time_since_epoch());
}

// Of figures that a message may have made up: they wrap.
std::int64_t Difference(std::int64_t a, std::int64_t b) {
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(a) - static_cast<std::uint64_t>(b));
}

}  // namespace

RequestDeadline RequestDeadline::Until(Instant now, Instant deadline) {
  const std::int64_t left = std::clamp<std::int64_t>(Milliseconds(deadline - now), 1, kOldestMs);
  return {static_cast<std::uint64_t>(SenderMilliseconds(now)), static_cast<std::uint32_t>(left)};
}

std::int64_t DeadlineTracker::AgeMs(Instant now, Quickest& quickest, std::int64_t difference) {
  const bool jumped = quickest.late_since && now - *quickest.late_since >= kQueueMost;
  if (now - quickest.since >= kWindow) {
    quickest = {now, difference, quickest.now_ms, quickest.late_since};
  }
  quickest.now_ms = std::min(quickest.now_ms, difference);
  const std::int64_t age = Difference(difference, std::min(quickest.now_ms, quickest.before_ms));
  if (age >= 0 && age <= kSoonMs) quickest.late_since.reset();
  if (age >= 0 && age <= kOldestMs && !(age > kSoonMs && jumped)) return age;
  quickest = {now, difference, difference, {}};
  return 0;
}

std::optional<Duration> DeadlineTracker::Left(Instant now, ProcessId from,
                                              std::uint64_t incarnation,
                                              const RequestDeadline& deadline) {
  if (deadline.left_ms == 0) return kForever;
  const std::int64_t difference =
      Difference(SenderMilliseconds(now), static_cast<std::int64_t>(deadline.sent_ms));
  auto& of_asker = quickest_[from];
  std::erase_if(of_asker, [&](const auto& one) { return now - one.second.since >= 2 * kWindow; });
  Quickest& quickest =
      of_asker.try_emplace(incarnation, Quickest{now, difference, difference, {}}).first->second;
  const std::int64_t left =
      static_cast<std::int64_t>(deadline.left_ms) - AgeMs(now, quickest, difference);
  if (left > 0) return std::chrono::milliseconds(left);
  if (!quickest.late_since) quickest.late_since = now;
  ++expired_;
  return std::nullopt;
}

}  // namespace meridian::local
