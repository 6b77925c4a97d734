// The votes of this node whose rows are not in its copy, although clients may have been answered.
//
//     vote for SET x     a read of x waits, and a read of y does not
//     its rows arrive    the read goes on, even if a later vote is open by then
//
// So a quorum read sees every acknowledged write, and never one that is undecided. A reader waits
// as it would for a prefetch: it parks its gate, and is offered again when the gate's id is woken.
// That also happens now and then without a reason, so that it can give up.

#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "base/read_gate.h"
#include "crdt/encoded_rows.h"
#include "crdt/partition_map.h"
#include "local/replica/partition_log.h"

namespace meridian::local {

class OpenVotes {
 public:
  // Both ends belong to it.
  struct TokenRange {
    static TokenRange All() { return {{0}, {UINT64_MAX}}; }
    // Takes the ends of a range of storage keys.
    static TokenRange Between(ByteView from, ByteView to);

    Token first;
    Token last;
  };

  // `log` must outlive this object.
  explicit OpenVotes(const PartitionLog& log) : log_(log) {}

  // Replaces the partition's vote. One with the same name stays the same vote for its readers.
  void Open(Instant now, crdt::PartitionKey partition, const crdt::Dot& name,
            const crdt::SeenVector& dots, const crdt::EncodedRows& rows);
  void Close(crdt::PartitionKey partition);
  // Returns the dots of the partition's open vote, or null.
  const crdt::SeenVector* DotsOf(crdt::PartitionKey partition) const;

  // Returns false if a vote on these tokens is open that was open at the gate's first call.
  bool Admits(ReadGate& gate, crdt::PartitionKey partition, TokenRange tokens);
  // The same for all partitions, but it disregards the votes that were cast before `since`.
  bool AdmitsAll(ReadGate& gate, Instant since);
  static bool HasParked(const ReadGate& gate) { return gate.id() > kFirstId; }
  std::vector<crdt::PartitionKey> CastBefore(Instant instant) const;
  // Of those, the ones for which a read of some tokens waits.
  std::vector<crdt::PartitionKey> AwaitedAndCastBefore(Instant instant) const;

  // Returns the ids of the gates that are to be offered again.
  std::vector<std::uint64_t> TakeWoken(Instant now);
  Instant NextDeadline() const;

 private:
  static constexpr std::uint64_t kFirstId = std::uint64_t{1} << 63;  // No prefetch gets so far.

  struct Vote {
    crdt::Dot name;
    std::uint64_t serial = 0;  // It rises from vote to vote, and is 0 while there is none.
    Instant cast_at;
    crdt::SeenVector dots;
    std::vector<Token> tokens;  // They ascend.
    bool is_awaited = false;
  };
  struct Waiters {
    std::uint64_t serial = 0;
    std::vector<std::uint64_t> ids;
  };

  bool IsOpen(crdt::PartitionKey partition, const Vote& vote) const;
  bool IsOver(crdt::PartitionKey partition, const Waiters& waiters) const;
  void Park(ReadGate& gate, crdt::PartitionKey partition, const Vote& vote);

  const PartitionLog& log_;
  crdt::PartitionMap<Vote> votes_;
  std::map<crdt::PartitionKey, Waiters> waiters_;
  std::uint64_t next_serial_ = 1;
  std::uint64_t last_id_ = kFirstId;
  Instant wake_all_at_ = kNever;
};

}  // namespace meridian::local
