#include "local/replica/live_cells.h"

#include <algorithm>
#include <utility>

#include "crdt/types/counter.h"
#include "types/counter.h"

namespace meridian::local {
namespace {

bool IsFold(ByteView element) {
  return crdt::OwnerIn(element) == crdt::kFoldOwner;
}

std::uint64_t FirstShownGeneration(const crdt::Fold& fold) {
  return std::max(fold.folded, fold.deleted);
}

}  // namespace

bool LiveCells::IsLive(ByteView owner, const crdt::Row& row) const {
  const auto is_unmarked = [&](const crdt::Version& version) {
    return version.value && !mark_.Contains(version.dot);
  };
  return std::ranges::any_of(row.versions, is_unmarked) &&
         !fold_.Hides(crdt::GenerationOf(owner)) && crdt::CellOf(row).IsLive();
}

void LiveCells::Add(ByteView element, const crdt::Row& row) {
  ++rows_;
  latest_ = std::max(latest_, row.MaxStamp());
  const ByteView owner = OwnerOf(element);
  if (owner == crdt::kFoldOwner) {
    fold_ = crdt::FoldOf(row);
  } else if (IsLive(owner, row)) {
    owners_.emplace_hint(owners_.end(), owner);
  }
}

// A fold or a mark that hides more makes a list too long, which is harmless, but a count wrong.
bool LiveCells::Replace(ByteView element, const crdt::Row& before, const crdt::Row& after) {
  if (before == crdt::Row{}) ++rows_;
  latest_ = std::max(latest_, after.MaxStamp());
  const ByteView owner = OwnerOf(element);
  if (owner == crdt::kFoldOwner) {
    const crdt::Fold earlier = std::exchange(fold_, crdt::FoldOf(after));
    is_exact_ = false;
    return IsKnown() && FirstShownGeneration(earlier) <= FirstShownGeneration(fold_);
  }
  if (const auto at = owners_.find(owner); at != owners_.end()) {
    owners_.erase(at);
  } else if (IsLive(owner, before)) {
    if (IsKnown()) return false;
    --unlisted_;
  }
  if (IsLive(owner, after)) owners_.emplace(owner);
  return true;
}

bool LiveCells::Erase(ByteView element) {
  const ByteView owner = OwnerOf(element);
  if (owner == crdt::kFoldOwner) return false;
  if (rows_ != 0) --rows_;
  return owners_.erase(Bytes(owner)) != 0 || IsKnown() || fold_.Hides(crdt::GenerationOf(owner));
}

bool LiveCells::SetHeader(const crdt::Row& life) {
  const crdt::SeenVector earlier = std::exchange(mark_, crdt::HeaderOf(life).deleted);
  if (mark_ == earlier) return true;
  is_exact_ = false;
  return IsKnown() && mark_.Covers(earlier);
}

bool LiveCells::Forget() {
  unlisted_ += std::exchange(owners_, {}).size();
  return is_exact_;
}

void LiveCells::KeepTotalsOf(const LiveCells& earlier) {
  rows_ = earlier.rows_;
  latest_ = earlier.latest_;
}

Bytes LiveCells::Next(ByteView from) const {
  const ByteView owner = OwnerOf(from);
  if (owner <= crdt::kFoldOwner) return types::FoldElementOf(counter_);
  const auto next = owners_.lower_bound(owner);
  return next == owners_.end() ? types::CellsOf(counter_).to : counter_ + *next;
}

void ScanLive(const types::ElementRange& range, const types::RowScanner& scan,
              const NextLiveCell& next_live, const types::RowVisitor& visit) {
  bool goes_on = true;
  Bytes entry;                // This counter was asked about last.
  std::optional<Bytes> next;  // While its live cells are known, this is the one to read.
  const auto finds_list = [&](ByteView element) {
    const ByteView own = types::EntryOf(element);
    if (own == element || own == entry) return false;
    entry = own;
    next = next_live(element);
    return next.has_value();
  };
  const types::RowVisitor visit_any = [&](ByteView element, const crdt::Row& row) {
    return !finds_list(element) && (goes_on = visit(element, row));
  };
  const types::RowVisitor visit_listed = [&](ByteView element, const crdt::Row& row) {
    if (IsFold(element) || crdt::CellOf(row).IsLive()) goes_on = visit(element, row);
    return goes_on;
  };
  finds_list(range.from);
  for (Bytes from = range.from; goes_on && from < range.to;) {
    if (!next) scan({from, range.to}, visit_any);
    if (!next) return;
    const Bytes end = types::CellsOf(entry).to;
    if (*next >= std::min(end, range.to)) {
      from = end;
      next.reset();
      continue;
    }
    from = *next + '\0';
    scan({*next, from}, visit_listed);
    next = next_live(from);
  }
}

}  // namespace meridian::local
