#include "local/coordinator/plain_write.h"

#include <forward_list>

#include "local/replica/local_rows.h"

namespace meridian::local {
namespace {

bool AddsToKey(const PutOrder& order) {
  return order.cell ? !order.cell->is_delete : order.value && !order.fold;
}

}  // namespace

PlainWrite::PlainWrite(WallTime now, Replica& replica, Turn& turn, PutOrder& order, bool stands_in,
                       bool is_own)
    : kind_(crdt::KindOfLife(order.key.element).value_or(crdt::KindOf(order.key.element))),
      view_(replica.ring().topology().FindNamespace(order.key.space)->policy,
            EpochMilliseconds(now)) {
  if (stands_in || kind_ == crdt::Kind::kRegister || order.header) return;
  LocalRows rows(replica, turn);
  view_.SetHeader(kind_, rows.Find(order.key.With(crdt::LifeElement(kind_))));
  if (!AddsToKey(order)) return;
  extent_ = rows.GlanceAt(order.key, kind_, view_);
  if (!is_own) return;
  std::forward_list<crdt::Row> found;
  const auto find = [&](const Bytes& cell) -> const crdt::Row& {
    return found.emplace_front(rows.Find(order.key.With(cell)));
  };
  order.key.element = Rules().OwnCellOf(order.key.element, std::cref(find));
}

bool PlainWrite::Judge(const crdt::Row& held, const PutOrder& order) {
  if (order.header) {
    view_.SetHeader(kind_, held);
    extent_ = order.header->extent;
  } else if (order.FollowsFromHeld()) {
    view_.SetHeader(kind_, crdt::TimersOf(held));
    extent_ = types::ExtentOfValue(held, view_.now_ms());
  } else if (!extent_.exists && AddsToKey(order)) {
    types::Tally own(view_, kind_);  // The glance may have ended before this row.
    own.Add(order.key.element, held);
    extent_.Merge(own.summary().ExtentOf());
  }
  return !order.new_end ||
         Rules().JudgeExpiry(extent_, *order.new_end, false) == types::ExpiryChange::kChanged;
}

crdt::Stamp PlainWrite::Complete(const crdt::Row& held, PutOrder& order, crdt::Stamp stamp) const {
  const types::WriteRules rules = Rules();
  crdt::Version next;
  if (order.header) {
    next = rules.HeaderAfter(*order.header, stamp);
  } else if (order.new_end) {
    next = rules.HeaderAfter({extent_, false, order.new_end->expires_ms}, stamp);
  } else if (order.cell) {
    next = rules.CellAfter(held, *std::exchange(order.cell, std::nullopt), stamp,
                           rules.Inherit(extent_, stamp, types::Writer::kPlain));
  } else if (order.keeps_end) {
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
