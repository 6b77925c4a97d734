// The databases of homes that had keys in the backup from which this node was restored, or whose
// copy in this region was lost (node/lost_homes.h).
//
// Such a database must not begin empty, or it would grant the locks again that it had granted. So
// it is closed while it has no rows at all. Once another region or a restore has brought any, the
// mark means nothing any more, and therefore it is never erased.

#pragma once

#include <algorithm>
#include <iterator>
#include <vector>

#include "base/codec.h"
#include "base/fail_stop.h"
#include "base/turn.h"

namespace meridian::node {

// The control row of a database has this value while that is closed for a restore.
inline constexpr ByteView kControlOfARestore = "\xff";

class AwaitedDatabases {
 public:
  void Load(const Storage& disk) {
    const auto stored = OrStop(disk.Get(Column::kMeta, kKey));
    if (stored) spaces_ = OrStop(DecodeVersioned<std::vector<NamespaceId>>(kVersion, *stored));
  }
  void Add(NamespaceId space, Turn& turn) {
    if (Has(space)) return;
    spaces_.push_back(space);
    turn.Put(Column::kMeta, Bytes(kKey), EncodeVersioned(kVersion, spaces_));
  }
  bool Has(NamespaceId space) const { return std::ranges::count(spaces_, space) != 0; }
  const std::vector<NamespaceId>& all() const { return spaces_; }

  // A lost database may never have had a row, and then a standby brings none. So in a home with a
  // log, it is closed only if that log begins from nothing. Returns whether the list has grown.
  bool NoteLost(const std::vector<NamespaceId>& lost) {
    if (lost.size() == lost_.size()) return false;
    lost_ = lost;
    return true;
  }
  std::vector<NamespaceId> ClosedInANewLog() const {
    std::vector<NamespaceId> closed = spaces_;
    std::ranges::copy_if(lost_, std::back_inserter(closed), [&](auto id) { return !Has(id); });
    return closed;
  }

 private:
  static constexpr ByteView kKey = "awaited";
  static constexpr std::uint8_t kVersion = 1;

  std::vector<NamespaceId> spaces_;
  std::vector<NamespaceId> lost_;
};

}  // namespace meridian::node
