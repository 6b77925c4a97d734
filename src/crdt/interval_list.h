// Ascending intervals that never touch each other. It is read like a constant std::vector.
//
// Seen vectors keep a list for every start of every writer, and nearly all of those have one
// interval. Such a list allocates nothing, so moving it invalidates its iterators.

#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <memory>
#include <utility>
#include <vector>

namespace meridian::crdt {

struct Interval {
  std::uint64_t first = 0;
  std::uint64_t last = 0;  // This is inclusive.

  friend bool operator==(const Interval&, const Interval&) = default;
};

class IntervalList {
 public:
  IntervalList() = default;
  IntervalList(const IntervalList& other)
      : sole_(other.sole_),
        several_(other.several_ ? std::make_unique<Several>(*other.several_) : nullptr) {}
  IntervalList(IntervalList&& other) noexcept
      : sole_(std::exchange(other.sole_, {})), several_(std::move(other.several_)) {}
  IntervalList& operator=(IntervalList other) noexcept {
    sole_ = other.sole_;
    several_ = std::move(other.several_);
    return *this;
  }
  ~IntervalList() = default;

  // Joins it with those that it overlaps or touches. Requires 1 <= first <= last < UINT64_MAX.
  void Add(Interval added);

  bool empty() const { return sole_.first == 0 && !several_; }
  std::size_t size() const { return several_ ? several_->size() : std::size_t{sole_.first != 0}; }
  const Interval* data() const { return several_ ? several_->data() : &sole_; }
  const Interval* begin() const { return data(); }
  const Interval* end() const { return data() + size(); }
  const Interval& front() const { return *data(); }
  const Interval& back() const { return several_ ? several_->back() : sole_; }
  const Interval& operator[](std::size_t index) const { return data()[index]; }

  friend bool operator==(const IntervalList& left, const IntervalList& right) {
    if (left.several_ && right.several_) return *left.several_ == *right.several_;
    return left.sole_ == right.sole_ && left.several_ == right.several_;
  }

  // The rest is for client programs, to which IntervalSet has promised a vector.
  const Interval& at(std::size_t index) const;
  const Interval* cbegin() const { return begin(); }
  const Interval* cend() const { return end(); }
  auto rbegin() const { return std::reverse_iterator(end()); }
  auto rend() const { return std::reverse_iterator(begin()); }
  operator std::vector<Interval>() const { return {begin(), end()}; }
  friend bool operator==(const IntervalList& left, const std::vector<Interval>& right) {
    return std::ranges::equal(left, right);
  }

 private:
  using Several = std::vector<Interval>;

  void AddToSeveral(Interval added);

  Interval sole_;                     // This is zero unless there is exactly one interval.
  std::unique_ptr<Several> several_;  // This is null unless there are more.
};

}  // namespace meridian::crdt
