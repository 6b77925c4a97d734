#include "types/register.h"

#include <gmock/gmock.h>

#include "support/typed_rows.h"

namespace meridian::types {
namespace {

TEST(ReadRegisterTest, SiblingsExpireEachAtItsOwnTime) {
  crdt::Row row = RowAt(100, "milk", 300);
  row.versions.push_back(RowAt(110, "tea", 900).versions[0]);
  row.versions.push_back(RowAt(120, "milk", 700).versions[0]);
  const KeyView view(crdt::Policy::kSiblings, 200);
  const RegisterValue read = ReadRegister(view, {}, row);
  EXPECT_THAT(read.values, testing::ElementsAre("milk", "tea"));
  EXPECT_EQ(read.ttl_ms, 100U);
  EXPECT_EQ(TtlMsOfValue(view, {}, row, "milk"), 500U);
  EXPECT_THAT(ReadRegister({crdt::Policy::kSiblings, 700}, {}, row).values,
              testing::ElementsAre("tea"));
}

TEST(ReadRegisterTest, AFieldExpiresWithItsMapAndTheKeysOwnValueDoesNot) {
  const KeyView view = ViewUntil500(Kind::kMap, 600);
  EXPECT_TRUE(ReadRegister(view, crdt::FieldElement("name"), RowAt(100, "Ada")).values.empty());
  EXPECT_THAT(ReadRegister(view, {}, RowAt(100, "Ada")).values, testing::ElementsAre("Ada"));
}

}  // namespace
}  // namespace meridian::types
