// The small messages of the ordered path that one turn has for one peer, as one message.
//
//     Forward, Forward, VoteCall, Decided   ->   Bundle{4 bodies}
//
// So the slots of an MGET, the commands of a pipeline and the partitions of a turn arrive in one
// turn, and share its sync and its answer. It is used from format 4 on.

#pragma once

#include <cstdint>
#include <vector>

#include "base/ports.h"
#include "local/messages/message.h"

namespace meridian::local {

struct Bundle {
  static constexpr std::uint8_t kNumber = 133;
  static constexpr Needs kNeeds{};

  std::vector<Bytes> bodies;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(bodies);
    for (const Bytes& body : bodies) codec::Require(!IsOne(body), "a bundle within a bundle");
  }
  static bool IsOne(ByteView body) { return body.starts_with(static_cast<char>(kNumber)); }
};

// Messages that leave for one peer at one time keep their order.
void BundleByPeer(std::vector<Outgoing>& messages);

}  // namespace meridian::local
