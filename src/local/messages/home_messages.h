// What nodes of different regions say to each other by way of their gateways, which keep none of
// it.
//
//     HomeRequest  ─> a gateway ─> one of the home's ─> a node there
//     HomeAnswer   ─> the same way back
//     Publication  ─> a gateway ─> one of each other region ─> all its nodes with a Redis port
//     HomeLogMessage ─> a gateway ─> one of another region of the home ─> its replicas there

#pragma once

#include <cstdint>
#include <optional>

#include "base/bytes.h"
#include "base/codec.h"
#include "crdt/dot.h"
#include "local/messages/message.h"
#include "local/messages/notice_messages.h"

namespace meridian::local {

struct HomeRequest {
  static constexpr std::uint8_t kNumber = 134;
  static constexpr Needs kNeeds{.incarnation = true};

  ProcessId asker;
  std::uint64_t id = 0;
  PlacementId placement;
  std::uint32_t tries = 0;  // The home's gateway chooses another node for each.
  Bytes step;               // This is an encoded api::Transact with a ticket.
  RegionId region{};        // The asker takes this one for the home.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(asker, id, placement, tries, step, region);
  }
};

// That replica of a standby in the asker's region keeps an answer until its entry is committed.
struct AnswerHold {
  NodeId node{};
  PlacementId placement{};
  Bytes position{};  // This is an encoded homelog::Position.

  bool empty() const { return node == NodeId{}; }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(node, placement, position);
  }
};

struct HomeAnswer {
  static constexpr std::uint8_t kNumber = 135;
  static constexpr Needs kNeeds{};

  ProcessId asker;
  std::uint64_t id = 0;
  Bytes answer;
  AnswerHold hold{};  // This needs Capability::kEarlyAnswers.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(asker, id, answer);
    codec::Trailing(archive, hold);
  }
};

// A node numbers its publications for each placement, so that receivers notice a gap. Without a
// body, this repeats the last number.
struct Publication {
  static constexpr std::uint8_t kNumber = 136;
  static constexpr Needs kNeeds{};

  ProcessId origin;
  std::uint64_t start = 0;  // This differs at each start of the origin.
  PlacementId placement;
  std::uint64_t number = 0;
  std::uint64_t quiet_ms = 0;  // So long ago the last earlier body was published.
  std::optional<Bytes> body;
  Dependencies dependencies{};  // These need Capability::kSystemWidePubSub.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(origin, start, placement, number, quiet_ms, body);
    codec::Trailing(archive, dependencies);
  }
};

// Without a body, it comes from a replica of the same region that cannot be the sequencer for now,
// and asks the receiver to take its part.
struct HomeLogMessage {
  static constexpr std::uint8_t kNumber = 137;
  static constexpr Needs kNeeds{.incarnation = true};

  ProcessId from;
  RegionId region;
  NodeId node;  // With 0 it is for all replicas in that region.
  PlacementId placement;
  Bytes body;  // This is an encoded homelog::Message.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(from, region, node, placement, body);
  }
};

// A replica of a home asks the others whether they have lost their disks too, within its region.
struct SuspicionCall {
  static constexpr std::uint8_t kNumber = 138;
  static constexpr Needs kNeeds{.incarnation = true};

  std::uint64_t nonce = 0;  // This is the asker's.
  bool is_answer = false;
  bool is_sound = false;
  PlacementId home{};
  bool abstains = false;  // The answering node has yet to judge that home.
  // With `is_sound`, it is sound only for a node that holds this doubt about that home. Without, it
  // has written the doubt after it heard the asker's nonce.
  std::optional<crdt::Dot> doubt{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(nonce, is_answer, is_sound, home, abstains, doubt);
  }
};

}  // namespace meridian::local
