// Bounds the memory for notes of overwritten and deleted dots, which wait for a stable cut.
//
// A partition sheds its notes only once for each cut, so its share of them limits the writes whose
// garbage it can collect. A home or a hot key may get all of a node's writes. So every list has a
// small share of its own, and beyond that borrows what the node has to spare.

#pragma once

#include <algorithm>
#include <cstddef>

namespace meridian::local {

class NoteBudget {
 public:
  static constexpr std::size_t kShareOfAList = 16384;

  NoteBudget() = default;
  explicit NoteBudget(std::size_t notes_of_all, std::size_t share_of_a_list = kShareOfAList)
      : share_(share_of_a_list), all_(notes_of_all), spare_(notes_of_all) {}

  // These tell whether a list of so many notes may grow. Work that can wait asks for ample room,
  // and leaves the rest to new writes.
  bool HasRoom(std::size_t listed) const { return listed < share_ || spare_ != 0; }
  bool HasAmpleRoom(std::size_t listed) const { return listed < share_ / 2 || spare_ > all_ / 2; }

  // Returns false if there is no room for one more.
  bool Take(std::size_t listed) {
    if (!HasRoom(listed)) return false;
    spare_ -= std::min<std::size_t>(spare_, 1);
    return true;
  }
  // Notes are not given back one by one. Their owner counts all of them from time to time.
  void Recount(std::size_t in_use) { spare_ = all_ - std::min(all_, in_use); }

 private:
  std::size_t share_ = kShareOfAList;
  std::size_t all_ = 0;
  std::size_t spare_ = 0;
};

}  // namespace meridian::local
