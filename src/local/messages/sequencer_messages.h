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
//     offer: the same, and a check       ->       in place of confirm and accept
//                                        <-       checked and then accepted, or else declined
//     decided: rows                      ->       to all; nobody answers
//
// Promises and votes are durable before they are sent. A barrier writes nothing. What format 4 has
// added comes last in its message, and takes no bytes when it says nothing.

#pragma once

#include <cstdint>
#include <optional>
#include <tuple>
#include <vector>

#include "crdt/context.h"
#include "crdt/encoded_rows.h"
#include "crdt/partition_key.h"
#include "crdt/seen_vector.h"
#include "local/messages/order_messages.h"

namespace meridian::local {

// Names a write that a node has forwarded, in all of its tries.
struct CommandId {
  NodeId origin;
  std::uint64_t id = 0;

  friend auto operator<=>(const CommandId&, const CommandId&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(origin, id);
  }
};

// Says that a command has run, so that another try of it does not (local/ordered/receipts.h).
struct Receipt {
  CommandId command;
  std::uint32_t keep_ms = 0;
  Bytes answer{};  // It is empty if it was too large to keep.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(command, keep_ms, answer);
  }
};

// What each vote hands on to the next, also across ballots.
struct VoteChain {
  // The last dot that the batch has minted. Only a batch that is answered before its rows are
  // written has this name.
  std::optional<crdt::Dot> name{};
  crdt::Context decided{};  // It covers the names of all earlier votes that have won.
  std::vector<Receipt> receipts{};

  bool empty() const { return !name && decided.empty() && receipts.empty(); }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(name, decided, receipts);
  }
};

// What a voter must not forget of a partition.
struct PartitionVote {
  OrderBallot promised;      // Nothing below this is voted for.
  OrderBallot accepted;      // The ballot of the last batch that was voted for.
  std::uint64_t number = 0;  // That batch's place among those of its ballot, from 0 on.
  crdt::EncodedRows rows{};
  VoteChain chain{};  // Whatever holds the vote encodes this as its own last field.

  bool IsAfter(const PartitionVote& other) const {
    return std::tie(accepted, number) > std::tie(other.accepted, other.number);
  }
  bool IsCast() const { return accepted != OrderBallot{}; }

  template <class Archive>
  void serialize(Archive& archive) {
    archive(promised, accepted, number, rows);
  }
};

// The barrier of a batch that has run without one.
struct OfferCheck {
  std::vector<std::uint16_t> slots{};  // The batch has read and written only these.
  crdt::SeenVector seen{};             // The sequencer held these dots when the batch ran.
  std::vector<Actor> voters{};         // Only these starts of its peers may vote for it.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(slots, seen, voters);
  }
};

struct VoteCall {
  static constexpr std::uint8_t kNumber = 125;
  static constexpr Needs kNeeds{
      .room = true, .incarnation = true, .same_view = true, .checked_disk = true};

  enum class Kind : std::uint8_t {
    kPrepare,
    kPromise,
    kAccept,  // `vote` has the batch.
    kAccepted,
    kRefuse,  // `vote` has the higher promise.
    kTell,    // A node that learns votes asks for this one.
    kTold,
    kOffer,     // It is a kAccept for a voter that passes `check`.
    kChecked,   // The voter has passed it, and is syncing its vote.
    kDeclined,  // The voter has not voted for the offer, and never will.
  };

  Kind kind = Kind::kPrepare;
  crdt::PartitionKey partition;
  OrderBallot ballot;
  std::uint64_t round = 0;  // The answer repeats it, and the ballot.
  PartitionVote vote{};
  // Of a promise whose voter has cast no vote for the partition yet: its votes of format 2.
  std::vector<SlotVote> slot_votes{};
  OfferCheck check{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(kind, partition, ballot, round, vote, slot_votes);
    if (kind == Kind::kOffer) archive(check);
    codec::Trailing(archive, vote.chain);
    codec::Require(kind <= Kind::kDeclined, "unknown call");
  }
};

struct BarrierScope {
  // Of kConfirm: only writes to these hash slots matter. Without any, all do.
  std::vector<std::uint16_t> slots{};
  // Of kConfirmed: the voter has an open vote of an earlier ballot, so its dots do not tell all.
  bool has_earlier_vote = false;

  bool empty() const { return slots.empty() && !has_earlier_vote; }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(slots, has_earlier_vote);
  }
};

struct BarrierCall {
  static constexpr std::uint8_t kNumber = 126;
  static constexpr Needs kNeeds{.incarnation = true, .same_view = true, .checked_disk = true};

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
  BarrierScope scope{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(kind, partition, ballot, round, digest, promised, dots, rows, more);
    codec::Trailing(archive, scope);
    codec::Require(kind <= Kind::kRows, "unknown call");
  }
};

// The rows of a vote that has won. Catch-up, or the next vote, makes up for a lost one.
struct Decided {
  static constexpr std::uint8_t kNumber = 132;
  static constexpr Needs kNeeds{.room = true};

  crdt::PartitionKey partition;
  Actor minter;  // It has minted the dots of the batch.
  crdt::EncodedRows rows{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(partition, minter, rows);
  }
};

// A replica's answer to a barrier, given ahead with a command that it forwards.
struct ReplicaReport {
  OrderBallot promised;
  crdt::SeenVector dots{};  // These include its unordered writes to the command's slot.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(promised, dots);
  }
};

// One try of a forwarded write.
struct Attempt {
  CommandId command;
  std::uint32_t timeout_ms = 0;  // No try of the command begins later than this after any other.
  bool is_retry = false;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(command, timeout_ms, is_retry);
  }
};

// The command was answered at its only try, so its receipt can go.
struct ReceiptAck {
  crdt::PartitionKey partition;
  CommandId command;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(partition, command);
  }
};

}  // namespace meridian::local
