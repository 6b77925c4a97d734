#include "crdt/types/cell.h"

#include <limits>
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

}  // namespace

std::int64_t AddWithinBounds(std::int64_t one, std::int64_t other) {
  std::int64_t sum = 0;
  if (!__builtin_add_overflow(one, other, &sum)) return sum;
  return one < 0 ? std::numeric_limits<std::int64_t>::min()
                 : std::numeric_limits<std::int64_t>::max();
}

std::int64_t Cell::Value() const {
  std::int64_t value = 0;
  if (!__builtin_sub_overflow(sum, sum0, &value)) return value;
  return sum < 0 ? std::numeric_limits<std::int64_t>::min()
                 : std::numeric_limits<std::int64_t>::max();
}

void Cell::Merge(const Cell& other) {
  ended = std::max(ended, other.ended);
  if (std::tie(n, sum) < std::tie(other.n, other.sum))
    std::tie(n, sum) = std::tie(other.n, other.sum);
  if (std::tie(n0, sum0) < std::tie(other.n0, other.sum0)) {
    std::tie(n0, sum0) = std::tie(other.n0, other.sum0);
  }
}

Bytes EncodeCell(const Cell& cell) {
  return cell.ended.n == 0 ? Encode(cell) : Encode(LongCell{cell});
}

Result<Cell> DecodeCell(ByteView bytes) {
  if (Result<Cell> cell = Decode<Cell>(bytes)) return cell;
  const Result<LongCell> whole = Decode<LongCell>(bytes);
  if (!whole) return whole.failure();
  return whole->cell;
}

}  // namespace meridian::crdt
