#include "types/key_state.h"

#include <gmock/gmock.h>

namespace meridian::types {
namespace {

using crdt::Kind;

TEST(KeyStateTest, TheTypeThatWasWrittenLastIsShownAndBothAreKept) {
  const VisibleKind kinds[] = {{Kind::kRegister, 10, 100}, {Kind::kSet, 20, 200}};
  const KeyState state = StateOf(kinds);
  EXPECT_EQ(state.shown, Shape::kSet);
  EXPECT_EQ(state.expires_in_ms, 20U);
  EXPECT_THAT(state.kinds, testing::ElementsAre(Kind::kRegister, Kind::kSet));
}

TEST(KeyStateTest, AKeyThatShowsNothingDoesNotExist) {
  EXPECT_FALSE(StateOf({}).Exists());
}

}  // namespace
}  // namespace meridian::types
