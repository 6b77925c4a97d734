#include "types/format2_rows.h"

#include <algorithm>
#include <utility>

#include "crdt/types/counter.h"

namespace meridian::types {
namespace {

// No node has this actor, so an incremental backup never takes these values for ones that it has.
constexpr crdt::Dot kWrapperDot{{}, 1};
constexpr crdt::Dot kRewrittenDot{{}, 2};
// This is no valid number, so nothing decodes the wrapper as a cell, a fold or a life.
constexpr ByteView kWrapperPrefix = "\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff";

bool UsesEras(const crdt::Version& version) {
  return version.is_header || version.lineage != crdt::Lineage{};
}

Bytes LifeInFormat2(const KeyView& view, Kind kind) {
  const crdt::Header& header = view.HeaderOf(kind);
  std::uint64_t deadline_ms = header.life.EndAt(view.now_ms());
  for (const crdt::Timer& timer : header.timers) {
    if (timer.era >= header.deleted_at && timer.deadline_ms > view.now_ms())
      deadline_ms = std::max(deadline_ms, timer.deadline_ms);
  }
  return Encode(crdt::Life{{}, crdt::OrZero(deadline_ms)});
}

Bytes FoldInFormat2(const KeyView& view, Kind kind, const crdt::Row& row) {
  crdt::Fold fold = view.ReadFold(kind, row);
  if (!view.ShowsSum(kind, fold)) fold.last_ms = 0;
  fold.lineage = {};
  return Encode(fold);
}

Bytes CellInFormat2(const KeyView& view, Kind kind, const crdt::Row& row) {
  CellState state = view.ReadCell(kind, row);
  if (!state.is_visible) state.cell.Merge({0, 0, state.cell.n, state.cell.sum});
  return crdt::EncodeCell(state.cell);
}

// Adds the visible values to `wrapped`, and empties them in `row`, so that they are saved once.
void MoveVisibleValues(const KeyView& view, Kind kind, crdt::Row& row, crdt::Row& wrapped) {
  const bool is_value = kind == Kind::kRegister;
  for (crdt::Version& version : row.versions) {
    if (!version.HasClientValue() || (!is_value && view.Hides(kind, version))) continue;
    const std::uint64_t expires_ms = is_value ? crdt::ExpiryOf(row, version) : version.expires_ms;
    wrapped.versions.push_back(
        {version.dot, version.stamp, std::exchange(*version.value, {}), expires_ms});
  }
}

}  // namespace

crdt::Row WrapForFormat2(const KeyView& view, ByteView element, crdt::Row row) {
  const std::optional<Kind> of_life = crdt::KindOfLife(element);
  const std::optional<crdt::Element> name = crdt::ParseElement(element);
  if (!of_life && !name) return row;
  const Kind kind = of_life ? *of_life : name->kind;
  const bool is_cell = !of_life && name->IsCell();
  const bool is_fold = is_cell && name->owner == crdt::kFoldOwner;
  const bool needs_header = view.HeaderOf(kind).has_eras && (is_cell || view.HidesAny(kind, row));
  const bool has_eras = std::ranges::any_of(row.versions, UsesEras) ||
                        (is_fold && crdt::FoldOf(row).lineage != crdt::Lineage{});
  if (!needs_header && !has_eras) return row;

  crdt::Row wrapped{row.context, {{kWrapperDot, {}, std::nullopt, crdt::kLongAgo}}};
  wrapped.context.Add(kRewrittenDot);
  if (of_life || is_cell) {
    wrapped.versions.push_back({kRewrittenDot, row.MaxStamp(),
                                of_life   ? LifeInFormat2(view, kind)
                                : is_fold ? FoldInFormat2(view, kind, row)
                                          : CellInFormat2(view, kind, row)});
  } else {
    MoveVisibleValues(view, kind, row, wrapped);
  }
  wrapped.versions.front().value = Bytes(kWrapperPrefix) + crdt::EncodeRow(row);
  return wrapped;
}

bool UnwrapFromFormat2(crdt::Row& row) {
  const crdt::Version* const wrapper = row.Find(kWrapperDot);
  if (wrapper == nullptr) return true;
  if (!wrapper->value || !wrapper->value->starts_with(kWrapperPrefix)) return false;
  Result<crdt::Row> exact =
      crdt::DecodeRow(ByteView(*wrapper->value).substr(kWrapperPrefix.size()));
  if (!exact) return false;
  for (crdt::Version& version : exact->versions) {
    const crdt::Version* const visible = row.Find(version.dot);
    if (visible == nullptr) continue;
    if (!visible->value) return false;
    version.value = visible->value;
  }
  row = *std::move(exact);
  return true;
}

}  // namespace meridian::types
