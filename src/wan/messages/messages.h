// What gateways of different regions say to each other.
//
// A body is one byte, the message's number, and its encoding (docs/wire.md). Numbers start at 64:
// so no body can be taken for one of the ring (local/messages/message.h). Any message may be lost,
// repeated or reordered; all are safe to handle twice.

#pragma once

#include <cstdint>
#include <variant>
#include <vector>

#include "base/codec.h"
#include "base/tagged.h"
#include "crdt/encoded_rows.h"
#include "crdt/partition_key.h"
#include "local/messages/collection_messages.h"
#include "local/messages/feed_messages.h"
#include "local/messages/fill_messages.h"
#include "local/messages/home_messages.h"
#include "local/messages/key_move_messages.h"
#include "local/messages/use_messages.h"
#include "wan/messages/region_audit_messages.h"

namespace meridian::wan {

// Rows with their dots. The receiver applies them in its ring at LOCAL_QUORUM, durable, then acks.
struct Batch {
  static constexpr std::uint8_t kNumber = 64;

  std::uint64_t boot_id = 0;  // of the sending gateway process: numbers start anew after a restart
  std::uint64_t number = 0;   // from 1
  crdt::EncodedRows rows;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(boot_id, number, rows);
  }
};

// Of one batch, the places (from 0) of rows that could not be stored by a quorum in time. The
// others were.
struct BatchPart {
  std::uint64_t number = 0;
  std::vector<std::uint32_t> left;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(number, left);
  }
};
// Batches that are stored, and those of which a part is. What is left the sender sends again,
// later.
struct BatchAck {
  static constexpr std::uint8_t kNumber = 65;

  std::uint64_t boot_id = 0;
  std::vector<std::uint64_t> numbers;
  std::vector<BatchPart> parts;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(boot_id, numbers, parts);
  }
};

// "What does your region hold of this origin?" From a gateway that knows nothing yet.
struct HeldDotsRequest {
  static constexpr std::uint8_t kNumber = 66;

  RegionId origin;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(origin);
  }
};

// "My region holds these dots of these origins by quorum; send me what you have besides." The
// complete answer for the origins named: what is not in here is not held.
struct HeldDots {
  static constexpr std::uint8_t kNumber = 67;

  std::vector<RegionId> origins;
  std::vector<crdt::PartitionSeen> partitions;
  std::vector<local::RefillsFrom> refills = {};  // These partitions need nothing from logs for now.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(origins, partitions);
    codec::Trailing(archive, refills);
  }
};

// Every second: how far behind the sender believes the receiver to be in mutations of the sender's
// own origin that the sender ships, which share of the partitions that is, and a digest of what the
// sender's region has seen of the partitions that both hold.
struct Heartbeat {
  static constexpr std::uint8_t kNumber = 68;

  std::uint64_t oldest_ms = 0;  // stamp of the oldest mutation not known to be held; 0: none
  std::uint64_t mutations = 0;
  std::uint64_t bytes = 0;  // known part, not compressed
  Fixed64 digest;
  std::uint64_t epoch = 0;   // that the sender's region is at
  std::uint32_t share = 0;   // from 0
  std::uint32_t shares = 1;  // 0: the sender does not know yet what the receiver holds
  // What the sender's region had acknowledged by then, by its clock, the receiver holds; 0:
  // unknown.
  std::uint64_t complete_until_ms = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(oldest_ms, mutations, bytes, digest, epoch, share, shares, complete_until_ms);
  }
};

// A row for an each_quorum get: "read it by quorum in your region", and what that brought. `node`
// and `id` are the asking node and its name for the get; they come back, so that a gateway passes
// both on and keeps nothing.
struct RowRequest {
  static constexpr std::uint8_t kNumber = 69;

  NodeId node;
  std::uint64_t id = 0;
  crdt::RowKey key;
  std::uint32_t timeout_ms = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(node, id, key, timeout_ms);
  }
};
struct RowAnswer {
  static constexpr std::uint8_t kNumber = 70;

  NodeId node;
  std::uint64_t id = 0;
  crdt::Row row;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(node, id, row);
  }
};

// "Your region is at a newer epoch; tell me its layout." And that: topology/view.h knows its
// encoding.
struct LayoutRequest {
  static constexpr std::uint8_t kNumber = 71;

  std::uint64_t epoch = 0;  // what the asker has

  template <class Archive>
  void serialize(Archive& archive) {
    archive(epoch);
  }
};
struct LayoutAnswer {
  static constexpr std::uint8_t kNumber = 72;

  Bytes layout;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(layout);
  }
};

// A batch that others would wait behind for too long travels in pieces: `bytes` are those of the
// packed Batch from `offset` on, of `size` in all. They go to one gateway in their order; one that
// finds a gap asks for what it lacks, from an offset on.
struct BatchPiece {
  static constexpr std::uint8_t kNumber = 73;

  std::uint64_t boot_id = 0;
  std::uint64_t number = 0;  // of the batch
  std::uint64_t size = 0;
  std::uint64_t offset = 0;
  Bytes bytes;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(boot_id, number, size, offset, bytes);
  }
};
struct PiecesWanted {
  static constexpr std::uint8_t kNumber = 74;

  std::uint64_t boot_id = 0;
  std::uint64_t number = 0;
  std::uint64_t from = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(boot_id, number, from);
  }
};

// "I take rows of so many bytes from you beyond those that I have acknowledged." Every second, from
// each gateway to all that send to it: together they never bring more than it can write at a time.
struct Credit {
  static constexpr std::uint8_t kNumber = 75;

  std::uint64_t bytes = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(bytes);
  }
};

// "What does your region hold?" From a region that joins or leaves: of all origins, as one answer
// with the epoch that the region is at.
struct HoldingsRequest {
  static constexpr std::uint8_t kNumber = 83;

  bool is_joining = false;  // rows for it are a first filling

  template <class Archive>
  void serialize(Archive& archive) {
    archive(is_joining);
  }
};
struct HoldingsAnswer {
  static constexpr std::uint8_t kNumber = 84;

  std::uint64_t epoch = 0;
  bool is_joining = false;  // it is being filled itself
  std::vector<crdt::PartitionSeen> partitions;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(epoch, is_joining, partitions);
  }
};

// "What has your region acknowledged until now?" From a region that is loading, in protocol 4. It
// is repeated until the answer comes, which waits for the reports of the region's nodes.
struct AcknowledgedRequest {
  static constexpr std::uint8_t kNumber = 99;

  std::uint64_t id = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id);
  }
};
struct AcknowledgedAnswer {
  static constexpr std::uint8_t kNumber = 100;

  std::uint64_t id = 0;
  std::uint64_t epoch = 0;
  std::vector<crdt::PartitionSeen> partitions;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, epoch, partitions);
  }
};

// Of a region that was removed and has returned, each second while an operator has it bring in what
// only it has: "take my rows, and tell me what you hold".
struct RescueNotice {
  static constexpr std::uint8_t kNumber = 85;

  template <class Archive>
  void serialize(Archive&) {}
};

// "That region fills mine from its logs; you others wait with yours." Each second, from a region
// that joins to all others.
struct FillNotice {
  static constexpr std::uint8_t kNumber = 86;

  RegionId source;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(source);
  }
};

// "Do all primaries of your region hold all of this?" (local/messages/collection_messages.h). The
// answer names those partitions of which it is so; it comes back to the node that asks.
struct RegionCutQuestion {
  static constexpr std::uint8_t kNumber = 87;

  NodeId node;
  std::vector<crdt::PartitionSeen> partitions;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(node, partitions);
  }
};
struct RegionCutAnswer {
  static constexpr std::uint8_t kNumber = 88;

  NodeId node;
  std::vector<local::PartitionDigest> held;
  std::uint64_t clock_ms = 0;  // the earliest of their possible holders, since 1970

  template <class Archive>
  void serialize(Archive& archive) {
    archive(node, held, clock_ms);
  }
};

// On its way from a node of one region to a node of another.
struct RegionLineCall {
  static constexpr std::uint8_t kNumber = 93;

  local::LineCall call;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(call);
  }
};

// These four carry the messages of local/messages/home_messages.h between regions.
struct RegionHomeRequest : local::HomeRequest {
  static constexpr std::uint8_t kNumber = 101;
};
struct RegionHomeAnswer : local::HomeAnswer {
  static constexpr std::uint8_t kNumber = 102;
};
struct RegionPublication : local::Publication {
  static constexpr std::uint8_t kNumber = 103;
};
struct RegionHomeLog : local::HomeLogMessage {
  static constexpr std::uint8_t kNumber = 104;
};

// From format 6 on.
struct RegionKeysUsed : local::KeysUsed {
  static constexpr std::uint8_t kNumber = 105;
};
struct RegionSubscriberCounts : local::SubscriberCounts {
  static constexpr std::uint8_t kNumber = 106;
};
struct RegionResendRequest : local::ResendRequest {
  static constexpr std::uint8_t kNumber = 107;
};

// These two are from format 6 on too.
struct RegionKeyMoveCall : local::KeyMoveCall {
  static constexpr std::uint8_t kNumber = 110;
};
struct RegionKeyMoveReport : local::KeyMoveReport {
  static constexpr std::uint8_t kNumber = 111;
};

// Some of the dots that the receiver's region lacks, and that the node `source` has trimmed.
struct RegionTrimmed {
  static constexpr std::uint8_t kNumber = 89;

  std::vector<crdt::PartitionSeen> partitions;
  NodeId source;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(partitions, source);
  }
};

// The ring's own fill (local/messages/fill_messages.h) between nodes of two regions. Both ends are
// named, so that gateways keep nothing.
struct RegionFillRequest {
  static constexpr std::uint8_t kNumber = 90;

  NodeId from;
  NodeId to;
  local::FillRequest request;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(from, to, request);
  }
};
struct RegionFillRows {
  static constexpr std::uint8_t kNumber = 91;

  NodeId from;
  NodeId to;
  local::OpaqueFillRows answer;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(from, to, answer);
  }
};

// From a region that is away to the one that decides: "all my nodes hold what the others do".
struct RegionCaughtUp {
  static constexpr std::uint8_t kNumber = 92;

  Epoch epoch;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(epoch);
  }
};

// The following messages are sent only from format 3 on.

// Each second, and always on the direct link: how the sender's own links are
// (wan/shipping/relay.h).
struct LinkState {
  static constexpr std::uint8_t kNumber = 76;

  bool hears_receiver = true;
  std::vector<ProcessId> reaches;  // gateways with which its direct link works both ways

  template <class Archive>
  void serialize(Archive& archive) {
    archive(hears_receiver, reaches);
  }
};

// Another message, on its way through a gateway of a third region.
struct Relayed {
  static constexpr std::uint8_t kNumber = 94;

  ProcessId from;
  ProcessId to;
  Bytes body;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(from, to, body);
  }
};

// Each second: how the sender's region is (wan/shipping/peer_reports.h).
struct RegionReport {
  static constexpr std::uint8_t kNumber = 95;

  bool invites_clients = false;
  bool misses_a_node = false;  // It has all its quorums, and a node that is down or being filled.
  std::uint64_t lag_ms = 0;    // behind the regions that it hears
  std::vector<PlacementId> complete;
  std::vector<PlacementId> joining;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(invites_clients, misses_a_node, lag_ms, complete, joining);
  }
};

// For a global_quorum get. A region that is joining or away does not answer it.
struct CompleteRowRequest : RowRequest {
  static constexpr std::uint8_t kNumber = 96;
};

// To the region that decides: "the other holders have all that I had of this placement".
struct RegionHandedOver {
  static constexpr std::uint8_t kNumber = 97;

  Epoch epoch;
  PlacementId placement;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(epoch, placement);
  }
};

// A part of a message that is too large for one frame (wan/shipping/large_messages.h), or from
// format 5 on of a page for which the link has no room.
struct Fragment {
  static constexpr std::uint8_t kNumber = 98;

  std::uint64_t id = 0;
  std::uint64_t offset = 0;
  std::uint64_t size = 0;  // of the whole message
  Bytes bytes;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, offset, size, bytes);
  }
};

using WanMessage =
    TaggedUnion<Batch, BatchAck, HeldDotsRequest, HeldDots, Heartbeat, RowRequest, RowAnswer,
                LayoutRequest, LayoutAnswer, BatchPiece, PiecesWanted, Credit, RootsRequest,
                RootsAnswer, SumsRequest, SumsAnswer, CopiesRequest, CopiesAnswer, HoldingsRequest,
                HoldingsAnswer, RescueNotice, FillNotice, RegionCutQuestion, RegionCutAnswer,
                RegionTrimmed, RegionFillRequest, RegionFillRows, RegionCaughtUp, RegionLineCall,
                LinkState, Relayed, RegionReport, CompleteRowRequest, RegionHandedOver, Fragment,
                AcknowledgedRequest, AcknowledgedAnswer, RegionHomeRequest, RegionHomeAnswer,
                RegionKeyMoveCall, RegionKeyMoveReport, RegionPublication, RegionHomeLog,
                RegionKeysUsed, RegionSubscriberCounts, RegionResendRequest>;

template <ListedIn<WanMessage> Message>
Bytes Pack(const Message& message) {
  return TaggedCodec<Message>::Pack(message);
}
Bytes Pack(const WanMessage& message);
Result<WanMessage> UnpackWanMessage(ByteView body);

}  // namespace meridian::wan
