// Numbers for what a node orders of its coordinator and forwards to peers. Unique also over
// restarts.

#pragma once

#include "local/coordinator/operations.h"
#include "local/messages/message.h"

namespace meridian::node {

class Tickets {
 public:
  // Once the replica has started as this actor.
  void Start(Actor actor) { last_ = local::FirstIdOf(actor); }
  std::uint64_t Next() { return ++last_; }

 private:
  std::uint64_t last_ = 0;
};

}  // namespace meridian::node
