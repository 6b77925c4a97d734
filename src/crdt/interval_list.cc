#include "crdt/interval_list.h"

#include <stdexcept>

namespace meridian::crdt {

void IntervalList::Add(Interval added) {
  if (several_) {
    AddToSeveral(added);
  } else if (empty()) {
    sole_ = added;
  } else if (added.first <= sole_.last + 1 && sole_.first <= added.last + 1) {
    sole_ = {std::min(sole_.first, added.first), std::max(sole_.last, added.last)};
  } else {
    if (added.first < sole_.first) std::swap(added, sole_);
    several_ = std::make_unique<Several>(Several{std::exchange(sole_, {}), added});
  }
}

void IntervalList::AddToSeveral(Interval added) {
  Several& all = *several_;
  // Sequences usually arrive in order.
  if (all.back().last + 1 < added.first) return all.push_back(added);
  if (all.back().last + 1 == added.first) {
    all.back().last = added.last;
    return;
  }
  // [from, to) are the intervals that `added` overlaps or touches.
  const auto from = std::ranges::lower_bound(all, added.first - 1, {}, &Interval::last);
  auto to = from;
  for (; to != all.end() && to->first <= added.last + 1; ++to) {
    added.first = std::min(added.first, to->first);
    added.last = std::max(added.last, to->last);
  }
  if (from == to) {
    all.insert(from, added);
  } else if (from == all.begin() && to == all.end()) {
    sole_ = added;
    several_.reset();
  } else {
    *from = added;
    all.erase(from + 1, to);
  }
}

const Interval& IntervalList::at(std::size_t index) const {
  if (index >= size()) throw std::out_of_range("IntervalList::at");
  return data()[index];
}

}  // namespace meridian::crdt
