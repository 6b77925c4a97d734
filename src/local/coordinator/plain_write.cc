#include "local/coordinator/plain_write.h"

#include <forward_list>

#include "local/replica/local_rows.h"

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
  if (stands_in || kind_ == crdt::Kind::kRegister || order.As<types::HeaderEdit>() != nullptr)
    return;
  LocalRows rows(replica, turn);
  view_.SetHeader(kind_, rows.Find(order.key.With(crdt::LifeElement(kind_))));
  if (!AddsToKey(order)) return;
  extent_ = rows.GlanceAt(order.key, kind_, view_);
  const auto* const edit = order.As<CellEdit>();
  if (edit == nullptr || edit->target != CellEdit::Target::kOwn) return;
  std::forward_list<crdt::Row> found;
  const auto find = [&](const Bytes& cell) -> const crdt::Row& {
    return found.emplace_front(rows.Find(order.key.With(cell)));
  };
  order.key.element = Rules().OwnCellOf(order.key.element, std::cref(find));
}

bool PlainWrite::Judge(const crdt::Row& held, const PutOrder& order) {
  if (const auto* const header = order.As<types::HeaderEdit>()) {
    view_.SetHeader(kind_, held);
    extent_ = header->extent;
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
  } else if (const auto* const cell = order.As<CellEdit>()) {
    next = rules.CellAfter(held, cell->write, stamp,
                           rules.Inherit(extent_, stamp, types::Writer::kPlain));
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
