#include "base/tagged.h"

#include <gtest/gtest.h>

#include <memory>
#include <utility>

#include "base/tagged_codec.h"

namespace meridian {
namespace {

template <std::uint8_t number>
struct Numbered {
  static constexpr std::uint8_t kNumber = number;

  std::uint64_t id = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id);
  }
};
using Three = Numbered<3>;
using Seven = Numbered<7>;
using Some = TaggedUnion<Seven, Three>;

template <class List>
constexpr bool kIsFine = tagged::AreNumbered(static_cast<const List*>(nullptr), 3, 7);
static_assert(kIsFine<Some>);
static_assert(!kIsFine<TaggedUnion<Three, Seven, Three>>);
static_assert(!kIsFine<TaggedUnion<Three, Numbered<8>>>);
static_assert(!kIsFine<TaggedUnion<Numbered<2>, Three>>);
static_assert(ListedIn<Three, Some> && !ListedIn<Numbered<4>, Some>);

TEST(TaggedTest, TheNumberIsTheMessagesOwnWhateverItsPlaceInTheList) {
  const Bytes body = TaggedCodec<Three>::Pack({300});
  EXPECT_EQ(body, Bytes("\x03\xac\x02"));
  const Result<Some> back = UnpackTagged<Some, 3, 7>(body);
  ASSERT_TRUE(back);
  EXPECT_EQ(back->As<Three>().id, 300u);
  EXPECT_EQ(UnpackIf<Three>(body)->id, 300u);
  EXPECT_FALSE(UnpackIf<Seven>(body));
}

TEST(TaggedTest, WhatIsNotListedIsOfANewerVersionAndWhatIsDamagedIsCorrupt) {
  const auto error = [](ByteView body) { return UnpackTagged<Some, 3, 7>(body).error().code; };
  EXPECT_EQ(error("\x04\x01"), ErrorCode::kUnsupportedVersion);
  EXPECT_EQ(error(""), ErrorCode::kCorrupt);
  EXPECT_EQ(error("\x03"), ErrorCode::kCorrupt);
  EXPECT_EQ(error("\x03\x01\x01"), ErrorCode::kCorrupt);
  EXPECT_FALSE(UnpackIf<Three>("\x03"));
}

TEST(TaggedUnionTest, ItCopiesMovesAndDestroysWhatItHolds) {
  using Shared = std::shared_ptr<int>;
  const Shared shared = std::make_shared<int>(7);
  {
    TaggedUnion<Three, Shared> first = shared;
    TaggedUnion<Three, Shared> second = first;
    EXPECT_EQ(shared.use_count(), 3);
    TaggedUnion<Three, Shared> third = std::move(second);
    EXPECT_EQ(shared.use_count(), 3);
    first = Three{5};
    EXPECT_EQ(shared.use_count(), 2);
    EXPECT_EQ(first.If<Shared>(), nullptr);
    first = third;
    EXPECT_EQ(first.As<Shared>(), shared);
    EXPECT_EQ(third.Emplace<Three>().id, 0U);
    EXPECT_EQ(shared.use_count(), 2);
  }
  EXPECT_EQ(shared.use_count(), 1);
}

TEST(TaggedUnionTest, AVisitorGetsTheValueInPlace) {
  Some some = Three{5};
  some.Visit([](auto& message) { message.id += message.kNumber; });
  EXPECT_EQ(std::as_const(some).Visit([](const auto& message) { return message.id; }), 8U);
  EXPECT_EQ(some.index(), 1U);
  EXPECT_TRUE(Some().Is<Seven>());
}

}  // namespace
}  // namespace meridian
