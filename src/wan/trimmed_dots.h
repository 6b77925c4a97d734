// Dots that another region lacks and that no log here has any more, until it is told of them.
//
//     a node answers a LogRead with Trimmed     Note: they are not asked of logs again
//     the rest of the partition has arrived     TakeDue: the region is told, and asks for pages
//     some seconds later                        forgotten: if they still lack, it begins again
//
// The region is told last, because pages bring every row that their asker lacks: rows are to come
// from logs, in their class and at their pace.

#pragma once

#include <functional>
#include <map>
#include <vector>

#include "base/time.h"
#include "wan/messages.h"

namespace meridian::wan {

class TrimmedDots {
 public:
  void Note(Instant now, NodeId source, const crdt::PartitionSeen& trimmed);
  // Those of `dots` that are not known to be trimmed.
  crdt::SeenVector Logged(crdt::PartitionKey key, crdt::SeenVector dots) const;
  // What to tell now. `is_shipped`: the region holds all else of the partition. Each second.
  std::vector<RegionTrimmed> TakeDue(Instant now,
                                     const std::function<bool(crdt::PartitionKey)>& is_shipped);
  // Whether the region was told lately, so that it may hold more than any ack has said.
  bool WasTold() const;

 private:
  struct Noted {
    NodeId source;
    crdt::SeenVector dots;
    crdt::SeenVector sample;  // one dot that `source` has trimmed
    bool is_told = false;
    Instant until{};  // it is told at the latest; or, once it was, forgotten
  };
  std::map<crdt::PartitionKey, Noted> noted_;
};

}  // namespace meridian::wan
