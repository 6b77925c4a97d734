// Which numbered messages of each process were met lately: a repeated one is recognized.
//
//     Insert(1.2, 7) true    Insert(1.2, 9) true    Insert(1.2, 7) false
//
// A sender's numbers rise, also over its restarts, so what is far below its latest counts as met.

#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>

#include "base/ids.h"

namespace meridian::node {

class RecentIds {
 public:
  bool WasMet(ProcessId from, std::uint64_t id) const {
    const auto sender = senders_.find(from);
    return sender != senders_.end() &&
           (id <= sender->second.floor || std::ranges::binary_search(sender->second.ids, id));
  }
  // False when this id of the sender was met before, or is too old to tell.
  bool Insert(ProcessId from, std::uint64_t id) {
    Sender& sender = senders_[from];
    const auto place = std::ranges::lower_bound(sender.ids, id);
    if (id <= sender.floor || (place != sender.ids.end() && *place == id)) return false;
    sender.ids.insert(place, id);
    if (sender.ids.size() > kKept) {
      sender.floor = sender.ids.front();
      sender.ids.pop_front();
    }
    return true;
  }

 private:
  static constexpr std::size_t kKept = 8192;

  struct Sender {
    std::uint64_t floor = 0;
    std::deque<std::uint64_t> ids;  // They ascend, and most arrive in that order.
  };
  std::map<ProcessId, Sender> senders_;
};

}  // namespace meridian::node
