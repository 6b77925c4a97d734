// What a partition's sequencer and its voters say to each other (local/ordered/sequencer.h).
//
//     sequencer                                   voter
//     prepare: ballot                    ->       once, to take the partition over
//                                        <-       promise: its vote
//     confirm: ballot, digest            ->       before each batch
//                                        <-       confirmed: its seen vector, if the digest differs
//     pull: dots                         ->
//                                        <-       rows
//     accept: ballot, number, rows       ->       for each batch that writes
//                                        <-       accepted
//
// Promises and votes are durable before they are sent. A barrier writes nothing. Both messages are
// used from format 3 on.

#pragma once

#include <cstdint>
#include <optional>
#include <tuple>
#include <vector>

#include "crdt/partition_key.h"
#include "crdt/seen_vector.h"
#include "local/messages/order_messages.h"

namespace meridian::local {

// What a voter must not forget of a partition.
struct PartitionVote {
  OrderBallot promised;      // Nothing below this is voted for.
  OrderBallot accepted;      // The ballot of the last batch that was voted for.
  std::uint64_t number = 0;  // That batch's place among those of its ballot, from 0 on.
  std::vector<crdt::RowUpdate> rows{};

  bool IsAfter(const PartitionVote& other) const {
    return std::tie(accepted, number) > std::tie(other.accepted, other.number);
  }
  bool IsCast() const { return accepted != OrderBallot{}; }

  template <class Archive>
  void serialize(Archive& archive) {
    archive(promised, accepted, number, rows);
  }
};

struct VoteCall {
  static constexpr std::uint8_t kNumber = 125;
  static constexpr Needs kNeeds{.room = true, .incarnation = true, .same_view = true};

  enum class Kind : std::uint8_t {
    kPrepare,
    kPromise,
    kAccept,  // `vote` has the batch.
    kAccepted,
    kRefuse,  // `vote` has the higher promise.
    kTell,    // A node that learns votes asks for this one.
    kTold,
  };

  Kind kind = Kind::kPrepare;
  crdt::PartitionKey partition;
  OrderBallot ballot;
  std::uint64_t round = 0;  // The answer repeats it, and the ballot.
  PartitionVote vote{};
  // Of a promise whose voter has cast no vote for the partition yet: its votes of format 2.
  std::vector<SlotVote> slot_votes{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(kind, partition, ballot, round, vote, slot_votes);
    codec::Require(kind <= Kind::kTold, "unknown call");
  }
};

struct BarrierCall {
  static constexpr std::uint8_t kNumber = 126;
  static constexpr Needs kNeeds{.incarnation = true, .same_view = true};

  enum class Kind : std::uint8_t { kConfirm, kConfirmed, kPull, kRows };

  Kind kind = Kind::kConfirm;
  crdt::PartitionKey partition;
  OrderBallot ballot;
  std::uint64_t round = 0;  // The answer repeats it, and the ballot.
  Fixed64 digest{};         // Of the sequencer's seen vector.
  OrderBallot promised{};   // Of kConfirmed. One above `ballot` is a refusal.
  // Of kConfirmed: the voter's seen vector, or none if it has that digest. Of kPull: what is
  // wanted.
  crdt::SeenVector dots{};
  std::vector<crdt::RowUpdate> rows{};
  bool more = false;  // The voter has more of what is wanted.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(kind, partition, ballot, round, digest, promised, dots, rows, more);
    codec::Require(kind <= Kind::kRows, "unknown call");
  }
};

}  // namespace meridian::local
