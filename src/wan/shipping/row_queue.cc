#include "wan/shipping/row_queue.h"

#include <utility>

#include "base/check.h"

namespace meridian::wan {
namespace {

// A chunk is freed only when its last row has left.
constexpr std::size_t kChunkBytes = std::size_t{64} << 10;

}  // namespace

void RowQueue::Push(const OutgoingRow& row, Instant now) {
  const std::size_t bytes = row.row.ApproximateBytes();
  if (chunks_.empty() || chunks_.back().bytes().size() + bytes > kChunkBytes)
    chunks_.emplace_back();
  chunks_.back().Add(row.row);
  labels_.push_back({row.partition, now});
  bytes_ += bytes;
}

void RowQueue::Pop() {
  MERIDIAN_CHECK(!empty());
  bytes_ -= Front().row.ApproximateBytes();
  labels_.pop_front();
  if (++popped_ < chunks_.front().size()) return;
  chunks_.pop_front();
  popped_ = 0;
}

void RowQueue::ForEach(const std::function<void(const OutgoingRow&)>& visit) const {
  auto label = labels_.begin();
  std::size_t first = popped_;
  for (const crdt::EncodedRows& chunk : chunks_) {
    for (std::size_t place = std::exchange(first, 0); place < chunk.size(); ++place, ++label)
      visit({label->partition, chunk[place]});
  }
}

void RowQueue::EraseIf(const std::function<bool(const OutgoingRow&)>& is_erased) {
  RowQueue kept;
  for (; !empty(); Pop()) {
    if (!is_erased(Front())) kept.Push(Front(), FrontSince());
  }
  *this = std::move(kept);
}

}  // namespace meridian::wan
