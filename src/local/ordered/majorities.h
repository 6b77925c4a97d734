// Who has to agree to something: more than half of each of one or two groups of nodes.
//
//     stable        {1 2 3}                      2 of them
//     transitional  {1 2 4} and {1 2 3}          2 of each: 1 and 2 will do, 3 and 4 will not
//
// While a partition moves, a majority of one layout need not meet a majority of the other. So steps
// that follow each other share a group:
//
//     view             stable    staging           transitional      stable
//     who votes        former    former            former and new    new
//     who holds rows   former    former and new    former and new    new

#pragma once

#include <algorithm>
#include <cstddef>
#include <vector>

#include "base/ids.h"
#include "crdt/partition_key.h"
#include "topology/ring.h"

namespace meridian::local {

class Majorities {
 public:
  using Groups = std::vector<std::vector<NodeId>>;

  // Met by nobody.
  Majorities() = default;
  explicit Majorities(Groups groups);

  // Of a partition that this region does not hold: met by nobody.
  static Majorities OfVoters(const topology::Ring& ring, crdt::PartitionKey partition);
  static Majorities OfWriters(const topology::Ring& ring, crdt::PartitionKey partition);

  // `from` agrees. Repeats and strangers are ignored.
  void Record(NodeId from);
  bool IsMet() const;
  // Those who have not agreed, each once.
  const std::vector<NodeId>& waiting() const { return waiting_; }
  const Groups& groups() const { return groups_; }
  // Whether nobody else has to be asked, so that a message need not be made.
  bool WaitsOnlyFor(NodeId node) const { return waiting_.size() == 1 && waiting_[0] == node; }
  // Whether so many would be enough if all of these agreed.
  template <class MayAgree>
  bool CanBeMet(const MayAgree& may_agree) const {
    return !groups_.empty() && std::ranges::all_of(groups_, [&](const std::vector<NodeId>& group) {
      const auto silent = static_cast<std::size_t>(std::ranges::count_if(group, [&](NodeId node) {
        return !may_agree(node) && std::ranges::binary_search(waiting_, node);
      }));
      return group.size() - silent > group.size() / 2;
    });
  }

 private:
  Groups groups_;
  std::vector<NodeId> waiting_;
};

}  // namespace meridian::local
