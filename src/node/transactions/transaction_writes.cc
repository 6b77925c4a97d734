#include "node/transactions/transaction_writes.h"

#include <algorithm>
#include <map>
#include <utility>

#include "base/check.h"
#include "crdt/types/counter.h"
#include "types/keys/hyperloglog_key.h"
#include "types/string.h"

namespace meridian::node {
namespace {

// A young cell is open even if this region has forgotten the last fold.
constexpr std::uint64_t kSecondsOfACell = crdt::kIdSecondsMin / 2;

// Hides every version of the extent's eras, also those that are written later.
void CloseEras(crdt::Header& header, const types::Extent& extent) {
  std::erase_if(header.timers, [&](const crdt::Timer& old) {
    return old.deadline_ms == crdt::kLongAgo && old.era <= extent.highest_era;
  });
  header.timers.push_back({0, extent.highest_era, crdt::kLongAgo, extent.latest});
  header.SortTimers();
}

}  // namespace

types::KeyView TransactionWrites::ViewOfValue() {
  types::KeyView view(run_.space.policy, run_.now_ms());
  view.SetHeader(Kind::kRegister, crdt::TimersOf(rows_.Find({})));
  return view;
}

crdt::Stamp TransactionWrites::StampFor(ByteView element, crdt::Stamp floor) {
  return {std::max({crdt::Stamp::Of(run_.now), rows_.Find(element).MaxStamp(), floor}).packed + 1};
}

types::Extent TransactionWrites::ExtentOfText(Kind kind) {
  const bool is_evicted_count =
      kind == Kind::kCounter && run_.space.policy == crdt::Policy::kLww && run_.EndsEras();
  if (!is_evicted_count && !crdt::HasMaxima(kind)) return {};
  const crdt::Version* const shown = crdt::LastWriteIn(rows_.Find({}), run_.now_ms());
  if (shown == nullptr) return {};
  const bool is_text = is_evicted_count
                           ? types::AmountIn(*shown->value).has_value()
                           : types::HyperLogLog::IsText(*shown->value) && run_.MustMergeExactly();
  return is_text ? tallies_.GlanceAt(Kind::kRegister) : types::Extent{};
}

// A text from a slow clock may lie in an era that is over. Its blocks then begin a new one.
types::Extent TransactionWrites::ExtentForWrite(Kind kind) {
  types::Extent extent = tallies_.GlanceAt(kind);
  if (const types::Extent text = ExtentOfText(kind); text.exists) {
    const crdt::Header header = rows_.ViewOf(kind).HeaderOf(kind);
    const auto is_earlier = [&](const crdt::Timer& timer) { return timer.era < text.highest_era; };
    if (header.expired.era < text.highest_era && std::ranges::all_of(header.timers, is_earlier))
      extent.Merge(text);
  }
  if (kind == Kind::kCounter && run_.space.policy == crdt::Policy::kLww) {
    extent.Merge(tallies_.GlanceAt(Kind::kRegister));
  }
  return extent;
}

void TransactionWrites::WriteElement(ByteView element, crdt::Version version) {
  tallies_.Write(element, std::move(version));
  added_[crdt::KindOf(element)].push_back(rows_.LastingNameOf(element));
}

// A value's stamp is its era, so it must lie above the eras of the counter that it replaces.
void TransactionWrites::Put(ByteView element, Bytes value, std::uint64_t expires_ms) {
  if (element.empty()) {
    const bool has_cells = rows_.HasAny(crdt::FirstOf(Kind::kCounter), crdt::EndOf(Kind::kCounter));
    const crdt::Stamp floor = has_cells ? tallies_.GlanceAt(Kind::kCounter).latest : crdt::Stamp{};
    return tallies_.Write(element, {{}, StampFor(element, floor), std::move(value), expires_ms});
  }
  const Kind kind = crdt::KindOf(element);
  const types::WriteRules rules(rows_.ViewOf(kind), kind);
  const types::Extent extent = ExtentForWrite(kind);
  const crdt::Stamp stamp = StampFor(element, rules.FloorOf(extent));
  WriteElement(element, {{},
                         stamp,
                         std::move(value),
                         expires_ms,
                         rules.Inherit(extent, stamp, types::Writer::kSequencer)});
  if (crdt::HasFields(kind)) DeleteCells(kind, element);
}

// An evicted counter takes the increments of all earlier eras along. So the concurrent values of
// those eras have to go too, or one would show without its increments.
void TransactionWrites::DeleteValue() {
  types::Extent ended;
  const crdt::Version* const mark =
      run_.EndsEras() ? rows_.OwnVersionOf(crdt::LifeElement(Kind::kCounter)) : nullptr;
  if (mark != nullptr && run_.space.policy == crdt::Policy::kLww) {
    ended.latest = mark->stamp;
    for (const crdt::Timer& timer : rows_.ViewOf(Kind::kCounter).HeaderOf(Kind::kCounter).timers) {
      if (timer.deadline_ms == crdt::kLongAgo) ended.Merge({true, timer.era, timer.era});
    }
  }
  if (Holds(Kind::kRegister)) DeleteRow({}, {run_.space.policy, run_.now_ms()});
  if (!ended.exists) return;
  crdt::Header header;
  CloseEras(header, ended);
  tallies_.Write({}, {{}, StampFor({}, ended.latest), Encode(header), 0, {}, true});
}

// The cell belongs to the actor of the sequencer's dots, which holds all that it has written. A
// cell of the whole region would begin anew after the loss of its disks, and replace the forgotten
// count.
void TransactionWrites::Increment(const Bytes& counter, crdt::Amount by) {
  const Kind kind = crdt::KindOf(counter);
  const types::WriteRules rules(rows_.ViewOf(kind), kind, TimersOfField(counter));
  const types::Extent extent = ExtentForWrite(kind);
  const auto find = [&](const Bytes& element) -> const crdt::Row& { return rows_.Find(element); };
  const std::uint64_t young = run_.now_ms() / 1000 / kSecondsOfACell * kSecondsOfACell;
  const std::uint64_t closed = crdt::FoldOf(rows_.Find(types::FoldElementOf(counter))).closed;
  const Actor owner =
      run_.minter.OrderedActorOf(run_.ring.PartitionOfToken(rows_.key().placement, rows_.token()));
  // Whatever a lost disk knew of folds was closed before this start.
  const std::uint64_t generation = std::max({closed, young, std::uint64_t{run_.minter.begun_s()}});
  const Bytes cell = rules.OwnCellOf(counter + crdt::OwnerOf(owner, generation), find);
  const crdt::Stamp stamp = StampFor(cell, rules.FloorOf(extent));
  crdt::Lineage lineage = rules.Inherit(extent, stamp, types::Writer::kSequencer);
  if (run_.ring.Supports(Capability::kCommutingUpdates))
    lineage.began_ms = rules.BeginningOf(extent, lineage);
  WriteElement(cell, rules.CellAfter(rows_.Find(cell), {by, {}, false}, stamp, lineage));
}

types::FieldTimers TransactionWrites::TimersOfField(ByteView field) {
  const Kind kind = crdt::KindOf(field);
  if (!crdt::HasValues(kind)) return {};
  return rows_.ViewOf(kind).TimersOfField(kind, rows_.Find(field));
}

// The timer belongs to the map as a value would, so it goes when the map expires or is deleted.
void TransactionWrites::ExpireField(const Bytes& field, std::uint64_t deadline_ms) {
  const crdt::Version* const written = rows_.OwnVersionOf(field);
  MERIDIAN_CHECK(written == nullptr || !written->HasClientValue());
  const Kind kind = crdt::KindOf(field);
  const types::Extent of_map = ExtentForWrite(kind);
  const types::WriteRules rules(rows_.ViewOf(kind), kind);
  const crdt::Row visible = rows_.ViewOf(kind).WithoutHidden(kind, rows_.Find(field));
  types::KeyView own(run_.space.policy, run_.now_ms());
  own.SetHeader(Kind::kRegister, crdt::TimersOf(visible));
  const crdt::Stamp era = types::FieldTimers(visible).era();
  const crdt::Stamp stamp = StampFor(field, rules.FloorOf(of_map));
  crdt::Version timer = types::WriteRules(own, Kind::kRegister)
                            .HeaderAfter({{true, era, era}, false, deadline_ms}, stamp);
  timer.lineage = rules.Inherit(of_map, stamp, types::Writer::kSequencer);
  WriteElement(field, std::move(timer));
}

void TransactionWrites::DeleteRow(ByteView element, const types::KeyView& view) {
  const crdt::Element name = crdt::ParseElement(element).value();
  const types::WriteRules rules(view, name.kind);
  const auto stamp_for = [&](ByteView row) { return StampFor(row, rules.FloorOf({})); };
  if (!name.IsCell()) return tallies_.Write(element, {{}, stamp_for(element), std::nullopt});
  const Bytes fold_element = types::FoldElementOf(types::CounterOf(element, name.owner));
  crdt::Fold fold = view.ReadFold(name.kind, rows_.Find(fold_element));
  if (const std::optional<crdt::Fold> deleted = types::DeleteInFold(fold, name.owner)) {
    fold.Merge(*deleted);
    return tallies_.Write(fold_element, {{}, stamp_for(fold_element), Encode(fold)});
  }
  const crdt::Row& held = rows_.Find(element);
  tallies_.Write(element,
                 rules.CellAfter(held, {0, crdt::CellOf(held), true}, stamp_for(element), {}));
}

bool TransactionWrites::DeleteRows(Kind kind, const types::ElementRange& range) {
  std::optional<types::KeyView> view;
  bool was_visible = false;
  tallies_.ScanLive(range, [&](ByteView element, const crdt::Row& row) {
    if (!view) view = rows_.ViewOf(kind);
    was_visible = view->Add(element, row) || was_visible;
    if (!view->contents().empty() || crdt::HasTimers(row)) DeleteRow(element, *view);
    return true;
  });
  return was_visible;
}

Bytes TransactionWrites::DeleteSlice(const types::ElementRange& range, std::size_t rows_max) {
  std::map<Kind, types::KeyView> views;
  std::size_t rows = 0;
  ByteView entry;
  Bytes rest;
  rows_.Scan(range.from, range.to, [&](ByteView element, const crdt::Row& row) {
    const bool is_new_entry =
        std::exchange(entry, types::EntryOf(element)) != types::EntryOf(element);
    if (rows++ >= (is_new_entry ? rows_max : 2 * rows_max)) {
      rest = element;
      return false;
    }
    const Kind kind = crdt::KindOf(element);
    if (kind == Kind::kRegister) return true;
    types::KeyView& view = views.try_emplace(kind, rows_.ViewOf(kind)).first->second;
    view.Add(element, row);
    if (!view.contents().empty() || crdt::HasTimers(row)) DeleteRow(element, view);
    return true;
  });
  return rest;
}

bool TransactionWrites::Holds(Kind kind) {
  if (kind == Kind::kRegister) return tallies_.GlanceAt(kind).holds_any;
  if (ExtentOfText(kind).exists) return true;
  if (!rows_.HasAny(crdt::FirstOf(kind), crdt::EndOf(kind)) &&
      rows_.Find(crdt::LifeElement(kind)).versions.empty()) {
    return false;
  }
  return types::WriteRules(rows_.ViewOf(kind), kind).NeedsMark(tallies_.GlanceAt(kind));
}

// A concurrent increment replaces the version that a mark names, and shows its count again until
// the replicas have noticed (local/collection/marked_counters.h). A delete in the cell prevents
// that.
void TransactionWrites::DeleteKnownCells(Kind kind) {
  types::KeyView view = rows_.ViewOf(kind);
  const auto delete_cell = [&](ByteView element, const crdt::Row& row) {
    view.Add(element, row);
    if (element != types::EntryOf(element) && !view.contents().empty()) DeleteRow(element, view);
    return true;
  };
  if (tallies_.IsWorthSearchingForCells(kind)) {
    return rows_.Scan(crdt::FirstOf(kind), crdt::EndOf(kind), delete_cell);
  }
  if (run_.MustMergeExactly() && !run_.is_eviction) ReadVisibleCells(kind);
  rows_.ScanKnown(crdt::FirstOf(kind), crdt::EndOf(kind), delete_cell);
}

// If there are too many for one run, DEL goes on in slices.
void TransactionWrites::ReadVisibleCells(Kind kind) {
  if (!tallies_.MayHaveCells(kind) || tallies_.SizeOf(kind) == 0) return;
  ByteView last;
  std::vector<Bytes> summed;
  const auto note = [&](ByteView element, const crdt::Row&) {
    last = element;
    return true;
  };
  tallies_.ScanVisible(
      kind, note, [&](const types::CounterTally&) { summed.emplace_back(types::EntryOf(last)); });
  for (const Bytes& field : summed) tallies_.ScanLive(types::CellsOf(field), note);
}

bool TransactionWrites::Remove(Kind kind, ByteView element) {
  return DeleteRows(kind, types::RowsOf(kind, element));
}

// A concurrent write of a block repeats the maxima that it has seen, so it must go with them. After
// an eviction, any concurrent update would be a part of a key.
types::KeyView TransactionWrites::ViewForDelete(Kind kind, const types::Extent& extent) {
  types::KeyView view = rows_.ViewOf(kind);
  const bool closes = run_.EndsEras() || (crdt::HasMaxima(kind) && run_.MustMergeExactly());
  if (!closes || !extent.exists) return view;
  crdt::Header header = view.HeaderOf(kind);
  CloseEras(header, extent);
  view.SetHeader(kind, std::move(header));
  return view;
}

void TransactionWrites::Clear(Kind kind) {
  const types::WriteRules rules(rows_.ViewOf(kind), kind);
  const std::optional<crdt::SeenVector> dots = tallies_.MarkFor(kind);
  types::Extent extent = tallies_.GlanceAt(kind);
  extent.Merge(ExtentOfText(kind));
  if (dots) {
    tallies_.SizeOf(kind);  // This waits for a summary of the present.
  } else {
    DeleteRows(kind, types::AllOf(kind));
  }
  if (run_.waits || !rules.NeedsMark(extent)) return;
  if (dots && crdt::HasFields(kind)) DeleteKnownCells(kind);
  // A mark names dots, and this run's own versions have none yet.
  for (const Bytes& element : dots ? rows_.WrittenOf(kind) : std::vector<Bytes>()) {
    Remove(kind, types::EntryOf(element));
  }
  const Bytes life = crdt::LifeElement(kind);
  const types::KeyView view = ViewForDelete(kind, extent);
  crdt::Version header = types::WriteRules(view, kind)
                             .HeaderAfter({extent, true, 0, dots.value_or(crdt::SeenVector{})},
                                          StampFor(life, rules.FloorOf(extent)));
  dots ? tallies_.WriteMark(kind, std::move(header)) : tallies_.Write(life, std::move(header));
}

// What this run has added carries the new deadline, so no region sees it without a TTL.
void TransactionWrites::SetTimer(Kind kind, const types::HeaderEdit& edit) {
  const types::WriteRules rules(rows_.ViewOf(kind), kind);
  const Bytes life = crdt::LifeElement(kind);
  tallies_.Write(life, rules.HeaderAfter(edit, StampFor(life, rules.FloorOf(edit.extent))));
  if (edit.deletes) return;
  for (const ByteView element : std::exchange(added_[kind], {})) {
    const crdt::Version& own = *rows_.OwnVersionOf(element);
    if (!own.value || own.lineage.deadline_ms == edit.deadline_ms) continue;
    crdt::Version timed = own;
    timed.lineage.deadline_ms = edit.deadline_ms;
    tallies_.Write(element, std::move(timed));
  }
}

void TransactionWrites::ExpireValue(const types::Extent& extent, std::uint64_t deadline_ms) {
  if (const crdt::Version* const own = rows_.OwnVersionOf({}); own != nullptr && !own->is_header) {
    crdt::Version timed = *own;
    timed.expires_ms = own->value ? deadline_ms : 0;
    return tallies_.Write({}, std::move(timed));
  }
  const types::KeyView view = ViewOfValue();
  const types::WriteRules rules(view, Kind::kRegister);
  tallies_.Write(
      {}, rules.HeaderAfter({extent, false, deadline_ms}, StampFor({}, rules.FloorOf(extent))));
}

// A string gets timers for both of its kinds, since another region may be writing the other.
types::ExpiryChange TransactionWrites::Expire(Kind kind, const crdt::NewEnd& end, bool if_empty) {
  const types::KeyView view = kind == Kind::kRegister ? ViewOfValue() : rows_.ViewOf(kind);
  const bool is_string =
      run_.space.policy == crdt::Policy::kLww && !if_empty && !crdt::IsCollection(kind);
  const types::Extent extent = is_string ? ExtentForWrite(Kind::kCounter) : tallies_.ExtentOf(kind);
  const types::ExpiryChange change =
      types::WriteRules(view, kind).JudgeExpiry(extent, end, if_empty);
  if (change != types::ExpiryChange::kChanged) return change;
  if (is_string || kind == Kind::kRegister) ExpireValue(extent, end.expires_ms);
  if (is_string) {
    const crdt::Version* const text = crdt::LastWriteIn(rows_.Find({}), run_.now_ms());
    const bool may_count = text == nullptr || types::AmountIn(*text->value) ||
                           tallies_.GlanceAt(Kind::kCounter).exists;
    if (may_count) SetTimer(Kind::kCounter, {extent, false, end.expires_ms});
  } else if (kind != Kind::kRegister) {
    SetTimer(kind, types::WriteRules::EditForExpiry(extent, end.expires_ms));
  }
  return change;
}

}  // namespace meridian::node
