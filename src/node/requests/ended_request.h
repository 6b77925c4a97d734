// How a request of several steps ended: what its client is told, and when.

#pragma once

#include <cstdint>

#include "api/answer.h"
#include "base/ids.h"
#include "crdt/dot.h"

namespace meridian::node {

struct EndedRequest {
  std::uint64_t id = 0;
  api::ClientAnswer answer;
  BatchId after;       // the answer waits until this is durable; 0: for nothing
  crdt::Dot dot = {};  // of its last write, if it made one
};

}  // namespace meridian::node
