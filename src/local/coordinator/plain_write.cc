#include "local/coordinator/plain_write.h"

#include <forward_list>

#include "local/coordinator/increments_beside.h"
#include "local/replica/local_rows.h"
#include "types/string.h"
#include "types/tally.h"

namespace meridian::local {
namespace {

bool AddsToKey(const PutOrder& order) {
  if (const auto* const cell = order.As<CellEdit>()) return !cell->write.is_delete;
  return order.value && order.As<crdt::Fold>() == nullptr;
}

}  // namespace

PlainWrite::PlainWrite(WallTime now, Replica& replica, Turn& turn, PutOrder& order, bool stands_in)
    : kind_(crdt::KindOfLife(order.key.element).value_or(crdt::KindOf(order.key.element))),
      view_(replica.ring().topology().FindNamespace(order.key.space)->policy,
            EpochMilliseconds(now)) {
  if (stands_in) TakeNumber(order);
  if (stands_in || kind_ == crdt::Kind::kRegister || order.As<types::HeaderEdit>() != nullptr)
    return;
  LocalRows rows(replica, turn);
  view_.SetHeader(kind_, rows.Find(order.key.With(crdt::LifeElement(kind_))));
  if (!AddsToKey(order)) return;
  extent_ = rows.GlanceAt(order.key, kind_, view_);
  const auto* const edit = order.As<CellEdit>();
  if (edit == nullptr) return;
  notes_beginning_ = replica.ring().Supports(Capability::kCommutingUpdates);
  if (JoinsIncrements(replica.ring(), order.key.space)) ReadValueBeside(rows, order.key);
  TakeNumber(order);
  if (edit->target != CellEdit::Target::kOwn) return;
  std::forward_list<crdt::Row> found;
  const auto find = [&](const Bytes& cell) -> const crdt::Row& {
    return found.emplace_front(rows.Find(order.key.With(cell)));
  };
  order.key.element = Rules().OwnCellOf(order.key.element, std::cref(find));
}

// An increment gets the TTL of the number that it is added to.
void PlainWrite::ReadValueBeside(LocalRows& rows, const crdt::RowKey& cell) {
  if (kind_ != crdt::Kind::kCounter) {
    timers_ = view_.TimersOfField(kind_, rows.Find(cell.With(Bytes(types::EntryOf(cell.element)))));
    return;
  }
  const crdt::Row value = rows.Find(cell.With({}));
  const crdt::Version* const shown = crdt::LastWriteIn(value, view_.now_ms());
  if (shown != nullptr && types::AmountIn(*shown->value))
    extent_.Merge(types::ExtentOfValue(value, view_.now_ms()));
}

// A number that is later than all of this copy has replaced what the copy shows.
void PlainWrite::TakeNumber(const PutOrder& order) {
  const crdt::Stamp era = order.lineage.era;
  if (order.As<CellEdit>() == nullptr || era <= extent_.highest_era) return;
  extent_ = {true,
             era,
             era,
             era,
             crdt::OrNoDeadline(order.lineage.deadline_ms),
             true,
             std::max(extent_.latest, era)};
}

bool PlainWrite::Judge(const crdt::Row& held, const PutOrder& order) {
  if (const auto* const header = order.As<types::HeaderEdit>()) {
    view_.SetHeader(kind_, held);
    extent_ = header->extent;
  } else if (order.As<crdt::NewEnd>() != nullptr && kind_ != crdt::Kind::kRegister) {
    const crdt::Row visible = view_.WithoutHidden(kind_, held);
    view_.SetHeader(kind_, crdt::TimersOf(visible));
    extent_ = types::ExtentOfValue(visible, view_.now_ms());
  } else if (order.FollowsFromHeld()) {
    view_.SetHeader(kind_, crdt::TimersOf(held));
    extent_ = types::ExtentOfValue(held, view_.now_ms());
  } else if (!extent_.exists && AddsToKey(order)) {
    types::Tally own(view_, kind_);  // The glance may have ended before this row.
    own.Add(order.key.element, held);
    extent_.Merge(own.summary().ExtentOf());
  }
  const auto* const end = order.As<crdt::NewEnd>();
  return end == nullptr ||
         Rules().JudgeExpiry(extent_, *end, false) == types::ExpiryChange::kChanged;
}

crdt::Stamp PlainWrite::Complete(const crdt::Row& held, PutOrder& order, crdt::Stamp stamp) const {
  const types::WriteRules rules = Rules();
  crdt::Version next;
  if (const auto* const header = order.As<types::HeaderEdit>()) {
    next = rules.HeaderAfter(*header, stamp);
  } else if (const auto* const end = order.As<crdt::NewEnd>()) {
    next = rules.HeaderAfter({extent_, false, end->expires_ms}, stamp);
    next.lineage = order.lineage;
  } else if (const auto* const cell = order.As<CellEdit>()) {
    crdt::Lineage lineage = rules.Inherit(extent_, stamp, types::Writer::kPlain);
    if (notes_beginning_) lineage.began_ms = rules.BeginningOf(extent_, lineage);
    next = rules.CellAfter(held, cell->write, stamp, lineage);
  } else if (order.As<KeptEnd>() != nullptr) {
    order.expires_ms = crdt::OrZero(extent_.deadline_ms);
    return stamp;
  } else {
    if (AddsToKey(order)) order.lineage = rules.Inherit(extent_, stamp, types::Writer::kPlain);
    return stamp;
  }
  order.value = std::move(next.value);
  order.expires_ms = next.expires_ms;
  order.lineage = next.lineage;
  order.is_header = next.is_header;
  return next.stamp;
}

}  // namespace meridian::local
