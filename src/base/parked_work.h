// Work that waits for a prefetch. The work of one lane, such as a key, keeps its order.
//
//     if (gate.Try(turn, read) && !parked.Holds(lane)) return Run(work);
//     parked.Park(lane, {work, gate});
//     for (auto& item : parked.TakeReady(ids)) ...       each is offered as above once more

#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <vector>

#include "base/read_gate.h"

namespace meridian {

template <class Work>
class ParkedWork {
 public:
  struct Item {
    Work work;
    ReadGate gate;
    std::size_t bytes = 0;
  };

  bool empty() const { return size_ == 0; }
  std::size_t size() const { return size_; }
  std::size_t bytes() const { return bytes_; }
  bool Holds(std::uint64_t lane) const { return lanes_.contains(lane); }
  template <class Visitor>
  void VisitLanes(const Visitor& visit) const {
    for (const auto& [lane, items] : lanes_) visit(lane);
  }

  // The first item of a lane must have a gate that is waiting.
  void Park(std::uint64_t lane, Item item) {
    std::vector<Item>& items = lanes_[lane];
    if (items.empty()) lane_of_.emplace(item.gate.id(), lane);
    ++size_;
    bytes_ += item.bytes;
    items.push_back(std::move(item));
  }

  // Takes the lanes whose first item has waited for one of these prefetches.
  std::vector<Item> TakeReady(const std::vector<std::uint64_t>& ids) {
    std::vector<Item> taken;
    for (const std::uint64_t id : ids) {
      const auto at = lane_of_.find(id);
      if (at != lane_of_.end()) TakeLane(lanes_.find(at->second), taken);
    }
    return taken;
  }

  // Takes the lanes that have any such work.
  template <class Predicate>
  std::vector<Item> TakeLanesWith(const Predicate& is_wanted) {
    std::vector<Item> taken;
    for (auto next = lanes_.begin(); next != lanes_.end();) {
      const auto lane = next++;
      if (std::ranges::any_of(lane->second, is_wanted, &Item::work)) TakeLane(lane, taken);
    }
    return taken;
  }

 private:
  using Lanes = std::map<std::uint64_t, std::vector<Item>>;

  void TakeLane(typename Lanes::iterator lane, std::vector<Item>& taken) {
    lane_of_.erase(lane->second.front().gate.id());
    size_ -= lane->second.size();
    for (const Item& item : lane->second) bytes_ -= item.bytes;
    std::ranges::move(lane->second, std::back_inserter(taken));
    lanes_.erase(lane);
  }

  Lanes lanes_;
  std::map<std::uint64_t, std::uint64_t> lane_of_;  // This is keyed by prefetch.
  std::size_t size_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace meridian
