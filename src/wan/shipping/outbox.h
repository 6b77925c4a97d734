// One remote region, seen from a gateway: what it holds, what is on its way there, what comes next.
//
//     Offer ──> pending, by class ──Next──> in flight ──OnAck──> held
//                  ^                            │
//                  └── from the log             └─ silent too long: sent again; not stored: missing
//
// Everything waits in here and nothing behind it: Next gives no more than the link has room for, in
// the order of wan/shipping/send_order. Each class has a window of its own, so a backlog never
// fills the one that live rows need. Batches are self-clocked: while the window is open a batch
// leaves as soon as the last one is a few milliseconds old; while it is closed rows gather.
//
// A row that others would wait behind for too long travels in pieces, each a turn of its own, and
// is put together there (wan/shipping/piece_gatherer).
//
// What does not fit into `pending` is dropped here: it is in the region's logs, Missing() finds it
// and it is read from there, as catch-up. So are live rows that have waited for a second when a
// fresh one comes: whatever the link carries, that one is soon there. Nothing in here needs to
// survive the process: a new one asks the region what it holds.
//
// Pages (local/transfer/page_stream.h) wait in the same lines. They are not acknowledged, because
// their receiver asks again.
//
// A pure core: no socket, no clock.

#pragma once

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "base/time.h"
#include "crdt/partition_map.h"
#include "wan/messages/messages.h"
#include "wan/messages/priority.h"
#include "wan/shipping/row_queue.h"
#include "wan/shipping/send_order.h"

namespace meridian::wan {

struct OutboxOptions {
  std::size_t window_bytes = 4 << 20;                // in flight, before compression; of each line
  std::size_t batch_bytes = 256 * 1024;              // one batch
  std::size_t piece_bytes = 64 * 1024;               // larger rows travel in pieces of this size
  std::size_t pending_bytes_max = 8 << 20;           // of each line
  std::size_t page_bytes_max = 32 << 20;             // of each line
  Duration live_wait_max = std::chrono::seconds(1);  // a fed row that waits longer gives way
  Duration rest = std::chrono::seconds(5);           // of a partition that was not stored there
  Duration gather = std::chrono::milliseconds(5);    // between batches that are not full
  Duration resend_after = std::chrono::milliseconds(1500);
};

class Outbox {
 public:
  // Something to send, and how large it is about, before compression.
  struct Parcel {
    WanMessage message;
    std::size_t bytes = 0;
  };

  // `boot_id` differs at every start of the gateway.
  Outbox(std::uint64_t boot_id, OutboxOptions options) : boot_id_(boot_id), options_(options) {}

  // False until the region has told what it holds: then nothing from the log may be sent yet, or a
  // restart would ship everything again.
  bool knows_held_dots() const { return knows_held_dots_; }

  // The region holds this of the partition. Replaces what was believed for dots in `denied`: what
  // it should hold and says it does not.
  void Believe(crdt::PartitionKey partition, const crdt::SeenVector& held,
               const crdt::SeenVector& denied);
  void HeldDotsKnown() { knows_held_dots_ = true; }
  void ForgetHeldDots() { knows_held_dots_ = false; }

  // Queues a row unless all its dots are held or on their way; to repair, also if they are held.
  // False, and it is not queued, when its class is full or the partition rests.
  bool Offer(const OutgoingRow& row, Priority priority = Priority::kLive);

  // Queues a page, unless it waits already or its class is full. It travels in
  // fragments where the link has little room.
  void OfferPage(RegionFillRows page, Priority priority);
  bool HasPageOlderThan(Instant instant) const;
  void SetPageRate(std::uint64_t bytes_per_second) { page_rate_ = bytes_per_second; }

  // What of `seen` is neither held there nor on its way.
  crdt::SeenVector Missing(crdt::PartitionKey partition, const crdt::SeenVector& seen) const;
  // What of `seen` is not held there, on its way or not.
  crdt::SeenVector NotHeld(crdt::PartitionKey partition, const crdt::SeenVector& seen) const;
  bool Holds(crdt::PartitionKey partition, const crdt::Dot& dot) const;
  bool HoldsAll(crdt::PartitionKey partition, const crdt::SeenVector& dots) const;
  // Pending or in flight.
  const crdt::SeenVector& OnWay(crdt::PartitionKey partition) const;

  // What is to be sent now, if anything is due, to a link that takes `room` bytes. That is a batch,
  // a piece of one, or either again because it was not acknowledged for too long. While nothing
  // that was sent once is acknowledged, that takes twice as long each time (Karn's rule, as in
  // TCP). Without room time stands still for what was sent: it may not have left yet.
  std::optional<Parcel> Next(Instant now, std::size_t room = SIZE_MAX);
  // The other side takes no more than this before it acknowledges; live rows have a quarter of it
  // to themselves.
  void SetCredit(std::size_t bytes) { credit_ = bytes; }
  // The region is there again after a silence: what waits is sent again soon.
  void OnReturn() { doublings_ = 0; }
  // Who it was sent to is gone: all that is in flight is sent again, to another.
  void SendAllAgain();
  // Another region sends the backlog instead. What waits or is in flight is left to the logs.
  void WithdrawBacklog();
  // The same for every class.
  void WithdrawAll();
  // No row of the placement is sent any more, and none is believed to be held there. Other rows of
  // the same batches are left to the logs.
  void Withdraw(PlacementId placement);
  // When Next is next worth calling.
  Instant NextDeadline() const;

  void OnAck(Instant now, const BatchAck& ack);
  void OnPiecesWanted(const PiecesWanted& wanted);

  // The region has no quorum of the partition's nodes: its rows are not taken for a while, lest
  // they fill the window that the others need. They are in the log.
  bool Rests(crdt::PartitionKey partition) const { return resting_.contains(partition); }

  bool HasRoom(Priority priority) const;
  bool idle() const { return pending_bytes() == 0 && in_flight_.empty(); }
  // The oldest stamp of what this region minted and the other does not hold, of all rows that are
  // pending or in flight; nothing when there is none.
  std::optional<crdt::Stamp> OldestStamp(RegionId origin) const;
  // Of the rows that are pending or in flight.
  std::size_t waiting_bytes() const;
  std::size_t waiting_bytes(Priority priority) const;
  // Of the rows that were offered so far, on average.
  std::size_t usual_row_bytes() const;
  std::uint64_t resent_batches() const { return resent_batches_; }
  Duration round_trip() const { return round_trip_; }

 private:
  struct Page {
    RegionFillRows message;
    Instant since;
    std::size_t bytes = 0;
    std::uint64_t fragments_id = 0;
    Bytes packed = {};       // the whole message, if it travels in fragments
    std::size_t offset = 0;  // of the next fragment
  };
  // What has a turn of its own in the SendOrder.
  struct Line {
    RowQueue pending;
    std::size_t in_flight_bytes = 0;
    std::deque<std::uint64_t> unsent;  // batches in flight of which something is to be sent (again)
    Instant last_batch{};
    std::deque<Page> pages;
    std::size_t page_bytes = 0;
  };
  struct InFlight {
    std::size_t line = 0;
    crdt::EncodedRows rows{};
    std::vector<crdt::PartitionKey> partitions{};  // Each row has one.
    std::size_t bytes = 0;
    Bytes packed = {};        // the whole message, if it travels in pieces
    std::size_t offset = 0;   // of the next piece
    unsigned times_sent = 0;  // the whole of it
    Instant sent{};           // the last of it, last

    OutgoingRow At(std::size_t place) const { return {partitions[place], rows[place]}; }
  };
  std::size_t LineOf(const OutgoingRow& row, Priority priority) const;
  void LeaveLateOnesToTheLog(Line& line);
  bool IsDue(const Line& line, Instant now) const;
  bool IsFull(const Line& line) const;
  bool IsOpen(const Line& line) const;
  Instant DueAt(const Line& line) const { return std::min(RowsDueAt(line), PageDueAt(line)); }
  Instant RowsDueAt(const Line& line) const;
  Instant PageDueAt(const Line& line) const;
  Parcel SendFrom(Instant now, std::size_t line, std::size_t room);
  Parcel SendPage(Line& line, std::size_t room);
  void WithdrawLine(std::size_t line);
  std::uint64_t BeginBatch(Instant now, std::size_t line, std::size_t room);
  Parcel Send(Instant now, std::uint64_t number, std::size_t room);
  Parcel SendPiece(std::uint64_t number, InFlight& flight, std::size_t room) const;
  Batch MakeBatch(std::uint64_t number, const InFlight& flight) const;
  void OnRoom(Instant now);
  void FindOverdue(Instant now);
  void SendAgain(std::uint64_t number, InFlight& flight, std::size_t from);
  bool IsUnsent(std::uint64_t number, const InFlight& flight) const;
  // Its rows at the places `left` (ascending) are not stored there.
  void End(Instant now, std::uint64_t number, const std::vector<std::uint32_t>& left);
  void DropPending(Line& line, const std::function<bool(crdt::PartitionKey)>& is_dropped);
  void NotOnWay(const OutgoingRow& row);
  void NotOnWay(const InFlight& flight);
  Duration ResendAfter() const;
  std::size_t pending_bytes() const;
  std::size_t in_flight_bytes() const;

  std::uint64_t boot_id_;
  OutboxOptions options_;
  bool knows_held_dots_ = false;
  crdt::PartitionMap<crdt::SeenVector> held_;
  crdt::PartitionMap<crdt::SeenVector> on_way_;  // pending and in flight
  std::uint64_t offered_rows_ = 0;
  std::uint64_t offered_bytes_ = 0;
  std::map<crdt::PartitionKey, Instant> resting_;  // and until when
  SendOrder order_;
  std::array<Line, SendOrder::kLines> lines_;
  std::map<std::uint64_t, InFlight> in_flight_;  // by batch number
  std::uint64_t last_number_ = 0;
  std::size_t credit_ = SIZE_MAX;
  std::uint64_t page_rate_ = UINT64_MAX;
  Instant pages_after_{};
  std::uint64_t split_pages_ = 0;
  Instant now_{};           // of the last Next
  Instant had_room_{};      // when the link last had room
  bool held_up_ = false;    // it has had none since
  Duration round_trip_{};   // smoothed, of batches that were sent once
  unsigned doublings_ = 0;  // of the time before a batch is sent again
  Instant doubled_at_{};
  std::uint64_t resent_batches_ = 0;
};

}  // namespace meridian::wan
