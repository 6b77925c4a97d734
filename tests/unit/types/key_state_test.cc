#include "types/key_state.h"

#include <gmock/gmock.h>

namespace meridian::types {
namespace {

using crdt::Kind;

TEST(KeyStateTest, TheTypeThatWasWrittenLastIsShownAndBothCanBeUsed) {
  const VisibleKind kinds[] = {{Kind::kRegister, 10, 100}, {Kind::kSet, 20, 200}};
  const KeyState state = StateOf(kinds, "milk");
  EXPECT_EQ(state.shown, Shape::kSet);
  EXPECT_EQ(state.expires_in_ms, 20U);
  EXPECT_FALSE(state.HasOnlyOther(Shape::kString));
  EXPECT_TRUE(state.HasOnlyOther(Shape::kHash));
}

TEST(KeyStateTest, AMissingKeySuitsEveryType) {
  EXPECT_FALSE(StateOf({}, std::nullopt).Exists());
  EXPECT_FALSE(StateOf({}, std::nullopt).HasOnlyOther(Shape::kHash));
}

}  // namespace
}  // namespace meridian::types
