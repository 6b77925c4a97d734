#include "local/replica/minter.h"

#include <algorithm>

#include "base/check.h"
#include "base/fail_stop.h"
#include "local/messages/disk_messages.h"

namespace meridian::local {
namespace {

// A node that has lost its disk begins below a closed incarnation only if its clock is behind by
// more than these seconds.
constexpr std::uint64_t kClosedAfter = 900;

}  // namespace

void Minter::Begin(Moment now, std::uint32_t known, std::uint64_t chance) {
  const std::uint32_t drawn = latest();
  const std::uint32_t first = incarnations_.Begin(now.monotonic, known, chance);
  MERIDIAN_CHECK(first > drawn && first > known);  // Each start is a new actor (rule 2).
  start_ = {Actor::Of(ring_.self().region, {ring_.self().number}, first), turn_.Open()};
  begun_s_ = IncarnationAt(now.wall);
  closed_below_.clear();
  terms_.clear();
}

Minter::Term Minter::NextTerm(Terms& terms, TermKind kind) const {
  return {.actor = {start_.actor.packed + terms.begun++}, .kind = kind};
}

Minter::Term& Minter::TermOf(crdt::PartitionKey key) {
  Terms& terms = terms_[key];
  if (!terms.plain) terms.plain = NextTerm(terms, TermKind::kPrimary);
  return *terms.plain;
}

Minter::Term& Minter::OrderedOf(crdt::PartitionKey key) {
  Terms& terms = terms_[key];
  if (!terms.ordered) terms.ordered = NextTerm(terms, TermKind::kPrimary);
  return *terms.ordered;
}

bool Minter::IsShared(PlacementId placement) const {
  const topology::Placement* const found = ring_.topology().FindPlacement(placement);
  return found != nullptr && found->IsShared();
}

bool Minter::IsUsable(Term& term) {
  if (!HasBegun() || term.kind == TermKind::kEnded) return false;
  if (!term.drawn_in) {
    term.drawn_in = incarnations_.Claim(term.actor.incarnation());
    if (term.drawn_in && term.actor == start_.actor) term.drawn_in = start_.drawn_in;
  }
  return term.drawn_in && turn_.durable() >= *term.drawn_in;
}

crdt::Dot Minter::MintIn(Term& term) {
  MERIDIAN_CHECK(IsUsable(term));
  return {term.actor, ++term.minted};
}

void Minter::RewindOrdered(crdt::PartitionKey key, const crdt::Dot& first) {
  std::optional<Term>& term = terms_[key].ordered;
  if (!term || term->actor != first.actor) return;
  MERIDIAN_CHECK(first.sequence != 0 && first.sequence <= term->minted);
  term->minted = first.sequence - 1;
}

void Minter::Renew(crdt::PartitionKey key) {
  terms_[key].plain.reset();
  EndOrdered(key);
}

void Minter::RenewAbove(crdt::PartitionKey key, std::uint32_t used) {
  if (used < actor().incarnation()) return;
  Renew(key);
  terms_[key].begun = std::max(terms_[key].begun, used + 1 - actor().incarnation());
  incarnations_.Pass(used);
}

bool Minter::IsOutrunBy(crdt::PartitionKey key, const crdt::Context& context) const {
  const auto terms = terms_.find(key);
  const auto is_outrun = [&](const std::optional<Term>& term) {
    return term && context.Covers({term->actor, term->minted + 1});
  };
  return terms != terms_.end() &&
         (is_outrun(terms->second.plain) || is_outrun(terms->second.ordered));
}

bool Minter::RenewIfOutrun(crdt::PartitionKey key, const crdt::Context& context) {
  if (!IsOutrunBy(key, context)) return false;
  std::uint32_t used = 0;
  for (const crdt::Dot& entry : context.entries()) {
    if (entry.actor.IsOfSameNode(actor())) used = std::max(used, entry.actor.incarnation());
  }
  if (used <= kIncarnationTold) RenewAbove(key, used);
  return true;
}

void Minter::Ensure(crdt::PartitionKey key, TermKind kind) {
  Terms& terms = terms_[key];
  if (terms.plain && terms.plain->kind == kind) return;
  if (terms.plain) terms.ordered.reset();
  terms.plain = NextTerm(terms, kind);
}

void Minter::EndStandIn(crdt::PartitionKey key) {
  std::optional<Term>& term = terms_[key].plain;
  if (term && term->kind == TermKind::kStandIn) term->kind = TermKind::kEnded;
}

void Minter::ShortenContext(WallTime now, crdt::PartitionKey key, crdt::Row& row) {
  constexpr std::size_t kWorthClosing = 2;
  if (row.context.entries().size() <= kWorthClosing) return;
  std::vector<Actor> dead;
  for (const crdt::Dot& entry : row.context.entries()) {
    if (!entry.actor.IsOfSameNode(actor())) continue;
    const auto is_its = [&](const crdt::Version& one) { return one.dot.actor == entry.actor; };
    const bool is_over =
        entry.actor < actor() && entry.actor.incarnation() + kClosedAfter < IncarnationAt(now);
    if (!is_over || std::ranges::any_of(row.versions, is_its)) break;
    dead.push_back(entry.actor);
  }
  if (dead.size() < kWorthClosing) return;
  const auto is_open = [&](Actor one) {
    return one.incarnation() + kClosedAfter >= closed_below_[key];
  };
  if (std::erase_if(dead, is_open) != 0) unclosed_.insert(key);
  if (!dead.empty()) row.context.Add(crdt::Closing(dead.back()));
}

void Minter::CloseEarlierStarts(crdt::PartitionKey key, std::uint64_t passed_s) {
  closed_below_[key] = passed_s;
  unclosed_.erase(key);
}

}  // namespace meridian::local
