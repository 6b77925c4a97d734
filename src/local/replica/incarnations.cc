#include "local/replica/incarnations.h"

#include <algorithm>

#include "base/fail_stop.h"
#include "local/messages/disk_messages.h"

namespace meridian::local {
namespace {

using std::chrono::seconds;

constexpr ByteView kIncarnationKey = "incarnation";
constexpr std::uint8_t kIncarnationVersion = 1;
constexpr std::uint32_t kLongAgo = 60;
// A clock that is behind what peers remember by more seconds than these is not waited for.
constexpr std::uint32_t kWaitMost = 2;
// Numbers that one start may skip. At a start every minute they last for more than three years.
constexpr std::uint64_t kStepsMost = 2048;

}  // namespace

std::uint32_t IncarnationAt(WallTime wall) {
  const auto since = std::chrono::floor<seconds>(wall.time_since_epoch());
  return static_cast<std::uint32_t>(std::clamp<std::int64_t>(since.count(), 0, UINT32_MAX / 2));
}

std::uint32_t HighestIncarnationIn(const crdt::SeenVector& dots, ProcessId node) {
  std::uint32_t highest = 0;
  for (const crdt::SeenVector::Entry& entry : dots.entries()) {
    if (entry.actor.region() == node.region && entry.actor.node() == NodeId{node.number})
      highest = std::max(highest, entry.actor.incarnation());
  }
  return std::min(highest, kIncarnationTold);
}

void Incarnations::Load() {
  const auto stored = OrStop(turn_.Get(Column::kMeta, kIncarnationKey));
  if (stored) latest_ = OrStop(DecodeVersioned<std::uint32_t>(kIncarnationVersion, *stored));
}

void Incarnations::StartClock(Moment now) {
  reached_ = second_ = IncarnationAt(now.wall);
  second_began_ = now.monotonic - std::chrono::milliseconds(EpochMilliseconds(now.wall) % 1000);
  const bool is_long_ago = latest_ != 0 && std::uint64_t{latest_} + kLongAgo < second_;
  lowest_ = is_long_ago ? second_ - 1 : second_ + 1;
  if (latest_ <= second_) awaited_ = lowest_;
  if (!awaited_) second_began_.reset();
}

std::uint32_t Incarnations::Begin(Instant now, std::uint32_t known, std::uint64_t chance) {
  std::uint64_t first = std::max<std::uint64_t>(std::max(latest_, known) + 1ULL, lowest_);
  if (first > std::uint64_t{ReachedAt(now)} + kWaitMost) second_began_.reset();
  if (!second_began_) first += chance % kStepsMost;
  MERIDIAN_CHECK(first < UINT32_MAX);
  reached_ = ReachedAt(now);
  awaited_.reset();
  Store(static_cast<std::uint32_t>(first));
  return latest_;
}

std::optional<BatchId> Incarnations::Claim(std::uint32_t number) {
  MERIDIAN_CHECK(number < UINT32_MAX);
  if (number > reached_) {
    awaited_ = std::min(awaited_.value_or(number), number);
    return std::nullopt;
  }
  if (number > latest_) Store(number);
  return latest_in_;
}

void Incarnations::Pass(std::uint32_t used) {
  if (used > reached_) {
    second_began_.reset();
    reached_ = UINT32_MAX;
  }
  if (used > latest_) Store(used);
}

void Incarnations::Tick(Moment now) {
  reached_ = ReachedAt(now.monotonic);
  if (!awaited_ || *awaited_ > reached_) return;
  const bool has_begun = latest_in_ != BatchId{};
  if (has_begun) Store(std::max(latest_, *awaited_));
  awaited_.reset();
}

Instant Incarnations::NextDeadline() const {
  return awaited_ ? TimeOf(*awaited_) : kNever;
}

std::uint32_t Incarnations::ReachedAt(Instant now) const {
  if (!second_began_) return UINT32_MAX;
  const seconds passed = std::chrono::floor<seconds>(now - *second_began_);
  return second_ + static_cast<std::uint32_t>(passed.count());
}

Instant Incarnations::TimeOf(std::uint32_t number) const {
  return second_began_.value_or(Instant{}) + seconds(std::int64_t{number} - second_);
}

void Incarnations::Store(std::uint32_t number) {
  latest_ = number;
  turn_.Put(Column::kMeta, Bytes(kIncarnationKey), EncodeVersioned(kIncarnationVersion, number));
  latest_in_ = turn_.Open();
}

}  // namespace meridian::local
