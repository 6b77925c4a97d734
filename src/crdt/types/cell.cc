#include "crdt/types/cell.h"

#include <algorithm>
#include <tuple>

#include "base/codec.h"

namespace meridian::crdt {
namespace {

struct LongCell {
  Cell cell;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(cell, cell.ended);
    codec::Require(cell.ended.n != 0, "nothing has ended");
  }
};

bool HasFractions(const Cell& cell) {
  return cell.sum.fraction != 0 || cell.sum0.fraction != 0;
}

struct FractionalCell {
  Cell cell;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(cell, cell.ended, cell.sum.fraction, cell.sum0.fraction);
    codec::Require(
        HasFractions(cell) && std::max(cell.sum.fraction, cell.sum0.fraction) < Amount::kOne,
        "a cell's fractions are out of range");
  }
};

}  // namespace

void Cell::Merge(const Cell& other) {
  ended = std::max(ended, other.ended);
  if (std::tie(n, sum) < std::tie(other.n, other.sum))
    std::tie(n, sum) = std::tie(other.n, other.sum);
  if (std::tie(n0, sum0) < std::tie(other.n0, other.sum0)) {
    std::tie(n0, sum0) = std::tie(other.n0, other.sum0);
  }
}

Bytes EncodeCell(const Cell& cell) {
  if (HasFractions(cell)) return Encode(FractionalCell{cell});
  return cell.ended.n == 0 ? Encode(cell) : Encode(LongCell{cell});
}

Result<Cell> DecodeCell(ByteView bytes) {
  if (Result<Cell> cell = Decode<Cell>(bytes)) return cell;
  if (const Result<LongCell> ended = Decode<LongCell>(bytes)) return ended->cell;
  const Result<FractionalCell> fractional = Decode<FractionalCell>(bytes);
  if (!fractional) return fractional.failure();
  return fractional->cell;
}

}  // namespace meridian::crdt
