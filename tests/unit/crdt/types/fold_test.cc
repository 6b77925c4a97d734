#include <gmock/gmock.h>

#include "crdt/element.h"
#include "crdt/types/cell.h"
#include "crdt/types/fold.h"

namespace meridian::crdt {
namespace {

Row RowOf(const std::vector<Bytes>& values, std::uint64_t stamp_ms = 100) {
  Row row;
  for (const Bytes& value : values) row.versions.push_back({{}, {stamp_ms << 16}, value});
  return row;
}

const Row kFolded = RowOf({Encode(Fold{300, 300, 300, 7, 100})});
const Row kFive = RowOf({EncodeCell({1, 5})});

TEST(FoldTest, AFoldedCellIsNotCountedAgainInEitherOrder) {
  CounterSum sum;
  sum.Add(OwnerOf("299.a"), kFive, 0);
  sum.Add(kFoldOwner, kFolded, 0);
  sum.Add(OwnerOf(Actor{1}, 299), kFive, 0);
  EXPECT_EQ(sum.Value(), 7);
  for (const char* const id : {"0.for-ever", "300.open"}) sum.Add(OwnerOf(id), kFive, 0);
  EXPECT_EQ(sum.Value(), 17);
}

TEST(FoldTest, ADeleteBesideTheFoldCoversIt) {
  EXPECT_FALSE(FoldOf(RowOf({*kFolded.versions[0].value, Encode(Fold{.deleted = 300})})).IsLive(0));
}

}  // namespace
}  // namespace meridian::crdt
