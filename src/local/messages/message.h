// What the processes of one region say to each other: nodes among themselves, and with gateways.
//
//     struct SeenProbe {
//       static constexpr std::uint8_t kNumber = 6;                        its first byte, for ever
//       static constexpr Needs kNeeds{.room = true, .same_view = true};   when a node takes it
//       ...
//     };
//     turn.Send(peer, Pack(SeenProbe{...}));
//
// Each topic has a file in this room, and whoever sends or gets messages includes the files of its
// topics. Only who takes all messages needs ring_message.h, with RingMessage and its decoder.
//
// Every request carries an id of its sender's choice that the answer repeats. Ids are never used
// again, also not after a restart, or an answer to the process that was would be taken for one to
// the process that is. Any message may be lost or repeated, so every one is safe to handle twice.

#pragma once

#include <cstdint>

#include "base/ids.h"
#include "base/tagged.h"

namespace meridian::local {

// What a node must have to take a message. Without it the message is dropped, and its sender comes
// again or asks another. Each message says it, so that nobody forgets to think of it.
struct Needs {
  // Room on its disk: for what ends in writes, or in asking for what is lacking here.
  bool room = false;
  // An incarnation: for what is answered with its name, or with what it has seen for good.
  bool incarnation = false;
  // The sender's view of the ring: for what says something about a quorum.
  bool same_view = false;
  // What the sending node remembers of this disk: for what makes the two a quorum of votes or
  // reads. That node may know that the disk is an old copy (transfer/disk_check.h).
  bool checked_disk = false;
};

// The ids of a node's messages are above this. Unique to the actor's incarnation, so none may leave
// before that is durable. A counter may carry into the upper half: incarnations count seconds, so
// it would take 2^32 ids a second to reach those of a later start.
constexpr std::uint64_t FirstIdOf(Actor actor) {
  return std::uint64_t{actor.incarnation()} << 32;
}

// All messages inside a region, by topic. This declares them; their files say what they are.
using RingMessage = TaggedUnion<
    // replica_messages.h
    struct Replicate, struct ReplicateAck, struct ReadRow, struct RowRead, struct RowDigest,
    struct ReadRefused, struct ReadRange, struct RangeRead,
    // hint_messages.h
    struct KeepHint, struct HintRefused, struct HintRead,
    // forward_messages.h
    struct Forward, struct Forwarded, struct ForwardRefused, struct ForwardGroup,
    struct ForwardedGroup,
    // each_quorum_messages.h
    struct HeldRequest, struct HeldEverywhere, struct ReadElsewhere, struct RowElsewhere,
    struct MajorityRequest, struct ReadCompleteElsewhere,
    // catch_up_messages.h
    struct SeenProbe, struct CatchUpRequest, struct AbridgedCatchUpRequest, struct CatchUpRows,
    // feed_messages.h
    struct FeedOrder, struct FeedRows, struct SeenReport, struct LogRead, struct LogRows,
    struct LastWords, struct RegionMarks,
    // liveness_messages.h
    struct LiveGossip, struct Ping, struct PingAck, struct PingFor, struct PingForDone,
    // audit_messages.h
    struct AuditRoots, struct AuditBranches, struct AuditLeaves, struct AuditDiffering,
    struct AuditList, struct AuditRows, struct AuditMend, struct AuditRestore,
    // copy_messages.h
    struct CopyRead, struct CopyTold, struct CopyMend, struct CopyMended,
    // disk_messages.h
    struct DiskRequest, struct DiskKnown, struct IncarnationMark,
    // fill_messages.h
    struct FillRequest, struct FillRows, struct FillElsewhere, struct FilledElsewhere,
    // move_messages.h
    struct RootDigestRequest, struct RootDigest, struct HandOn, struct HeldHere,
    // collection_messages.h
    struct CutQuestion, struct CutAnswer, struct Trimmed, struct ClearedNodes,
    // order_messages.h
    struct OrderCall,
    // sequencer_messages.h
    struct VoteCall, struct BarrierCall, struct Decided,
    // bundle_messages.h
    struct Bundle,
    // notice_messages.h
    struct Notify, struct Notified, struct SeenQuestion, struct SeenAnswer, struct SubscriberCounts,
    struct ResendRequest, struct WritesHeard,
    // view_messages.h
    struct PaxosCall, struct ViewNotice, struct ViewRequest, struct ViewTold, struct LayoutTold,
    struct AllHeld, struct RegionReturn, struct CaughtUp, struct LineCall, struct JournalRead,
    struct JournalPage, struct RegionStanding, struct HandedOver,
    // upgrade_messages.h
    struct FormatNotice, struct FormatCall,
    // loading_messages.h
    struct LoadingQuestion, struct LoadingAnswer,
    // admin_messages.h
    struct AdminDigests, struct AdminPull, struct AdminRecords,
    // home_messages.h
    struct HomeRequest, struct HomeAnswer, struct Publication, struct HomeLogMessage,
    struct SuspicionCall,
    // key_move_messages.h
    struct KeyMoveCall, struct KeyMoveReport,
    // use_messages.h
    struct KeysUsed>;

template <ListedIn<RingMessage> Message>
Bytes Pack(const Message& message) {
  return TaggedCodec<Message>::Pack(message);
}

}  // namespace meridian::local
