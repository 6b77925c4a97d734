#include "node/transaction_writes.h"

#include <algorithm>
#include <set>

#include "crdt/types/counter.h"
#include "types/counter.h"
#include "types/string.h"

namespace meridian::node {
namespace {

// A young cell is open even if this region has forgotten the last fold.
constexpr std::uint64_t kSecondsOfACell = crdt::kIdSecondsMin / 2;

}  // namespace

crdt::Stamp TransactionWrites::StampFor(const crdt::RowKey& key, crdt::Stamp floor) {
  return {std::max({crdt::Stamp::Of(now_), rows_.Find(key).MaxStamp(), floor}).packed + 1};
}

types::Extent TransactionWrites::ExtentForWrite(const crdt::RowKey& key, Kind kind) {
  types::Extent extent = keys_.GlanceAt(key, kind);
  if (kind == Kind::kCounter && policy_ == crdt::Policy::kLww) {
    extent.Merge(keys_.GlanceAt(key, Kind::kRegister));
  }
  return extent;
}

void TransactionWrites::WriteElement(const crdt::RowKey& key, crdt::Version version) {
  added_[{key.key, crdt::KindOf(key.element)}].push_back(key.element);
  keys_.Write(key, std::move(version));
}

// A value's stamp is its era, so it must lie above the eras of the counter that it replaces.
void TransactionWrites::Put(const crdt::RowKey& key, Bytes value, std::uint64_t expires_ms) {
  if (key.element.empty()) {
    const bool may_have_cells = keys_.HasElements(key);
    const crdt::Stamp floor =
        may_have_cells ? keys_.GlanceAt(key, Kind::kCounter).latest : crdt::Stamp{};
    return keys_.Write(key, {{}, StampFor(key, floor), std::move(value), expires_ms});
  }
  const Kind kind = crdt::KindOf(key.element);
  const types::KeyView view = keys_.ViewOf(key, kind);
  const types::WriteRules rules(view, kind);
  const types::Extent extent = ExtentForWrite(key, kind);
  const crdt::Stamp stamp = StampFor(key, rules.FloorOf(extent));
  WriteElement(key, {{},
                     stamp,
                     std::move(value),
                     expires_ms,
                     rules.Inherit(extent, stamp, types::Writer::kSequencer)});
  if (crdt::HasFields(kind)) DeleteRows(key, kind, types::CellsOf(key.element));
}

void TransactionWrites::Delete(const crdt::RowKey& key) {
  types::KeyView view(policy_, EpochMilliseconds(now_));
  if (!key.element.empty()) view = keys_.ViewOf(key, crdt::KindOf(key.element));
  view.Add(key.element, rows_.Find(key));
  if (!view.contents().empty()) DeleteRow(key, view);
}

// The cell belongs to the actor of the sequencer's dots, which holds all that it has written. A
// cell of the whole region would begin anew after the loss of its disks, and replace the forgotten
// count.
void TransactionWrites::Increment(const crdt::RowKey& counter, std::int64_t by) {
  const Kind kind = crdt::KindOf(counter.element);
  const types::KeyView view = keys_.ViewOf(counter, kind);
  const types::WriteRules rules(view, kind);
  const types::Extent extent = ExtentForWrite(counter, kind);
  const auto find = [&](const Bytes& element) { return rows_.Find(counter.With(element)); };
  const std::uint64_t young = view.now_ms() / 1000 / kSecondsOfACell * kSecondsOfACell;
  const std::uint64_t closed = crdt::FoldOf(find(types::FoldElementOf(counter.element))).closed;
  const Actor owner =
      minter_.OrderedActorOf(ring_.PartitionOfToken(counter.placement, counter.token()));
  // Whatever a lost disk knew of folds was closed before this start.
  const std::uint64_t generation = std::max({closed, young, std::uint64_t{minter_.begun_s()}});
  const crdt::RowKey cell =
      counter.With(rules.OwnCellOf(counter.element + crdt::OwnerOf(owner, generation), find));
  const crdt::Stamp stamp = StampFor(cell, rules.FloorOf(extent));
  WriteElement(cell, rules.CellAfter(rows_.Find(cell), {by, {}, false}, stamp,
                                     rules.Inherit(extent, stamp, types::Writer::kSequencer)));
}

void TransactionWrites::DeleteRow(const crdt::RowKey& key, const types::KeyView& view) {
  const crdt::Element name = crdt::ParseElement(key.element).value();
  const types::WriteRules rules(view, name.kind);
  const auto stamp_for = [&](const crdt::RowKey& row) { return StampFor(row, rules.FloorOf({})); };
  if (!name.IsCell()) return keys_.Write(key, {{}, stamp_for(key), std::nullopt});
  const crdt::RowKey fold_key =
      key.With(types::FoldElementOf(types::CounterOf(key.element, name.owner)));
  crdt::Fold fold = view.ReadFold(name.kind, rows_.Find(fold_key));
  if (const std::optional<crdt::Fold> deleted = types::DeleteInFold(fold, name.owner)) {
    fold.Merge(*deleted);
    return keys_.Write(fold_key, {{}, stamp_for(fold_key), Encode(fold)});
  }
  const crdt::Row held = rows_.Find(key);
  keys_.Write(key, rules.CellAfter(held, {0, crdt::CellOf(held), true}, stamp_for(key), {}));
}

std::uint64_t TransactionWrites::DeleteRows(const crdt::RowKey& key, Kind kind,
                                            const types::ElementRange& range) {
  types::KeyView view = keys_.ViewOf(key, kind);
  std::set<Bytes> visible;
  rows_.Scan(key.With(range.from), range.to, [&](ByteView element, const crdt::Row& row) {
    const bool shows = view.Add(element, row);
    if (shows) visible.emplace(types::EntryOf(element));
    if (shows || !view.contents().empty()) DeleteRow(key.With(Bytes(element)), view);
    return true;
  });
  return visible.size();
}

bool TransactionWrites::Holds(const crdt::RowKey& key, Kind kind) {
  if (kind == Kind::kRegister) return keys_.GlanceAt(key, kind).holds_any;
  if (!keys_.HasElements(key)) return false;
  const types::KeyView view = keys_.ViewOf(key, kind);
  return types::WriteRules(view, kind).NeedsMark(keys_.GlanceAt(key, kind));
}

// A concurrent increment replaces the version that a mark names, and shows its count again until
// the replicas have noticed (local/collection/marked_counters.h). A delete in the cell prevents
// that.
void TransactionWrites::DeleteKnownCells(const crdt::RowKey& key, Kind kind) {
  types::KeyView view = keys_.ViewOf(key, kind);
  const auto delete_cell = [&](ByteView element, const crdt::Row& row) {
    view.Add(element, row);
    if (element != types::EntryOf(element) && !view.contents().empty()) {
      DeleteRow(key.With(Bytes(element)), view);
    }
    return true;
  };
  const crdt::RowKey first = key.With(crdt::FirstOf(kind));
  if (keys_.IsWorthSearchingForCells(key, kind)) {
    rows_.Scan(first, crdt::EndOf(kind), delete_cell);
  } else {
    rows_.ScanKnown(first, crdt::EndOf(kind), delete_cell);
  }
}

std::uint64_t TransactionWrites::Clear(const crdt::RowKey& key, Kind kind) {
  if (!types::IsWhole(kind, key.element))
    return DeleteRows(key, kind, types::RowsOf(kind, key.element));
  const types::KeyView view = keys_.ViewOf(key, kind);
  const types::WriteRules rules(view, kind);
  const std::optional<crdt::SeenVector> dots = keys_.MarkFor(key, kind);
  const types::Extent extent = keys_.GlanceAt(key, kind);
  const std::uint64_t removed =
      dots ? keys_.SizeOf(key, kind) : DeleteRows(key, kind, types::AllOf(kind));
  if (keys_.waits() || !rules.NeedsMark(extent)) return removed;
  if (dots && crdt::HasFields(kind)) DeleteKnownCells(key, kind);
  // A mark names dots, and this run's own versions have none yet.
  for (const Bytes& element :
       dots ? rows_.WrittenIn(key.With(crdt::FirstOf(kind)), crdt::EndOf(kind))
            : std::vector<Bytes>()) {
    DeleteRows(key, kind, types::RowsOf(kind, types::EntryOf(element)));
  }
  const crdt::RowKey life = key.With(crdt::LifeElement(kind));
  crdt::Version header = rules.HeaderAfter({extent, true, 0, dots.value_or(crdt::SeenVector{})},
                                           StampFor(life, rules.FloorOf(extent)));
  dots ? keys_.WriteMark(life, std::move(header)) : keys_.Write(life, std::move(header));
  return removed;
}

// What this run has added carries the new deadline, so no region sees it without a TTL.
void TransactionWrites::SetTimer(const crdt::RowKey& key, Kind kind,
                                 const types::HeaderEdit& edit) {
  const types::KeyView view = keys_.ViewOf(key, kind);
  const types::WriteRules rules(view, kind);
  const crdt::RowKey life = key.With(crdt::LifeElement(kind));
  keys_.Write(life, rules.HeaderAfter(edit, StampFor(life, rules.FloorOf(edit.extent))));
  if (edit.deletes) return;
  for (const Bytes& element : std::exchange(added_[{key.key, kind}], {})) {
    crdt::Version own = rows_.OwnVersionOf(key.With(element)).value();
    if (!own.value || own.lineage.deadline_ms == edit.deadline_ms) continue;
    own.lineage.deadline_ms = edit.deadline_ms;
    keys_.Write(key.With(element), std::move(own));
  }
}

void TransactionWrites::ExpireValue(const crdt::RowKey& key, const types::Extent& extent,
                                    std::uint64_t deadline_ms) {
  if (std::optional<crdt::Version> own = rows_.OwnVersionOf(key); own && !own->is_header) {
    own->expires_ms = own->value ? deadline_ms : 0;
    return keys_.Write(key, *std::move(own));
  }
  const types::KeyView view = keys_.ViewOf(key, Kind::kRegister);
  const types::WriteRules rules(view, Kind::kRegister);
  keys_.Write(
      key, rules.HeaderAfter({extent, false, deadline_ms}, StampFor(key, rules.FloorOf(extent))));
}

// A string gets timers for both of its kinds, since another region may be writing the other.
types::ExpiryChange TransactionWrites::Expire(const crdt::RowKey& key, Kind kind,
                                              const crdt::NewEnd& end, bool if_empty) {
  const types::KeyView view = keys_.ViewOf(key, kind);
  const types::WriteRules rules(view, kind);
  const bool is_string = policy_ == crdt::Policy::kLww && !if_empty &&
                         (kind == Kind::kRegister || kind == Kind::kCounter);
  const types::Extent extent =
      is_string ? ExtentForWrite(key, Kind::kCounter) : keys_.ExtentOf(key, kind);
  const types::ExpiryChange change = rules.JudgeExpiry(extent, end, if_empty);
  if (change != types::ExpiryChange::kChanged) return change;
  if (is_string || kind == Kind::kRegister) ExpireValue(key, extent, end.expires_ms);
  if (is_string) {
    const crdt::Row row = rows_.Find(key);
    const crdt::Version* const text = crdt::LastWriteIn(row, view.now_ms());
    const bool may_count = text == nullptr || types::IntegerIn(*text->value) ||
                           keys_.GlanceAt(key, Kind::kCounter).exists;
    if (may_count) SetTimer(key, Kind::kCounter, {extent, false, end.expires_ms});
  } else if (kind != Kind::kRegister) {
    SetTimer(key, kind, types::WriteRules::EditForExpiry(extent, end.expires_ms));
  }
  return change;
}

}  // namespace meridian::node
