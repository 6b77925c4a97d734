#include "local/collection/life_sweep.h"

#include "crdt/types/counter.h"

namespace meridian::local {

void LifeSweep::Begin(Line line, const Held& held) {
  const crdt::Life life = crdt::LifeOf(held.life);
  const std::uint64_t horizon_ms = life.HorizonAt(line.passed_ms);
  pass_ = {line.passed_ms, horizon_ms, horizon_ms == life.HorizonAt(UINT64_MAX)};
}

void LifeSweep::OnRow(ByteView element, const crdt::Row& row, Writes& writes) {
  const std::optional<crdt::Element> name = crdt::ParseElement(element);
  if (!name) return;
  if (name->owner == crdt::kFoldOwner) return OnFold(element, crdt::FoldOf(row), writes);
  if (name->IsCell()) return OnCell(element, name->owner, row, writes);
  const auto has_ended = [&](const auto& version) { return HasEnded(version, pass_.horizon_ms); };
  pass_.has_written |= Erase(element, row, has_ended, writes);
}

void LifeSweep::OnFold(ByteView element, const crdt::Fold& fold, Writes& writes) {
  if (!fold.IsLive(0) || fold.IsLive(pass_.horizon_ms)) return;
  PutOrder& order = writes.emplace_back();
  order.key.element = element;
  order.fold = crdt::Fold{.deleted = fold.folded};
  pass_.has_written = true;
}

// Of a cell that lives on, the part that has ended is deleted before the life forgets that end.
void LifeSweep::OnCell(ByteView element, ByteView owner, const crdt::Row& row, Writes& writes) {
  const std::uint64_t generation = crdt::GenerationOf(owner);
  const bool is_in_use =
      crdt::IsContributor(owner) && generation + crdt::kIdSecondsMax >= pass_.passed_ms / 1000;
  if (crdt::CellOf(crdt::WithoutEnded(row, pass_.horizon_ms)).n == 0) {
    pass_.has_id_in_use |= is_in_use;
    if (!is_in_use) pass_.has_written |= Erase(element, row, Any, writes);
    return;
  }
  const crdt::Cell shown = crdt::CellOf(row, pass_.horizon_ms);
  if (shown.n0 == crdt::CellOf(row).n0) return;
  pass_.is_needed = true;
  if (!pass_.is_last_life) return;
  PutOrder& order = writes.emplace_back();
  order.key.element = element;
  order.cell = crdt::CellWrite{0, {shown.n0, shown.sum0}, true};
  order.is_exact = pass_.has_written = true;
}

bool LifeSweep::End(const Held& held, Writes& writes) {
  if (pass_.has_written) return true;
  if (pass_.is_last_life && !pass_.is_needed && !MustRest() && held.life.versions == expected_) {
    Erase(crdt::LifeElement(kind_), held.life, Any, writes);
  }
  return false;
}

}  // namespace meridian::local
