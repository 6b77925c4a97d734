// Whether clients should come to this region: /ready/region.
//
//     removed, joining, leaving, drained    no
//     a partition without a quorum          no
//     returned, and behind the others       no, until it holds what they held when it asked them
//     else                                  yes
//
// A gateway of the region compares with the others after each of its starts, and tells the nodes. A
// node that has once been told that the region holds everything believes it until the node itself
// starts anew: so a gateway that is replaced sends no client away.

#pragma once

#include "api/answer.h"
#include "local/messages/view_messages.h"
#include "topology/ring.h"

namespace meridian::node {

class RegionReadiness {
 public:
  void OnReturn(const local::RegionReturn& told);
  // `here`: whether requests at local_quorum would succeed.
  api::ClientAnswer Answer(const topology::Ring& ring, api::ClientAnswer here) const;

 private:
  bool was_told_ = false;
  bool holds_all_ = false;
  std::uint64_t missing_ = 0;
};

}  // namespace meridian::node
