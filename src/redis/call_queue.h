// The calls of a connection that are not replied to, in their order. A call never moves.
//
// A call that has ended leaves its memory and its small buffers to the next one of any connection
// on its thread. So a usual command allocates none of them, and an idle connection holds none.

#pragma once

#include <deque>
#include <memory>
#include <vector>

#include "redis/call.h"

namespace meridian::redis {

class CallQueue {
 public:
  // `around` must outlive this object.
  explicit CallQueue(const Surroundings& around);
  ~CallQueue();
  CallQueue(const CallQueue&) = delete;
  CallQueue& operator=(const CallQueue&) = delete;

  // While the result lives, a call that awaits an answer outlasts this queue.
  std::shared_ptr<const void> Keeper() const { return owned_; }

  // Returns a call as if it were new.
  Call& PushBack();
  void PopFront();

  Call& operator[](std::size_t place) const { return *calls_[place]; }
  Call& front() const { return *calls_.front(); }
  Call& back() const { return *calls_.back(); }
  bool empty() const { return size_ == 0; }
  std::size_t size() const { return size_; }

 private:
  std::vector<std::unique_ptr<Call>>& spare_;
  using Calls = std::deque<std::unique_ptr<Call>>;
  const std::shared_ptr<Calls> owned_ = std::make_shared<Calls>();
  Calls& calls_ = *owned_;
  std::size_t size_ = 0;  // A deque is slow to tell its own.
};

}  // namespace meridian::redis
