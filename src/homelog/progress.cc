#include "homelog/progress.h"

#include "base/check.h"
#include "base/command_limits.h"

namespace meridian::homelog {
namespace {

constexpr Duration kRewindAfter = std::chrono::milliseconds(500);
// One loss must not outlast the lease, unless a large entry is under way.
constexpr Duration kFirstRewindWithin = std::chrono::seconds(2);
// What is under way is given the time that it takes on a link of this rate.
constexpr std::size_t kSlowBytesPerMs = 500;

}  // namespace

void Progress::OnReport(Instant now, const Standing& standby, const State& home) {
  if (standby.promised != home.promised) return;
  if (standby.copy != copy_) {
    const std::uint32_t rewinds = rewinds_;
    *this = Progress(home.last.at.index);
    rewinds_ = rewinds;
    copy_ = standby.copy;
  }
  condition_ = standby.condition;
  cursor_ = standby.cursor;
  if (pages_.OnCursor(now, cursor_)) NoteProgress(now);
  const std::uint64_t index = standby.last.index;
  const bool was_matched =
      std::exchange(is_matched_, standby.condition >= Condition::kCopying && index >= home.floor &&
                                     home.history.Has(standby.last));
  is_complete_ = is_matched_ && standby.condition == Condition::kComplete;
  if (!is_matched_) return;
  if (!was_matched || index < held_) Rewind(index);
  if (index > held_) NoteProgress(now);
  held_ = index;
  sent_ = std::max(sent_, held_);
  for (; !flights_.empty() && flights_.front().first <= held_; flights_.pop_front()) {
    flight_bytes_ -= flights_.front().second;
  }
  MERIDIAN_CHECK(flights_.empty() == (flight_bytes_ == 0));
}

void Progress::NoteProgress(Instant now) {
  progress_at_ = now;
  rewinds_in_a_row_ = 0;
}

void Progress::Rewind(std::uint64_t to) {
  sent_ = to;
  flights_.clear();
  flight_bytes_ = 0;
}

bool Progress::Take(Instant now, const Entry& entry) {
  const std::uint64_t index = entry.header.at.index;
  const bool may_follow = is_matched_ || !condition_;
  if (!may_follow || index != sent_ + 1 || index > limit() || room() == 0) return false;
  if (IsIdle()) progress_at_ = now;
  sent_ = index;
  flight_bytes_ += flights_.emplace_back(index, SizeOf(entry)).second;
  return true;
}

void Progress::OnPageSent(Instant now, const Page& page) {
  if (IsIdle()) progress_at_ = now;
  pages_.OnSent(now, page);
}

std::optional<PageOrder> Progress::WantedPage() const {
  if (!cursor_) return std::nullopt;
  std::optional<Bytes> from = pages_.empty() ? cursor_ : pages_.Next();
  if (!from) return std::nullopt;
  return PageOrder{*std::move(from), pages_.rows_of_next()};
}

Instant Progress::rewinds_at() const {
  if (IsIdle()) return kNever;
  const std::size_t bytes = flight_bytes_ + pages_.bytes();
  const auto doubled = [&](Duration wait, std::uint32_t most) {
    return wait * (1U << std::min(rewinds_in_a_row_, most));
  };
  const std::chrono::milliseconds travels(static_cast<std::int64_t>(bytes / kSlowBytesPerMs));
  return progress_at_ + ExtraTimeFor(bytes) +
         std::min(doubled(kRewindAfter, 2) + travels, doubled(kFirstRewindWithin, 5));
}

void Progress::RewindIfLate(Instant now, const State& home) {
  if (now < rewinds_at()) return;
  Rewind(is_matched_ ? held_ : home.last.at.index);
  pages_.Rewind();
  ++rewinds_;
  ++rewinds_in_a_row_;
}

// A window that is more than half full would be refilled in ever smaller pieces.
bool Progress::WantsEntries(const State& home, std::uint64_t last) const {
  return is_matched_ && sent_ >= home.floor && sent_ < std::min(last, limit()) &&
         room() >= kWindowBytes / 2;
}

// Another node may have sent it a page meanwhile, so nothing is known of one that is not matched.
std::uint64_t Progress::Pin(const State& home) const {
  return is_matched_ ? held_ : home.floor;
}

}  // namespace meridian::homelog
