// Hinted handoff: delivers hints to the current primaries, as ordinary rows, at a bounded rate.
//
//     a partition's hints ─ a page of 64 KiB ─> Replicate to every primary that is up ─> acks
//         W primaries hold a row durably ─> its hint is dropped, unless it has changed meanwhile
//
// Delivery starts when a quorum of a partition's primaries is up. Until then the hints serve reads
// where they are. One page of a partition is in flight at a time, and a page that is not
// acknowledged in time is sent again in the next round. The receivers are the primaries that the
// preference list names now, which may include this node. No progress is kept on disk: after a
// restart the handoff begins again, and a row that is delivered twice changes nothing.
//
// Rule 8: a hint is dropped only after as many primaries hold the row as its puts asked for. While
// a partition moves, that many primaries of each layout must hold it, because reads of either
// layout must find the row without the hint. Rule 2: when the first hint is dropped, this node's
// term as a stand-in for the partition ends.

#pragma once

#include <map>
#include <set>
#include <vector>

#include "local/hints/hint_store.h"
#include "local/membership/liveness.h"
#include "local/messages/replica_messages.h"
#include "local/part.h"
#include "local/replica/replica.h"

namespace meridian::local {

struct HintedHandoffOptions {
  std::uint64_t bytes_per_second = 16 << 20;  // of hints, to all their primaries together
  std::size_t page_bytes = 64 << 10;
  Duration interval = std::chrono::milliseconds(100);
  Duration ack_timeout = std::chrono::seconds(2);
  Duration pause = std::chrono::seconds(1);  // of a partition that could not be emptied
};

struct HintedHandoffCounters {
  std::uint64_t rows_sent = 0;
  std::uint64_t timeouts = 0;  // pages that were not acknowledged by enough in time
};

class HintedHandoff final : public Part {
 public:
  // All of these must outlive this object.
  HintedHandoff(const topology::Ring& ring, Turn& turn, Replica& replica, HintStore& hints,
                const Liveness& liveness, HintedHandoffOptions options)
      : ring_(ring),
        turn_(turn),
        replica_(replica),
        hints_(hints),
        liveness_(liveness),
        options_(options),
        allowance_(MostAllowed()) {}

  // Whether the acknowledgement `id` belongs to a page of hints.
  bool OnReplicateAck(Moment now, NodeId from, std::uint64_t id);
  void Tick(Moment now) override;
  Instant NextDeadline() const override {
    return hints_.total().rows() == 0 ? kNever : gate_.Wake(turn_, next_);
  }
  // Also of the hints that are kept: how many, how old, and for whom.
  void Describe(Moment now, api::Report& report) const override;

  const HintedHandoffCounters& counters() const { return counters_; }

 private:
  struct Page {
    crdt::PartitionKey partition;
    std::vector<HintStore::Stored> left;  // not dropped yet
    std::set<NodeId> holders;             // primaries that hold all of it durably
    std::set<NodeId> asked;
    BatchId own;  // where this node is a primary now: holds it once this is durable
    Instant deadline;
  };
  using PageMap = std::map<std::uint64_t, Page>;

  NodeId self() const { return {ring_.self().number}; }
  // The bytes of a quarter of a second, but at least one page.
  std::int64_t MostAllowed() const {
    return static_cast<std::int64_t>(options_.bytes_per_second / 4) + 1;
  }
  void PartitionReceiver(Moment now);
  void Begin(Moment now, crdt::PartitionKey key);
  void Discard(crdt::PartitionKey key);
  // Returns nothing if the page, or what delivering it will read, is not in memory yet.
  std::optional<std::vector<HintStore::Stored>> ReadPage(crdt::PartitionKey key, const Bytes& from);
  void Send(std::uint64_t id, Page& page, const std::vector<NodeId>& primaries);
  // The primaries in the layout that serves reads and, while the partition moves, those in the
  // other layout.
  std::vector<const topology::PreferenceList*> ListsOf(crdt::PartitionKey key) const;
  // Drops the hints that enough primaries hold. Returns true when the whole page was dropped.
  bool DropHeld(PageMap::iterator page);
  void End(PageMap::iterator page);

  const topology::Ring& ring_;
  Turn& turn_;
  Replica& replica_;
  HintStore& hints_;
  const Liveness& liveness_;
  HintedHandoffOptions options_;

  PageMap pages_;  // by id of message
  std::set<crdt::PartitionKey> under_way_;
  std::map<crdt::PartitionKey, Bytes> cursors_;  // where the next page begins
  std::map<crdt::PartitionKey, Instant> paused_until_;
  Instant next_;
  ReadGate gate_;
  Instant refilled_;
  std::int64_t allowance_;  // bytes that may leave now
  HintedHandoffCounters counters_;
};

}  // namespace meridian::local
