// What is said so that logs can be trimmed: what everybody holds, and what was trimmed already.
//
//     first primary of a partition          its other primaries; gateways, for other regions
//     CutQuestion (what it had seen)   ─>
//                                      <─   CutAnswer, from who holds all of that durably
//     CutQuestion (it is the cut)      ─>   all primaries may trim what it replaces
//
//     who lacks rows                        who has them, and a log that was trimmed
//     CatchUpRequest, LogRead, ...     ─>
//                                      <─   Trimmed: these dots were overwritten. And the rows

#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/codec.h"
#include "crdt/partition_key.h"
#include "local/messages/message.h"

namespace meridian::local {

// Names a seen vector of a partition that its receiver knows.
struct PartitionDigest {
  crdt::PartitionKey key;
  Fixed64 seen;

  friend bool operator==(const PartitionDigest&, const PartitionDigest&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(key, seen);
  }
};

// "Do you hold all of this?", or, when that was answered by all, "everybody holds all of this".
struct CutQuestion {
  static constexpr std::uint8_t kNumber = 60;
  static constexpr Needs kNeeds{.incarnation = true, .same_view = true};

  bool is_cut = false;
  std::vector<crdt::PartitionSeen> partitions;
  std::uint64_t passed_ms = 0;  // of a cut: every replica's clock has passed that

  template <class Archive>
  void serialize(Archive& archive) {
    archive(is_cut, partitions, passed_ms);
  }
};
// The partitions of which it is so. A gateway passes on what another region answers.
struct CutAnswer {
  static constexpr std::uint8_t kNumber = 61;
  static constexpr Needs kNeeds{};

  RegionId region;
  bool is_cut = false;
  std::vector<PartitionDigest> held;
  std::uint64_t clock_ms = 0;  // of who answers, since 1970; of a region its earliest

  template <class Archive>
  void serialize(Archive& archive) {
    archive(region, is_cut, held, clock_ms);
  }
};

// Dots that were asked for, were replaced, and are in no log any more. Who lacks one is below the
// floor of `source`, and has itself filled by that node (local/transfer/partition_refill.h).
// From format 5 on, it may also name some dots of a backlog that is cheaper to send in pages.
struct Trimmed {
  static constexpr std::uint8_t kNumber = 62;
  static constexpr Needs kNeeds{.room = true, .incarnation = true};

  std::uint64_t id = 0;  // of the question
  std::vector<crdt::PartitionSeen> partitions;
  ProcessId source;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, partitions, source);
  }
};

// One round of a line (local/collection/lines.h), between two nodes of any regions; gateways pass
// it on. The question is "do you hold all of this?". The answer names the partitions of which it is
// so, each with what was seen besides.
struct LineCall {
  static constexpr std::uint8_t kNumber = 113;
  static constexpr Needs kNeeds{.room = true, .incarnation = true};

  std::uint64_t round = 0;  // never used twice by one node
  ProcessId from;
  ProcessId to;
  Epoch epoch;
  bool is_answer = false;
  std::uint64_t clock_ms = 0;  // of who answers, since 1970
  std::vector<crdt::PartitionSeen> partitions;
  // An answer names the nodes of its region that must be asked although no list has them. Without
  // this, all must be. Only from format 3 on.
  std::optional<std::vector<NodeId>> strays{};

  // The first flag shares a byte with the second, so that format 2 keeps its bytes.
  template <class Archive>
  void serialize(Archive& archive) {
    constexpr std::uint8_t kAnswerWithStrays = 2;
    std::uint8_t kind = strays ? kAnswerWithStrays : static_cast<std::uint8_t>(is_answer);
    archive(round, from, to, epoch, kind, clock_ms, partitions);
    if constexpr (Archive::is_loading::value) {
      codec::Require(kind <= kAnswerWithStrays, "unknown call");
      is_answer = kind != 0;
      if (kind == kAnswerWithStrays) strays.emplace();
    }
    if (strays) archive(*strays);
  }
};

// "These nodes hold nothing of partitions whose lists lack them." It is answered by a node that
// knows of more (local/collection/possible_holders.h). Only from format 3 on.
struct ClearedNodes {
  static constexpr std::uint8_t kNumber = 127;
  static constexpr Needs kNeeds{.room = true};

  std::uint64_t lists_since = 0;  // It says nothing about other lists.
  std::vector<NodeId> nodes;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(lists_since, nodes);
  }
};

}  // namespace meridian::local
