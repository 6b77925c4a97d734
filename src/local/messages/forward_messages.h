// How a node that may not coordinate a client's request passes it on to one that may.
//
//     Forward     ─>     Forwarded, with the answer for the client; or ForwardRefused

#pragma once

#include <cstdint>

#include "base/bytes.h"
#include "base/codec.h"
#include "local/messages/message.h"
#include "local/messages/request_deadline.h"
#include "local/messages/sequencer_messages.h"

namespace meridian::local {

// What a sequencer is told beside a command, from format 4 on.
struct ForSequencer {
  std::optional<ReplicaReport> report{};
  std::optional<Attempt> attempt{};
  std::vector<ReceiptAck> acks{};

  bool empty() const { return !report && !attempt && acks.empty(); }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(report, attempt, acks);
  }
};

// A client's request that is passed on to a primary. Only the incarnation that it names carries it
// out: a receiver recognises repeated requests from memory, so after a restart it would do a copy
// of the request a second time.
struct Forward {
  static constexpr std::uint8_t kNumber = 4;
  static constexpr Needs kNeeds{.incarnation = true, .same_view = true};

  std::uint64_t id = 0;
  Bytes request;
  std::uint64_t incarnation = 0;  // of the receiver, its actor; 0: the sender does not know it
  RequestDeadline deadline;  // a little less than the sender's own: its answer is to come in time
  ForSequencer for_sequencer{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, request, incarnation, deadline);
    codec::Trailing(archive, for_sequencer);
  }
};

struct Forwarded {
  static constexpr std::uint8_t kNumber = 5;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;
  Bytes answer;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, answer);
  }
};

// "That Forward names another incarnation than mine, and I have not done it." If both incarnations
// are the same, it was addressed correctly, but one of us has an older view of the ring.
struct ForwardRefused {
  static constexpr std::uint8_t kNumber = 16;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;
  std::uint64_t addressed = 0;
  std::uint64_t incarnation = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, addressed, incarnation);
  }
};

}  // namespace meridian::local
