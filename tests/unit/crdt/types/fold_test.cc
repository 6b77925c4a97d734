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

TEST(FoldTest, ADeleteBesideTheFoldCoversIt) {
  EXPECT_FALSE(FoldOf(RowOf({*kFolded.versions[0].value, Encode(Fold{.deleted = 300})})).HasSum());
}

}  // namespace
}  // namespace meridian::crdt
