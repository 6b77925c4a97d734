#include "crdt/types/counter.h"

#include "base/check.h"
#include "crdt/types/life.h"

namespace meridian::crdt {

Cell CellAfter(const Row& held, const CellWrite& write) {
  Cell cell = CellOf(held);
  if (write.is_delete) {
    cell.Merge({write.reached.n, write.reached.sum, write.reached.n, write.reached.sum});
  } else if (write.reached.n != 0) {
    cell.Merge(write.reached);
  } else {
    ++cell.n;
    cell.sum = Plus(cell.sum, write.by).amount;
  }
  return cell;
}

std::optional<Change> Counter::ChangeOf(const Row& held, WriteRequest request, const RowLimits&) {
  MERIDIAN_CHECK(request.cell || request.value);
  Change change;
  change.replaces_all = true;
  change.value =
      request.cell ? EncodeCell(CellAfter(held, *request.cell)) : *std::move(request.value);
  return change;
}

bool Counter::Shows(const Row&, const Version& version, std::uint64_t) {
  return version.value.has_value();
}

// A version that cannot be decoded was written by nobody, and the audit will mend the row.
Cell CellOf(const Row& row, std::uint64_t horizon_ms) {
  Cell cell;
  for (const Version& version : row.versions) {
    if (!version.value) continue;
    const Result<Cell> one = DecodeCell(*version.value);
    if (!one) continue;
    cell.Merge(*one);
    if (HasEnded(version, horizon_ms)) cell.Merge({0, 0, one->n, one->sum});
    if (one->ended.at_ms <= horizon_ms) cell.Merge({0, 0, one->ended.n, one->ended.sum});
  }
  return cell;
}

}  // namespace meridian::crdt
