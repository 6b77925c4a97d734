#include "base/staging.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/hash.h"

namespace meridian {
namespace {

constexpr std::size_t kSlotsMin = 64;

std::uint32_t ShortHashOf(ByteView key) {
  return static_cast<std::uint32_t>(HashOf(key));
}

}  // namespace

std::optional<std::size_t> Staging::Find(ByteView key) const {
  if (used_.empty()) return std::nullopt;
  const Slot& slot = slots_[SlotOf(key, ShortHashOf(key))];
  return slot.place == 0 ? std::nullopt : std::optional<std::size_t>(slot.place - 1);
}

std::size_t Staging::FindOrAdd(ByteView key) {
  const std::size_t next = writes_.size();
  MERIDIAN_CHECK(next < UINT32_MAX);
  if (2 * (used_.size() + 1) > slots_.size()) Grow();
  const std::uint32_t hash = ShortHashOf(key);
  const std::size_t at = SlotOf(key, hash);
  if (slots_[at].place != 0) return slots_[at].place - 1;
  slots_[at] = {hash, static_cast<std::uint32_t>(next + 1)};
  used_.push_back(static_cast<std::uint32_t>(at));
  unsorted_.push_back(static_cast<std::uint32_t>(next));
  return next;
}

std::size_t Staging::SlotOf(ByteView key, std::uint32_t hash) const {
  std::size_t at = FirstSlot(hash);
  const auto is_other = [&](const Slot& slot) {
    return slot.place != 0 && (slot.hash != hash || writes_[slot.place - 1].key != key);
  };
  while (is_other(slots_[at])) at = Next(at);
  return at;
}

void Staging::Put(Slot filled) {
  std::size_t at = FirstSlot(filled.hash);
  while (slots_[at].place != 0) at = Next(at);
  slots_[at] = filled;
  used_.push_back(static_cast<std::uint32_t>(at));
}

void Staging::Grow() {
  const std::vector<Slot> old =
      std::exchange(slots_, std::vector<Slot>(std::max(kSlotsMin, 2 * slots_.size())));
  used_.clear();
  for (const Slot& slot : old) {
    if (slot.place != 0) Put(slot);
  }
}

void Staging::Clear() {
  for (const std::uint32_t slot : used_) slots_[slot] = {};
  used_.clear();
  sorted_.clear();
  unsorted_.clear();
}

Staging::Range Staging::Between(ByteView from, ByteView to, Direction direction) const {
  sorted_.insert(unsorted_.begin(), unsorted_.end());
  unsorted_.clear();
  return {*this, from, to, direction};
}

Staging::Range::Range(const Staging& staging, ByteView from, ByteView to, Direction direction)
    : staging_(&staging), from_(from), to_(to), direction_(direction) {
  const Sorted& sorted = staging.sorted_;
  if (direction == Direction::kForward) {
    at_ = sorted.lower_bound(from);
  } else {
    at_ = to.empty() ? sorted.end() : sorted.lower_bound(to);
    StepBack();
  }
  EndIfOutside();
}

OverlaidWrite Staging::Range::operator*() const {
  const Write& write = staging_->writes_[*at_];
  return {write.key, &write.value};
}

Staging::Range& Staging::Range::operator++() {
  if (direction_ == Direction::kForward) {
    ++at_;
  } else {
    StepBack();
  }
  EndIfOutside();
  return *this;
}

void Staging::Range::StepBack() {
  at_ = at_ == staging_->sorted_.begin() ? staging_->sorted_.end() : std::prev(at_);
}

void Staging::Range::EndIfOutside() {
  if (*this == end()) return;
  const ByteView key = (**this).key;
  const bool is_outside =
      direction_ == Direction::kForward ? !to_.empty() && key >= to_ : key < from_;
  if (is_outside) at_ = staging_->sorted_.end();
}

}  // namespace meridian
