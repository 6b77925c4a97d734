// Mints dots: decides under which actor a dot is minted, and makes sure that no dot is ever minted
// twice.
//
//     the start is incarnation 7, durable ──> 1.2.7:1, 1.2.7:2, ...   counted a partition
//     Renew(p)  ──> incarnation 8 for p, once durable ──> 1.2.8:1, ...  others go on under 7
//
// An actor mints only while it holds every row that it has minted (rule 2). So a partition takes
// its next incarnation at every start, when this node gives its rows up, and for each term as a
// stand-in, whose rows are hints: that term ends when the first hint has been handed over. Each
// partition counts on from the start's. An incarnation is durable before the first dot that carries
// it, and no other start uses it (local/replica/incarnations.h).

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "base/check.h"
#include "base/turn.h"
#include "crdt/dot.h"
#include "crdt/row.h"
#include "local/replica/incarnations.h"
#include "topology/ring.h"

namespace meridian::local {

// In which role a node mints for a partition.
enum class TermKind : std::uint8_t { kPrimary, kStandIn, kEnded };

class Minter {
 public:
  // Both must outlive this object.
  Minter(const topology::Ring& ring, Turn& turn) : ring_(ring), turn_(turn) {}

  // Reads the incarnations that were drawn before. Call this once, before anything else.
  void Load() { incarnations_.Load(); }
  Incarnations& incarnations() { return incarnations_; }
  // The highest incarnation that was drawn on this disk; 0 on an empty one.
  std::uint32_t latest() const { return incarnations_.latest(); }

  // Draws the incarnation of this start, for all partitions. See Incarnations::Begin.
  void Begin(Moment now, std::uint32_t known, std::uint64_t chance);

  // While this is set, nothing is minted for placements that other regions share. Those regions may
  // yet tell that the incarnation was used before.
  void HoldShared(bool is_held) { is_holding_ = is_held; }

  // The actor of this start. It also names the process in messages that must not be taken for those
  // of an earlier start.
  Actor actor() const { return start_.actor; }
  // Before this is true, nothing may be minted, and no id may be used that has to be unique to this
  // start.
  bool HasStarted() const { return HasBegun() && turn_.durable() >= *start_.drawn_in; }
  bool HasBegun() const { return start_.drawn_in.has_value(); }

  // If this is false, it is worth asking again when the next batch is durable.
  bool MayMint(crdt::PartitionKey key) { return !IsHeld(key) && IsUsable(TermOf(key)); }
  // Who mints the partition's next dot; it holds all that it has minted.
  Actor ActorOf(crdt::PartitionKey key) { return TermOf(key).actor; }
  // Requires MayMint(key).
  crdt::Dot Mint(crdt::PartitionKey key) { return MintIn(TermOf(key)); }

  // From now on other actors mint the partition's dots.
  void Renew(crdt::PartitionKey key);
  // The same, with incarnations above one that an earlier disk has used for the partition.
  void RenewAbove(crdt::PartitionKey key, std::uint32_t used);
  // Whether a row's context covers a dot that this node has yet to mint. Then an earlier disk has
  // used the incarnation, or a peer has sent a false row. A write over that row would be dropped.
  bool IsOutrunBy(crdt::PartitionKey key, const crdt::Context& context) const;
  // Returns the same, and then goes on above the context's actors, if incarnations remain there.
  bool RenewIfOutrun(crdt::PartitionKey key, const crdt::Context& context);
  // Starts a new term unless the current one is of this kind: primaries and stand-ins keep rows in
  // different places.
  void Ensure(crdt::PartitionKey key, TermKind kind);
  // A hint of the partition has been given up, so this node's next dots of the partition need
  // another actor.
  void EndStandIn(crdt::PartitionKey key);

  // What is proposed in an order (local/ordered) may be decided late, or never. Its dots have an
  // actor of their own, so that a dot which is never written is the last of its actor and leaves no
  // gap. The caller mints the next one when it knows what became of the one before, or ends this
  // actor.
  bool MayMintOrdered(crdt::PartitionKey key) { return !IsHeld(key) && IsUsable(OrderedOf(key)); }
  Actor OrderedActorOf(crdt::PartitionKey key) { return OrderedOf(key).actor; }
  crdt::Dot MintOrdered(crdt::PartitionKey key) { return MintIn(OrderedOf(key)); }
  void EndOrdered(crdt::PartitionKey key) { terms_[key].ordered.reset(); }
  // Takes back `first` and the dots after it. Requires that no node holds them, or ever will.
  void RewindOrdered(crdt::PartitionKey key, const crdt::Dot& first);

  // When this start began, in seconds since 1970.
  std::uint32_t begun_s() const { return begun_s_; }

  // Of a row that is being minted by a primary: puts one entry in the place of those that its
  // context has for closed incarnations of this node. Notes the partition if more could be closed.
  void ShortenContext(WallTime now, crdt::PartitionKey key, crdt::Row& row);
  // The partitions that were noted: they need a line (local/collection/lines.h).
  const std::set<crdt::PartitionKey>& unclosed() const { return unclosed_; }
  // This copy has all that earlier starts wrote, and every clock has passed that second. Only
  // incarnations below it are closed: even a node that has lost its disk draws a higher one.
  void CloseEarlierStarts(crdt::PartitionKey key, std::uint64_t passed_s);

  // For messages: unique to this start. Requires HasBegun().
  std::uint64_t NewMessageId() {
    MERIDIAN_CHECK(HasBegun());
    return (std::uint64_t{start_.actor.incarnation()} << 32) + ++messages_;
  }

 private:
  struct Term {
    Actor actor;
    std::optional<BatchId> drawn_in = {};  // the batch that makes its incarnation durable
    TermKind kind = TermKind::kPrimary;
    std::uint64_t minted = 0;
  };
  struct Terms {
    std::uint32_t begun = 0;  // how many, since the start
    std::optional<Term> plain;
    std::optional<Term> ordered;
  };
  Term NextTerm(Terms& terms, TermKind kind) const;
  Term& TermOf(crdt::PartitionKey key);
  Term& OrderedOf(crdt::PartitionKey key);
  bool IsHeld(crdt::PartitionKey key) const { return is_holding_ && IsShared(key.placement); }
  bool IsShared(PlacementId placement) const;
  bool IsUsable(Term& term);
  crdt::Dot MintIn(Term& term);

  const topology::Ring& ring_;
  Turn& turn_;
  Incarnations incarnations_{turn_};
  std::uint64_t messages_ = 0;
  std::uint32_t begun_s_ = 0;
  bool is_holding_ = false;
  std::map<crdt::PartitionKey, std::uint64_t> closed_below_;  // incarnations
  std::set<crdt::PartitionKey> unclosed_;
  Term start_;
  std::map<crdt::PartitionKey, Terms> terms_;
};

}  // namespace meridian::local
