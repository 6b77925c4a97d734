// How a node that may not coordinate a client's request passes it on to one that may.
//
//     Forward        ─>     Forwarded, with the answer for the client; or ForwardRefused
//     ForwardGroup   ─>     ForwardedGroup, usually once; or one ForwardRefused with the group's id

#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/bytes.h"
#include "base/codec.h"
#include "local/messages/message.h"
#include "local/messages/request_deadline.h"
#include "local/messages/sequencer_messages.h"

namespace meridian::local {

// From format 5 on: a copy that holds these dots may answer a nearest read
// (node/requests/own_writes.h). Without them, nothing is known.
struct NeededDots {
  std::optional<crdt::SeenVector> dots{};

  bool empty() const { return !dots; }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(dots);
  }
};

// What a sequencer is told beside a command, from format 4 on.
struct ForSequencer {
  std::optional<ReplicaReport> report{};
  std::optional<Attempt> attempt{};
  std::vector<ReceiptAck> acks{};
  NeededDots needs{};  // This is of a nearest read.

  bool empty() const { return !report && !attempt && acks.empty() && needs.empty(); }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(report, attempt, acks);
    codec::Trailing(archive, needs);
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
  NeededDots needs{};  // This is for the nearest reads that follow a step.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, answer);
    codec::Trailing(archive, needs);
  }
};

// From format 5 on: the steps of one connection for one sequencer. It means the same as a Forward
// for each of them.
struct ForwardGroup {
  static constexpr std::uint8_t kNumber = 139;
  static constexpr Needs kNeeds = Forward::kNeeds;

  struct Step {
    std::uint64_t id = 0;
    Bytes request;
    std::uint32_t later_ms = 0;  // Its deadline is so much later than the group's.
    std::optional<ReplicaReport> report{};
    std::optional<Attempt> attempt{};
    NeededDots needs{};

    template <class Archive>
    void serialize(Archive& archive) {
      archive(id, request, later_ms, report, attempt, needs);
    }
  };

  std::uint64_t id = 0;
  std::uint64_t incarnation = 0;
  RequestDeadline deadline;
  std::vector<ReceiptAck> acks{};
  std::vector<Step> steps{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, incarnation, deadline, acks, steps);
  }
};

// It means the same as a Forwarded for each of these steps.
struct ForwardedGroup {
  static constexpr std::uint8_t kNumber = 140;
  static constexpr Needs kNeeds{};

  struct Step {
    Forwarded forwarded;

    template <class Archive>
    void serialize(Archive& archive) {
      archive(forwarded.id, forwarded.answer, forwarded.needs);
    }
  };

  std::uint64_t id = 0;
  std::vector<Step> steps{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, steps);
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
