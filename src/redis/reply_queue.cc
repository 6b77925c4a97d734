#include "redis/reply_queue.h"

#include <utility>

namespace meridian::redis {

void ReplyQueue::Push(Bytes bytes) {
  if (bytes.empty()) return;
  size_ += bytes.size();
  if (!pieces_.empty() && pieces_.back().size() + bytes.size() <= kPieceBytes) {
    pieces_.back() += bytes;
  } else {
    pieces_.push_back(std::move(bytes));
  }
}

void ReplyQueue::Expect(std::size_t bytes) {
  if (!pieces_.empty() && pieces_.back().size() + bytes <= kPieceBytes)
    pieces_.back().reserve(pieces_.back().size() + bytes);
}

Bytes ReplyQueue::Take(std::size_t bytes_max) {
  if (pieces_.empty()) return {};
  Bytes taken = std::move(pieces_.front());
  pieces_.pop_front();
  for (; !pieces_.empty() && taken.size() + pieces_.front().size() <= bytes_max;
       pieces_.pop_front()) {
    taken += pieces_.front();
  }
  size_ -= taken.size();
  return taken;
}

}  // namespace meridian::redis
