// Runs client requests, as a primary or standing in for the primaries: one door to puts and gets.
//
//     Put(order) ──> PutCoordinator ──┐
//                                     ├──> TakeOutcomes()
//     Get(order) ──> GetCoordinator ──┘
//     ReadRange(order) ──> RangeCoordinator ──> TakeRanges()
//
// A delete that has to know what others hold of its row is a get first, and then a put that covers
// what the get has shown. When that cannot be had, nothing is written.
//
// Refuses what exceeds the bounds on operations in flight and their bytes, both kinds together.

#pragma once

#include <algorithm>
#include <map>
#include <vector>

#include "base/parked_work.h"
#include "local/coordinator/every_region.h"
#include "local/coordinator/get_coordinator.h"
#include "local/coordinator/put_coordinator.h"
#include "local/coordinator/range_coordinator.h"
#include "local/part.h"

namespace meridian::local {

class Coordinator final : public Part {
 public:
  // All outlive this.
  Coordinator(const topology::Ring& ring, Turn& turn, Replica& replica, HintStore& hints,
              const Liveness& liveness, CoordinatorOptions options)
      : ring_(ring),
        turn_(turn),
        replica_(replica),
        liveness_(liveness),
        options_(options),
        puts_(ring, turn, replica, hints, liveness, options),
        gets_(ring, turn, replica, hints, liveness, options),
        ranges_(ring, turn, replica, liveness),
        every_region_(ring, turn) {}

  // Once the replica has started.
  void Start();
  // False until this start's incarnation is durable; until then every order is refused.
  bool IsReady() const { return replica_.HasStarted(); }

  Replica& replica() { return replica_; }

  // A primary that is being filled coordinates nothing: a delete would cover too little, a stamp
  // could be too low.
  bool IsIncomplete(crdt::PartitionKey key) const { return replica_.Lacks(key); }
  // What this node has seen of the partition. Null if it holds no copy.
  const crdt::SeenVector* SeenOf(crdt::PartitionKey key) const {
    return replica_.log().Holds(key) ? &replica_.log().Seen(key) : nullptr;
  }

  // Whether the next call's requirement holds for this key: its namespace is there, and this node
  // has a place in its preference list and is not being filled.
  bool MayRun(const crdt::RowKey& key) const;
  // Whether a read of so many replicas promises to see every acknowledged write.
  bool MeetsQuorums(crdt::PartitionKey partition, std::size_t r, bool sloppy) const;
  // Both require that this node is in the partition's preference list and 1 <= w, r <= N.
  void Put(Moment now, PutOrder order);
  void Get(Moment now, GetOrder order);
  // Requires 1 <= r <= N, and a partition that this region holds.
  void ReadRange(Moment now, RangeOrder order);

  void OnReplicateAck(NodeId from, std::uint64_t id) { puts_.OnReplicateAck(from, id); }
  void OnHintRefused(Moment now, NodeId from, const HintRefused& refusal) {
    puts_.OnHintRefused(now, from, refusal);
  }
  void OnRowRead(Moment now, NodeId from, RowRead read) {
    gets_.OnRowRead(now, from, std::move(read));
  }
  void OnRowDigest(Moment now, NodeId from, const RowDigest& read) {
    gets_.OnRowDigest(now, from, read);
  }
  void OnReadRefused(Moment now, NodeId from, const ReadRefused& refused) {
    gets_.OnReadRefused(now, from, refused);
    ranges_.OnReadRefused(now, from, refused);
  }
  void OnRangeRead(NodeId from, RangeRead read) { ranges_.OnRangeRead(from, std::move(read)); }
  void OnRowElsewhere(Moment now, const RowElsewhere& read) { gets_.OnRowElsewhere(now, read); }
  void OnHeldEverywhere(const HeldEverywhere& held) { every_region_.OnHeldEverywhere(held); }
  void OnHintRead(Moment now, NodeId from, HintRead read) {
    gets_.OnHintRead(now, from, std::move(read));
  }
  void FollowView(Moment now) override {
    puts_.FollowView(now);
    ReadAgain(now);
  }
  // Starts the pending reads over, so that no answer counts that they have had.
  void ReadAgain(Moment now) {
    gets_.FollowView(now);
    ranges_.FollowView(now);
  }
  void OnDurable(Moment now, BatchId up_to) override { puts_.OnDurable(now, up_to); }
  void OnPrefetched(Moment now, const std::vector<std::uint64_t>& ids) override;
  void Tick(Moment now) override;
  Instant NextDeadline() const override {
    return std::min({puts_.NextDeadline(), gets_.NextDeadline(), ranges_.NextDeadline(),
                     every_region_.NextDeadline(), parked_.empty() ? kNever : next_expiry_});
  }
  void Describe(Moment now, api::Report& report) const override;

  // At the end of a turn. Deletes that have read go on, so this may send and write.
  std::vector<Outcome> TakeOutcomes(Moment now);
  std::vector<RangeOutcome> TakeRanges();
  std::vector<PutCoordinator::Minted> TakeMinted() { return puts_.TakeMinted(); }

  // Whether so many requests are in flight that background writes should wait for those of clients.
  bool IsBusy() const { return in_flight() > 1000; }
  std::size_t in_flight() const {
    return puts_.in_flight() + gets_.in_flight() + ranges_.in_flight() + parked_.size();
  }
  const PutCounters& put_counters() const { return puts_.counters(); }
  const GetCounters& get_counters() const { return gets_.counters(); }
  const Hedge& hedge() const { return gets_.hedge(); }
  const ReadRepairCounters& repair_counters() const { return gets_.repair_counters(); }

 private:
  // An order that waits for this node's disk or vote, or behind an earlier one of its key that
  // does.
  struct Parked {
    std::variant<PutOrder, GetOrder, RangeOrder> order;
    Instant deadline;
  };
  using ParkedItem = ParkedWork<Parked>::Item;

  // These are in parked_orders.cc. Offer starts the order, or else returns false.
  template <class Order>
  void Admit(Moment now, Order order);
  bool Offer(Moment now, PutOrder& order, ReadGate& gate);
  bool Offer(Moment now, GetOrder& order, ReadGate& gate);
  bool Offer(Moment now, RangeOrder& order, ReadGate& gate);
  void Resume(Moment now, std::vector<ParkedItem> items);
  void ExpireParked(Moment now);
  void Refuse(const Parked& parked, OutcomeStatus status);

  // True, and the outcome is there, when nothing can be taken on.
  bool Refuse(Ticket ticket, const crdt::RowKey& key, std::size_t needed);
  void DescribeReads(api::Report& report) const;
  void ReadForDelete(Moment now, PutCoordinator::Delayed waiting);
  // False when the get was for no delete.
  bool GoOnWithDelete(Moment now, Outcome& read);
  void RefuseDelete(const PutOrder& order, const Outcome& read);

  const topology::Ring& ring_;
  Turn& turn_;
  Replica& replica_;
  const Liveness& liveness_;
  CoordinatorOptions options_;
  PutCoordinator puts_;
  GetCoordinator gets_;
  RangeCoordinator ranges_;
  EveryRegion every_region_;
  std::map<Ticket, PutCoordinator::Delayed> reading_;  // deletes, by the ticket of both steps
  std::vector<Outcome> refused_;
  std::vector<RangeOutcome> refused_ranges_;
  ParkedWork<Parked> parked_;  // The lanes are tokens.
  Instant next_expiry_{};
};

}  // namespace meridian::local
