// The replies of a connection that wait to be written. Long pieces are never copied, so they take
// their memory only once, and each gives it back as soon as it is written.

#pragma once

#include <cstddef>
#include <deque>

#include "base/bytes.h"

namespace meridian::redis {

class ReplyQueue {
 public:
  // Shorter pieces are joined up to this size.
  static constexpr std::size_t kPieceBytes = std::size_t{256} << 10;

  void Push(Bytes bytes);
  // So many bytes are about to be pushed in pieces.
  void Expect(std::size_t bytes);
  // Returns the first piece, with as many more as fit into `bytes_max`.
  Bytes Take(std::size_t bytes_max);
  std::size_t size() const { return size_; }

 private:
  std::deque<Bytes> pieces_;
  std::size_t size_ = 0;
};

}  // namespace meridian::redis
