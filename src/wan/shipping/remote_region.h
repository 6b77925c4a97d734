// A gateway's dealings with one other region: what it must be sent, and what it told of itself.
//
//     nodes' FeedRows ───────────────> Outbox ─> Batch ─> one of its gateways
//     Missing() ─> LogRead ─> LogRows ──^          <─ BatchAck
//
// In the normal course only dots of this region's own origin are sent. For others the remote region
// asks, by naming origins in its HeldDots: it lost rows of its own, or their origin is dead or cut
// off.

#pragma once

#include <map>
#include <optional>
#include <vector>

#include "base/link_gauge.h"
#include "base/turn.h"
#include "local/messages/collection_messages.h"
#include "local/messages/feed_messages.h"
#include "wan/shipping/lag.h"
#include "wan/shipping/log_ages.h"
#include "wan/shipping/outbox.h"
#include "wan/shipping/page_offers.h"
#include "wan/shipping/replica_progress.h"
#include "wan/shipping/watermark.h"

namespace meridian::wan {

// Returns whether this region holds its rows back from that one. A removed region keeps its last
// topology for ever, so nothing could end a pause there, and it heeds none.
bool IsPausedTowards(const topology::Ring& ring, RegionId other);

// What the other region is not known to hold of the mutations of this one, as of the last beat. All
// three are of the same mutations: either all are zero or none is.
struct Backlog {
  std::uint64_t mutations = 0;
  std::uint64_t bytes = 0;         // not compressed; an estimate for what is still in logs
  std::optional<WallTime> oldest;  // when the oldest was minted
  Duration age{};                  // of the oldest
};

class RemoteRegion {
 public:
  // All of these must outlive this object.
  RemoteRegion(const topology::Ring& ring, RegionId id, ReplicaProgress& view, Turn& turn,
               std::uint64_t boot_id, OutboxOptions options);

  // A row that a node of this region has just minted, or one that is to be repaired there. False
  // when it is not taken: to be offered again later, or to be read from a log.
  bool Offer(const OutgoingRow& row, Priority priority = Priority::kLive) {
    return !is_paused_ && Concerns(row.partition) && outbox_.Offer(row, priority);
  }
  // The region is being filled for the first time: what is read from logs for it comes last, at
  // this pace, and not at all while it says that another region fills it.
  void SetBootstraps(Moment now, bool bootstraps);
  bool bootstraps() const { return from_log_ == Priority::kBootstrap; }
  void OnFillNotice(Moment now, const FillNotice& notice);
  void SetFillRate(std::uint64_t bytes_per_second) {
    fill_rate_ = bytes_per_second;
    outbox_.SetPageRate(bytes_per_second);
  }
  bool IsBeingFilled() const { return bootstraps() || offers_.HasOpen(); }
  // The topology holds rows and pages back. They stay in the logs.
  bool is_paused() const { return is_paused_; }
  std::uint64_t fill_rate() const { return fill_rate_; }

  void OnHeard(Moment now, ProcessId gateway);
  // Messages take another way from now on, and those on the old one may be lost.
  void OnRerouted() {
    outbox_.OnReturn();
    outbox_.SendAllAgain();
  }
  void OnAck(Moment now, const BatchAck& ack) { outbox_.OnAck(now.monotonic, ack); }
  void OnPiecesWanted(const PiecesWanted& wanted) { outbox_.OnPiecesWanted(wanted); }
  void OnCredit(ProcessId gateway, const Credit& credit) { credits_[gateway] = credit.bytes; }
  void OnHeldDots(const HeldDots& held_dots);
  // Forgets the placements that either region has given up, and sends no more of their rows.
  void DropReleased(Moment now);
  // Ignored unless this had asked for them.
  void OnLogRows(const local::LogRows& rows);
  // The same, of what it asked a node for and what was trimmed there. The region is told, asks for
  // pages of these partitions, and is asked what it holds, since no ack will say it.
  void OnTrimmed(Moment now, const local::Trimmed& trimmed);
  void OfferPage(RegionFillRows page);
  void OnHeartbeat(Moment now, ProcessId gateway, const Heartbeat& beat) {
    remote_digest_ = beat.digest.value;
    lag_.OnHeartbeat(now, gateway.number, beat);
  }

  // To one of its gateways, in turn.
  void Ask(Moment now, const WanMessage& question) { Send(now, question); }
  // Always takes the same gateway while that is alive, so the messages keep their order.
  void TellInOrder(Moment now, const WanMessage& message);
  void AskAll(const WanMessage& question) { SendToAll(question); }

  // Once a second: tells how far behind it is, and looks for what it lacks.
  void Beat(Moment now);
  // Sends what is due, as far as the links have room; without a gauge they always have. After every
  // event.
  void Pump(Moment now, const LinkGauge* links = nullptr);
  Instant NextDeadline() const;

  // Sends what this region holds of these origins: to the gateway that asked, or to all of them,
  // for each ships its share.
  void SendHeldDots(std::vector<RegionId> origins, std::optional<ProcessId> to);

  // The share of partitions that this gateway looks after; when it changes, what the region holds
  // must be asked anew, because another gateway has shipped to it. What that one may have had in
  // its hands is read from logs and goes with the live rows.
  void SetShare(Moment now, std::size_t index, std::size_t count);

  // False when the region does not hold the placement; then it is nobody's business there.
  bool Concerns(crdt::PartitionKey key) const;
  bool Holds(crdt::PartitionKey key, const crdt::Dot& dot) const { return outbox_.Holds(key, dot); }
  bool Alive(Moment now) const { return GatewaysAlive(now) > 0; }
  bool Delivers(Moment now) const { return Alive(now) && !is_paused_; }
  std::size_t GatewaysAlive(Moment now) const;  // that were heard of lately
  // So much each of them may send here.
  void SendCredit(std::size_t bytes) { SendToAll(Credit{bytes}); }
  const topology::Region& region() const { return *ring_.topology().FindRegion(id_); }
  const Outbox& outbox() const { return outbox_; }
  Lag& lag() { return lag_; }
  const Lag& lag() const { return lag_; }
  // By its last word it has seen what this region holds of the partitions they share.
  bool HoldsTheSame() const { return remote_digest_ == view_.HeldDigest(id_); }
  // Brings the backlog up to date.
  void Measure(Moment now);
  const Backlog& backlog() const { return backlog_; }
  // How long ago everything that was acknowledged here by then was there, as of the last Measure;
  // nothing while it is unknown.
  std::optional<Duration> CompleteFor(Moment now) const;
  const Watermark& watermark() const { return watermark_; }

 private:
  void Send(Moment now, const WanMessage& message);
  void SendToAll(const WanMessage& message);
  std::vector<ProcessId> Listening(Moment now) const;
  std::optional<ProcessId> WayForRows(Moment now, const LinkGauge* links) const;
  void SendRows(Moment now, const LinkGauge* links);
  void OnRefills(const std::vector<local::RefillsFrom>& refills);
  void Pace(Instant since, std::size_t bytes);
  void LookForMissing(Moment now);
  // Asks for rows to ship in that class; false when none is missing.
  bool Read(Moment now, Priority priority);
  bool MayFill() const { return pumped_at_ >= std::max(fills_after_, waits_until_); }
  void FollowFillSource(Moment now);
  void UpdateWatermark();
  crdt::SeenVector Fresh(crdt::PartitionKey key) const;
  std::optional<NodeId> HolderOf(Moment now, crdt::PartitionKey key,
                                 const crdt::SeenVector& missing) const;
  bool IsOwn(Actor actor) const;
  crdt::SeenVector Wanted(crdt::PartitionKey key) const;
  bool IsMyShare(crdt::PartitionKey key) const;

  const topology::Ring& ring_;
  RegionId id_;  // its gateways are those of the epoch in force
  ReplicaProgress& view_;
  Turn& turn_;
  Outbox outbox_;
  Lag lag_;
  std::uint64_t remote_digest_ = 0;
  std::map<ProcessId, Instant> heard_;
  std::map<ProcessId, std::size_t> credits_;
  // Dots of other origins that the region lacked when it last asked for them.
  std::map<crdt::PartitionKey, crdt::SeenVector> owed_;
  std::size_t share_index_ = 0;
  std::size_t share_count_ = 1;
  Instant takes_over_until_{};
  std::size_t rotation_ = 0;
  std::optional<ProcessId> way_;  // where rows go; nothing: no gateway there is connected
  Priority from_log_ = Priority::kCatchUp;
  std::uint64_t fill_rate_ = UINT64_MAX;  // bytes a second
  Instant fills_after_{};                 // when the rate allows the next read
  Instant waits_until_{};                 // another region fills it meanwhile
  bool is_waiting_ = false;               // as of the last Pump
  Instant pumped_at_{};
  bool look_ = false;             // something may be missing there that is in a log here
  std::uint64_t read_id_ = 0;     // of the LogRead that is out; 0: none
  std::uint64_t offered_in_ = 0;  // This read was answered with an offer of pages.
  NodeId read_from_;
  Instant read_at_{};
  Priority read_as_ = Priority::kCatchUp;
  Instant read_deadline_ = kNever;
  std::map<NodeId, Instant> silent_until_;  // nodes that let a LogRead wait are not asked before
  crdt::PartitionKey look_after_;           // the next look begins behind this partition
  std::uint64_t last_read_id_;
  Backlog backlog_;
  std::uint64_t measured_at_ = UINT64_MAX;  // changes of the view at that time
  LogAges log_ages_;
  std::map<crdt::PartitionKey, std::size_t> reads_of_;  // A partition's holders take turns.
  PageOffers offers_;
  bool is_paused_ = false;  // as of the last Pump
  Watermark watermark_;
  Instant next_mark_{};
};

}  // namespace meridian::wan
