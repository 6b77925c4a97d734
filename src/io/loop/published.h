// A value that one thread replaces now and then, and that any thread may read.

#pragma once

#include <memory>
#include <mutex>
#include <utility>

namespace meridian::io {

template <class Value>
class Published {
 public:
  void Set(Value value) {
    auto next = std::make_shared<const Value>(std::move(value));
    const std::scoped_lock lock(mutex_);
    value_.swap(next);
  }
  // What this returns stays as it is, whatever is set later.
  std::shared_ptr<const Value> Get() const {
    const std::scoped_lock lock(mutex_);
    return value_;
  }

 private:
  mutable std::mutex mutex_;
  std::shared_ptr<const Value> value_ = std::make_shared<const Value>();
};

}  // namespace meridian::io
