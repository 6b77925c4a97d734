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

// The start of a bundle's receiver that its sender has last heard of (node/message_intake.h).
struct Addressee {
  std::uint32_t incarnation = 0;

  bool empty() const { return incarnation == 0; }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(incarnation);
  }
};

struct Bundle {
  static constexpr std::uint8_t kNumber = 133;
  static constexpr Needs kNeeds{};

  std::vector<Bytes> bodies{};
  Addressee addressee{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(bodies);
    codec::Trailing(archive, addressee);
    for (const Bytes& body : bodies) codec::Require(!IsOne(body), "a bundle within a bundle");
  }
  static bool IsOne(ByteView body) { return body.starts_with(static_cast<char>(kNumber)); }
};

// Messages that leave for one peer at one time keep their order.
void BundleByPeer(std::vector<Outgoing>& messages);
// Makes the body a bundle, unless it is one, and names its addressee. Requires that it has none.
void AddressTo(Addressee addressee, Bytes& body);

}  // namespace meridian::local
