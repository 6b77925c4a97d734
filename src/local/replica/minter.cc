#include "local/replica/minter.h"

#include <algorithm>

#include "base/fail_stop.h"

namespace meridian::local {
namespace {

constexpr ByteView kIncarnationKey = "incarnation";
constexpr std::uint8_t kIncarnationVersion = 1;
// Numbers that one start may skip. At a start every minute they last for more than three years.
constexpr std::uint64_t kStepsMost = 2048;

std::uint32_t SecondsOf(WallTime wall) {
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(wall.time_since_epoch());
  return static_cast<std::uint32_t>(std::clamp<std::int64_t>(seconds.count(), 0, UINT32_MAX / 2));
}

}  // namespace

void Minter::Load() {
  const auto stored = OrStop(turn_.Get(Column::kMeta, kIncarnationKey));
  if (stored) incarnation_ = OrStop(DecodeVersioned<std::uint32_t>(kIncarnationVersion, *stored));
}

void Minter::Begin(WallTime now, std::uint32_t known, std::uint64_t chance) {
  incarnation_ = std::max({incarnation_, known, SecondsOf(now)});
  incarnation_ += static_cast<std::uint32_t>(chance % kStepsMost);
  start_ = Draw(TermKind::kPrimary);
  begun_s_ = SecondsOf(now);
  closed_below_.clear();
  renewed_.clear();
  minted_.clear();
  ordered_start_ = {};
  ordered_.clear();
}

Minter::Term Minter::Draw(TermKind kind) {
  MERIDIAN_CHECK(incarnation_ < UINT32_MAX);
  ++incarnation_;
  turn_.Put(Column::kMeta, Bytes(kIncarnationKey),
            EncodeVersioned(kIncarnationVersion, incarnation_));
  return {Actor::Of(ring_.self().region, {ring_.self().number}, incarnation_), turn_.Open(), kind};
}

const Minter::Term& Minter::TermOf(crdt::PartitionKey key) const {
  const auto renewed = renewed_.find(key);
  return renewed == renewed_.end() ? start_ : renewed->second;
}

crdt::Dot Minter::Mint(crdt::PartitionKey key) {
  MERIDIAN_CHECK(MayMint(key));
  return {TermOf(key).actor, ++minted_[key]};
}

void Minter::Renew(crdt::PartitionKey key, TermKind kind) {
  renewed_[key] = Draw(kind);
  minted_.erase(key);
  if (ordered_.contains(key)) EndOrdered(key);
}

Minter::Ordered& Minter::OrderedOf(crdt::PartitionKey key) {
  if (ordered_start_.drawn_in == kNotDrawn) ordered_start_ = Draw(TermKind::kPrimary);
  return ordered_.try_emplace(key, Ordered{ordered_start_, 0}).first->second;
}

crdt::Dot Minter::MintOrdered(crdt::PartitionKey key) {
  MERIDIAN_CHECK(MayMintOrdered(key));
  Ordered& ordered = OrderedOf(key);
  return {ordered.term.actor, ++ordered.minted};
}

void Minter::EndStandIn(crdt::PartitionKey key) {
  const auto term = renewed_.find(key);
  if (term == renewed_.end() || term->second.kind != TermKind::kStandIn) return;
  term->second.kind = TermKind::kEnded;
}

void Minter::ShortenContext(WallTime now, crdt::PartitionKey key, crdt::Row& row) {
  constexpr std::size_t kWorthClosing = 2;
  if (row.context.entries().size() <= kWorthClosing) return;
  std::vector<Actor> dead;
  for (const crdt::Dot& entry : row.context.entries()) {
    if (!entry.actor.IsOfSameNode(actor())) continue;
    const auto is_its = [&](const crdt::Version& one) { return one.dot.actor == entry.actor; };
    const bool is_over = entry.actor < actor() && entry.actor.incarnation() < SecondsOf(now);
    if (!is_over || std::ranges::any_of(row.versions, is_its)) break;
    dead.push_back(entry.actor);
  }
  if (dead.size() < kWorthClosing) return;
  const auto is_open = [&](Actor one) { return one.incarnation() >= closed_below_[key]; };
  if (std::erase_if(dead, is_open) != 0) unclosed_.insert(key);
  if (!dead.empty()) row.context.Add(crdt::Closing(dead.back()));
}

void Minter::CloseEarlierStarts(crdt::PartitionKey key, std::uint64_t passed_s) {
  closed_below_[key] = passed_s;
  unclosed_.erase(key);
}

}  // namespace meridian::local
