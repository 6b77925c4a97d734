#include "wan/shipping/page_queue.h"

namespace meridian::wan {
namespace {

constexpr std::size_t kPageBytesWaiting = std::size_t{16} << 20;
constexpr Duration kPageAtLeastEvery = std::chrono::seconds(1);

}  // namespace

void PageQueue::Add(Instant now, const RegionFillRows& page) {
  if (empty()) overdue_ = now + kPageAtLeastEvery;
  std::size_t bytes = 0;
  for (Waiting& one : waiting_) {
    if (one.to == page.to && one.key == page.answer.key) {
      one.message = Pack(page);
      return;
    }
    bytes += one.message.size();
  }
  if (bytes < kPageBytesWaiting) waiting_.push_back({page.to, page.answer.key, Pack(page)});
}

std::optional<Bytes> PageQueue::Next(Instant now, bool has_room) {
  if (empty() || (!has_room && now < overdue_)) return std::nullopt;
  overdue_ = now + kPageAtLeastEvery;
  Bytes message = std::move(waiting_.front().message);
  waiting_.pop_front();
  return message;
}

}  // namespace meridian::wan
