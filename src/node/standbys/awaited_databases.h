// The databases of homes that had keys in the backup from which this node was restored.
//
// Such a database must not begin empty, or it would grant the locks again that it had granted. So
// it is closed while it has no rows at all. Once another region or a restore has brought any, the
// mark means nothing any more, and therefore it is never erased.

#pragma once

#include <algorithm>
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

 private:
  static constexpr ByteView kKey = "awaited";
  static constexpr std::uint8_t kVersion = 1;

  std::vector<NamespaceId> spaces_;
};

}  // namespace meridian::node
